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

    private static KafkaError of(ErrorCode error, KafkaError denied) {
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
            default -> KafkaError.UNKNOWN_SERVER_ERROR;
        };
    }
}
