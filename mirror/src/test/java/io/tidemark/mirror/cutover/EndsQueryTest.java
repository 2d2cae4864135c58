package io.tidemark.mirror.cutover;

import static io.tidemark.mirror.cutover.FakeSource.led;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.SourceEnds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class EndsQueryTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final FakeSource source = new FakeSource();

    /** Broker b's log has the offsets 100 b + 1 (start), 2 (stable), 3 (committed), and 10 + e for the end of epoch e. */
    @BeforeEach
    void respondWithOffsets() {
        source.on(
                ListOffsetsMessages.API,
                (broker, request) -> new ListOffsetsMessages.Response(List.of(new ListOffsetsMessages.TopicResult(
                        "orders",
                        request.topics().get(0).partitions().stream()
                                .map(each -> new ListOffsetsMessages.PartitionResult(
                                        each.partitionIndex(),
                                        KafkaError.NONE,
                                        -1,
                                        100L * broker
                                                + (each.timestamp() == OffsetQueries.EARLIEST
                                                        ? 1
                                                        : 3 - request.isolationLevel()),
                                        -1))
                                .toList()))));
        source.on(
                OffsetForLeaderEpochMessages.API,
                (broker, request) ->
                        new OffsetForLeaderEpochMessages.Response(List.of(new OffsetForLeaderEpochMessages.TopicResult(
                                "orders",
                                request.topics().get(0).partitions().stream()
                                        .map(each -> new OffsetForLeaderEpochMessages.PartitionResult(
                                                KafkaError.NONE,
                                                each.partition(),
                                                each.leaderEpoch(),
                                                100L * broker + 10 + each.leaderEpoch()))
                                        .toList()))));
    }

    @Test
    void shouldAskTheLeaderOfTheNewestMetadata() {
        source.partitions = broker -> broker == 1 ? List.of(led(0, 1, 3)) : List.of(led(0, 2, 4), led(1, -1, 0));

        SourceEnds ends = ends();

        assertThat(ends.doubt()).isEmpty();
        assertThat(ends.topic("orders").id()).isEqualTo(FakeSource.TOPIC_ID);
        assertThat(ends.topic("orders").partitions().values())
                .containsExactly(
                        new LogEnds("", 4, 201, 202, 203, 214, new LogEnds.EpochEnd(2, 212)),
                        LogEnds.unknown("the partition has no leader at the source"));
    }

    @Test
    void shouldDoubtWhileABrokerIsSilent() {
        source.partitions = broker -> List.of(led(0, 1, 3), led(1, 2, 3));
        source.down.add(2);

        SourceEnds ends = ends();

        assertThat(ends.doubt()).isEqualTo("the source's broker 2 has not sent its metadata: down");
        assertThat(ends.topic("orders").partitions().values())
                .extracting(LogEnds::endOffset)
                .containsExactly(113L, -1L);
    }

    private SourceEnds ends() {
        return EndsQuery.ends(source.cluster(), new TreeMap<>(Map.of(ORDERS, 2)))
                .join();
    }
}
