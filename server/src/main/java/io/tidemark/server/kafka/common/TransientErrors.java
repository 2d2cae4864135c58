package io.tidemark.server.kafka.common;

import static io.tidemark.kafka.wire.KafkaError.BROKER_NOT_AVAILABLE;
import static io.tidemark.kafka.wire.KafkaError.CONCURRENT_TRANSACTIONS;
import static io.tidemark.kafka.wire.KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
import static io.tidemark.kafka.wire.KafkaError.COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.kafka.wire.KafkaError.LEADER_NOT_AVAILABLE;
import static io.tidemark.kafka.wire.KafkaError.NONE;
import static io.tidemark.kafka.wire.KafkaError.NOT_CONTROLLER;
import static io.tidemark.kafka.wire.KafkaError.NOT_COORDINATOR;
import static io.tidemark.kafka.wire.KafkaError.NOT_LEADER_OR_FOLLOWER;
import static io.tidemark.kafka.wire.KafkaError.OFFSET_NOT_AVAILABLE;
import static io.tidemark.kafka.wire.KafkaError.REBALANCE_IN_PROGRESS;
import static io.tidemark.kafka.wire.KafkaError.REQUEST_TIMED_OUT;
import static io.tidemark.kafka.wire.KafkaError.THROTTLING_QUOTA_EXCEEDED;
import static io.tidemark.kafka.wire.KafkaError.UNSTABLE_OFFSET_COMMIT;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AlterUserScramCredentialsMessages;
import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.HeartbeatMessages;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.kafka.wire.messages.JoinGroupMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.ListTransactionsMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.SyncGroupMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The code that each API sends for a transient condition. The protocol calls many codes retriable, but each client has its own list for
 * each API, and takes every other code as final. Pure.
 */
public final class TransientErrors {
    /**
     * The code for an InitProducerId without a transactional id while the broker has no ids. The other two codes of a coordinator would make
     * Java's producer look for one, although it has no key.
     */
    public static final KafkaError NO_PRODUCER_ID = COORDINATOR_LOAD_IN_PROGRESS;

    private static final int FIRST_OFFSET_FETCH_WITH_UNSTABLE = 7;

    private static final List<Rule> RULES = List.of(
            // Java's producer 2.8 ends on any other.
            rule(FindCoordinatorMessages.API, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS),
            // sarama returns the others to the application, and kafkajs restarts its consumer.
            rule(JoinGroupMessages.API, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS),
            rule(SyncGroupMessages.API, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE),
            // Java's consumer throws on a load in these two. After the load every member has a full session.
            rule(SyncGroupMessages.API, REBALANCE_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS),
            rule(HeartbeatMessages.API, NONE, COORDINATOR_LOAD_IN_PROGRESS),
            // Java's consumer up to 3.8 throws, and librdkafka never starts the partitions.
            rule(OffsetFetchMessages.API, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE),
            // These go to each broker, so Java's admin client does not look for another coordinator.
            rule(ListGroupsMessages.API, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR),
            rule(
                    ListTransactionsMessages.API,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    NOT_COORDINATOR,
                    COORDINATOR_NOT_AVAILABLE),
            // Older versions of sarama end the producer.
            rule(
                    InitProducerIdMessages.API,
                    COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    CONCURRENT_TRANSACTIONS),
            // Java's producer before 2.0.1 ends (KAFKA-7296).
            new Rule(TxnOffsetCommitMessages.API, 1, COORDINATOR_NOT_AVAILABLE, Set.of(COORDINATOR_LOAD_IN_PROGRESS)),
            // Java's admin client 2.8 retries only what asks for new metadata.
            rule(ListOffsetsMessages.API, LEADER_NOT_AVAILABLE, OFFSET_NOT_AVAILABLE),
            // A client that sends a timeout (KIP-1075) expects its code.
            new Rule(ListOffsetsMessages.API, 9, LEADER_NOT_AVAILABLE, Set.of(REQUEST_TIMED_OUT)),
            // It goes to a leader, so clients expect no codes of the controller.
            rule(DeleteRecordsMessages.API, NOT_LEADER_OR_FOLLOWER, NOT_CONTROLLER, THROTTLING_QUOTA_EXCEEDED),
            // Nothing was changed, and Java's admin client retries no other code here.
            rule(
                    AlterUserScramCredentialsMessages.API,
                    NOT_CONTROLLER,
                    BROKER_NOT_AVAILABLE,
                    THROTTLING_QUOTA_EXCEEDED));

    private record Rule(Api<?, ?> api, int maxVersion, KafkaError sent, Set<KafkaError> replaced) {}

    private TransientErrors() {}

    private static Rule rule(Api<?, ?> api, KafkaError sent, KafkaError... replaced) {
        return new Rule(api, api.maxVersion(), sent, Set.of(replaced));
    }

    /** What the API sends for {@code error}: a code that all clients retry if the condition is transient, and otherwise the error itself. */
    public static KafkaError toSend(Api<?, ?> api, int version, KafkaError error) {
        if (error != NONE) {
            for (Rule rule : RULES) {
                if (rule.api().key() == api.key()
                        && version <= rule.maxVersion()
                        && rule.replaced().contains(error)) {
                    return rule.sent();
                }
            }
        }
        return error;
    }

    /**
     * The code for each partition of an OffsetFetch that has failed as a whole; empty if the response should list no partitions. sarama reads
     * only the partitions' codes. On NOT_COORDINATOR librdkafka finds the new coordinator, but repeats the request only if a partition is
     * unstable. Other clients stop at the group's code.
     *
     * @param sent the group's code
     */
    public static Optional<KafkaError> ofFetchedPartitions(int version, KafkaError sent) {
        if (sent == NOT_COORDINATOR && version >= FIRST_OFFSET_FETCH_WITH_UNSTABLE) {
            return Optional.of(UNSTABLE_OFFSET_COMMIT);
        }
        // Version 1 has no code for the group.
        return version < 2 || sent == NOT_COORDINATOR || sent == COORDINATOR_LOAD_IN_PROGRESS
                ? Optional.of(sent)
                : Optional.empty();
    }
}
