package io.tidemark.server.kafka.common;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ErrorCode;

/** The errors of admin calls as Kafka's clients expect them. An unknown outcome never reads as "nothing was done". */
public final class AdminErrors {
    private AdminErrors() {}

    /** For a request that needs a right to a topic. */
    public static KafkaError ofTopic(ErrorCode error) {
        return of(error, KafkaError.TOPIC_AUTHORIZATION_FAILED);
    }

    /** For a request that needs a right to the cluster. */
    public static KafkaError ofCluster(ErrorCode error) {
        return of(error, KafkaError.CLUSTER_AUTHORIZATION_FAILED);
    }

    /** Without a default, so that a new code must be placed. */
    private static KafkaError of(ErrorCode error, KafkaError denied) {
        KafkaError unexpected = KafkaError.UNKNOWN_SERVER_ERROR;
        return switch (error) {
            case NONE -> KafkaError.NONE;
            case AUTHORIZATION_FAILED, AUTHENTICATION_FAILED -> denied;
            case REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND -> KafkaError.REQUEST_TIMED_OUT;
            // Nothing was done. On this code an admin client refreshes its metadata and retries.
            case NOT_CONTROLLER, STALE_CONTROLLER_EPOCH, BROKER_SHUTTING_DOWN -> KafkaError.NOT_CONTROLLER;
            case THROTTLED -> KafkaError.THROTTLING_QUOTA_EXCEEDED;
            case UNKNOWN_TOPIC_OR_PARTITION -> KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
            case INCONSISTENT_TOPIC_ID -> KafkaError.UNKNOWN_TOPIC_ID;
            case INVALID_TOPIC -> KafkaError.INVALID_TOPIC_EXCEPTION;
            case TOPIC_ALREADY_EXISTS -> KafkaError.TOPIC_ALREADY_EXISTS;
            case INVALID_PARTITIONS -> KafkaError.INVALID_PARTITIONS;
            case INVALID_REPLICATION_FACTOR -> KafkaError.INVALID_REPLICATION_FACTOR;
            case INVALID_REPLICA_ASSIGNMENT -> KafkaError.INVALID_REPLICA_ASSIGNMENT;
            case INVALID_CONFIG -> KafkaError.INVALID_CONFIG;
            case INVALID_REQUEST -> KafkaError.INVALID_REQUEST;
            case POLICY_VIOLATION, FORMAT_TOO_OLD -> KafkaError.POLICY_VIOLATION;
            case OFFSET_OUT_OF_RANGE -> KafkaError.OFFSET_OUT_OF_RANGE;
            case LEADER_NOT_AVAILABLE, OFFSET_NOT_AVAILABLE -> KafkaError.LEADER_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH -> KafkaError.NOT_LEADER_OR_FOLLOWER;
            case NOT_ENOUGH_REPLICAS -> KafkaError.NOT_ENOUGH_REPLICAS;
            case BROKER_NOT_AVAILABLE -> KafkaError.BROKER_NOT_AVAILABLE;
            case INELIGIBLE_REPLICA -> KafkaError.PREFERRED_LEADER_NOT_AVAILABLE;
            case REASSIGNMENT_IN_PROGRESS -> KafkaError.REASSIGNMENT_IN_PROGRESS;
            case NO_REASSIGNMENT_IN_PROGRESS, UNKNOWN_REASSIGNMENT -> KafkaError.NO_REASSIGNMENT_IN_PROGRESS;
            case KAFKA_STORAGE_ERROR, DISK_LOW -> KafkaError.KAFKA_STORAGE_ERROR;
            case UNKNOWN_SERVER_ERROR, CORRUPT_MESSAGE, MESSAGE_TOO_LARGE, INVALID_REQUIRED_ACKS -> unexpected;
            case INVALID_RECORD, OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH -> unexpected;
            case UNKNOWN_PRODUCER_ID, FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH -> unexpected;
            case STALE_BROKER_EPOCH, INVALID_UPDATE_VERSION, INVALID_TIMESTAMP, NOT_COORDINATOR -> unexpected;
            case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, INVALID_GROUP_ID -> unexpected;
            case GROUP_ID_NOT_FOUND, UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH -> unexpected;
            case FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, INCONSISTENT_GROUP_PROTOCOL -> unexpected;
            case GROUP_MAX_SIZE_REACHED, NON_EMPTY_GROUP, GROUP_SUBSCRIBED_TO_TOPIC -> unexpected;
            case OFFSET_METADATA_TOO_LARGE, INVALID_TXN_STATE, INVALID_PRODUCER_ID_MAPPING -> unexpected;
            case INVALID_TRANSACTION_TIMEOUT, CONCURRENT_TRANSACTIONS, PRODUCER_FENCED -> unexpected;
            case TRANSACTIONAL_ID_NOT_FOUND, TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> unexpected;
            case UNSTABLE_OFFSET_COMMIT, SOURCE_FAILED, INVALID_RECORD_STATE -> unexpected;
        };
    }
}
