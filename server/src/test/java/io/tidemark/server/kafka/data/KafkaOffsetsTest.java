package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages.Partition;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages.Request;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages.Topic;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.server.api.TimeOffsetsPort;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KafkaOffsetsTest {
    private final DataRig rig = new DataRig(false);

    @Test
    void shouldFindOffsetsByPositionAndTime() {
        rig.ends = (partition, id, which, epoch) ->
                new OffsetLookup.Found(which == OffsetLookup.Which.LATEST ? 20 : 3, 5, -1, 4);
        rig.times = (questions, wanted, done) -> {
            assertThat(questions)
                    .extracting(TimeOffsetsPort.Question::timestampMs)
                    .containsExactly(0L, TimeOffsetsPort.Question.LARGEST, 999L);
            done.accept(List.of(
                    new OffsetLookup.Found(7, 5, 100, 2),
                    new OffsetLookup.Found(9, 5, 300, 3),
                    new OffsetLookup.Found(20, 5)));
        };

        assertThat(list(7, at(0, 0), at(1, -1), at(2, -3), at(3, -2), at(4, 999)))
                .containsExactly(
                        new PartitionResult(0, KafkaError.NONE, 100, 7, 2),
                        new PartitionResult(1, KafkaError.NONE, -1, 20, 4),
                        new PartitionResult(2, KafkaError.NONE, 300, 9, 3),
                        new PartitionResult(3, KafkaError.NONE, -1, 3, 4),
                        new PartitionResult(4, KafkaError.NONE, -1, -1, -1));
    }

    @ParameterizedTest
    @CsvSource({
        "OFFSET_NOT_AVAILABLE, 7, LEADER_NOT_AVAILABLE",
        "REQUEST_TIMED_OUT, 7, LEADER_NOT_AVAILABLE",
        "REQUEST_TIMED_OUT, 10, REQUEST_TIMED_OUT",
        "BROKER_SHUTTING_DOWN, 7, NOT_LEADER_OR_FOLLOWER",
        "OFFSET_NOT_AVAILABLE, 4, LEADER_NOT_AVAILABLE",
        "THROTTLED, 7, LEADER_NOT_AVAILABLE",
        "FENCED_LEADER_EPOCH, 7, FENCED_LEADER_EPOCH",
        "UNKNOWN_TOPIC_OR_PARTITION, 7, NOT_LEADER_OR_FOLLOWER"
    })
    void shouldTranslateAnError(ErrorCode error, int version, KafkaError expected) {
        rig.ends = (partition, id, which, epoch) -> new OffsetLookup.Refused(error, 2, 5);
        assertThat(list(version, at(1, -1))).containsExactly(new PartitionResult(1, expected, -1, -1, -1));
    }

    @Test
    void shouldRefuseRepeatedAndNegativePartitionsAndUnknownPositions() {
        assertThat(list(6, at(0, -1), at(-1, -1), at(0, -2), at(1, -3), at(2, -4)))
                .extracting(result -> result.errorCode().code())
                .containsExactly(42, 3, 42, 35, 35);
    }

    @ParameterizedTest
    @CsvSource({"-4, 8, LOCAL_START", "-5, 9, LAST_TIERED", "-6, 11, TIER_END"})
    void shouldKnowATiersOffsetFromItsVersionOn(long timestamp, int version, OffsetLookup.Which expected) {
        rig.ends = (partition, id, which, epoch) -> new OffsetLookup.Found(which == expected ? 20 : 3, 5, -1, 4);

        assertThat(list(version, at(0, timestamp))).containsExactly(new PartitionResult(0, KafkaError.NONE, -1, 20, 4));
        assertThat(list(version - 1, at(0, timestamp), at(1, -7), at(2, Long.MIN_VALUE)))
                .extracting(PartitionResult::errorCode)
                .containsOnly(KafkaError.UNSUPPORTED_VERSION);
    }

    @Test
    void shouldFindWhereAnEpochEnds() {
        rig.epochs = (partition, epoch, current) -> partition.partition() == 0
                ? new OffsetLookup.Found(100 + epoch, current, -1, 1)
                : new OffsetLookup.Refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1, -1);

        assertThat(endsOfEpoch(0, 1, 9, -1))
                .containsExactly(
                        new OffsetForLeaderEpochMessages.PartitionResult(KafkaError.NONE, 0, 1, 102),
                        new OffsetForLeaderEpochMessages.PartitionResult(KafkaError.NOT_LEADER_OR_FOLLOWER, 1, -1, -1),
                        new OffsetForLeaderEpochMessages.PartitionResult(
                                KafkaError.UNKNOWN_TOPIC_OR_PARTITION, 9, -1, -1),
                        new OffsetForLeaderEpochMessages.PartitionResult(
                                KafkaError.UNKNOWN_TOPIC_OR_PARTITION, -1, -1, -1));
    }

    @Test
    void shouldNeedTheRightToDescribe() {
        rig.restrictTo(Access.toTopic(Access.Operation.ALL, "other"));
        assertThat(list(7, at(0, -1), at(1, 5)))
                .extracting(result -> result.errorCode().code())
                .containsExactly(29, 29);
        assertThat(endsOfEpoch(0).get(0).errorCode()).isEqualTo(KafkaError.TOPIC_AUTHORIZATION_FAILED);
    }

    private List<PartitionResult> list(int version, Partition... partitions) {
        return rig.send(
                        ListOffsetsMessages.API,
                        version,
                        new Request(-1, 0, List.of(new Topic("t", List.of(partitions))), 0))
                .response()
                .topics()
                .get(0)
                .partitions();
    }

    private List<OffsetForLeaderEpochMessages.PartitionResult> endsOfEpoch(int... partitions) {
        OffsetForLeaderEpochMessages.Topic topic = new OffsetForLeaderEpochMessages.Topic(
                "t",
                IntStream.of(partitions)
                        .mapToObj(index -> new OffsetForLeaderEpochMessages.Partition(index, 5, 2))
                        .toList());
        return rig.send(
                        OffsetForLeaderEpochMessages.API,
                        4,
                        new OffsetForLeaderEpochMessages.Request(-1, List.of(topic)))
                .response()
                .topics()
                .get(0)
                .partitions();
    }

    private static Partition at(int partition, long timestamp) {
        return new Partition(partition, -1, timestamp);
    }
}
