package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class AssignedStreamTest {
    private static final TopicPartition FIRST = new TopicPartition(FakeLeaders.TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(FakeLeaders.TOPIC, 1);

    private final ManualLoop loop = new ManualLoop();
    private final FakeLeaders.Told told = new FakeLeaders.Told();
    private final FakeLeaders brokers = new FakeLeaders(2);
    private final AssignedStream stream =
            new AssignedStream(Set.of(FakeLeaders.TOPIC), Streams.cluster(loop, brokers), record -> 1, told);

    @BeforeEach
    void start() {
        brokers.append(0, 3, 10);
        brokers.append(1, 3, 10);
        stream.start(() -> stream.add(new TreeMap<>(Map.of(FIRST, 1L))));
        loop.advance(Duration.ofMillis(10));
    }

    private void read(long records) {
        stream.demand(records);
        loop.run();
        brokers.answer();
        loop.advance(Duration.ofSeconds(1));
    }

    @Test
    void shouldDropWhatItHasFetchedOfARemovedPartition() {
        read(1);
        stream.remove(List.of(FIRST));
        stream.add(new TreeMap<>(Map.of(SECOND, 2L)));
        read(10);

        assertThat(told.offsets(0)).containsExactly(1L);
        assertThat(told.offsets(1)).containsExactly(2L);
        assertThat(stream.heldBytes()).isZero();
    }

    @Test
    void shouldContinueAtTheOldestRecordWhenTheOffsetIsGone() {
        brokers.deleteRecords(0);
        brokers.append(0, 2, 10);
        read(10);
        read(10);

        assertThat(told.offsets(0)).containsExactly(3L, 4L);
        assertThat(told.failure).isNull();
    }

    @Test
    void shouldBeginAnAddedPartitionAtItsOldestRecord() {
        brokers.addPartition();
        brokers.append(2, 5, 10);
        List<Long> offsets = new ArrayList<>();
        for (int partition = 1; partition <= 2; partition++) {
            stream.locate(new TopicPartition(FakeLeaders.TOPIC, partition), StartAt.Edge.LATEST, offsets::add);
            loop.advance(Duration.ofSeconds(1));
        }

        assertThat(offsets).containsExactly(3L, 0L);
    }

    @Test
    void shouldFailForADeletedTopicEvenWithoutPartitions() {
        stream.remove(List.of(FIRST));
        brokers.createAgain("another");
        loop.advance(Duration.ofSeconds(5));

        assertThat(told.failure).isInstanceOf(TopicDeletedException.class);
    }
}
