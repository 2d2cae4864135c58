package io.tidemark.client.consumer;

import static io.tidemark.client.consumer.FakeLeaders.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.NoJitter;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A consumer whose topic is deleted, created again or given more partitions. */
final class ConsumerTopicTest {
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(TOPIC, 1);

    private final ManualLoop loop = new ManualLoop();
    private final FakeLeaders brokers = new FakeLeaders(2);
    private final Consumer consumer = new Consumer(
            ConsumerConfig.of(List.of(FakeLeaders.endpoint(1))),
            new ClientRuntime(loop, loop, new NoJitter()),
            brokers,
            () -> {});

    private void run(int seconds) {
        for (int step = 0; step < 2 * seconds; step++) {
            loop.advance(Duration.ofMillis(500));
            brokers.answer();
            loop.run();
        }
    }

    private List<String> poll() {
        return consumer.poll(Duration.ZERO).stream()
                .map(record -> record.partition().partition() + "@" + record.offset())
                .toList();
    }

    private void readOneRecordOfEach() {
        brokers.append(0, 1, 10);
        brokers.append(1, 1, 10);
        consumer.assign(new TreeMap<>(Map.of(FIRST, 0L, SECOND, 0L)));
        run(1);
        assertThat(poll()).containsExactlyInAnyOrder("0@0", "1@0");
        loop.run();
    }

    private void createAgainWithTwoRecordsInEach() {
        brokers.createAgain("new");
        brokers.append(0, 2, 10);
        brokers.append(1, 2, 10);
    }

    @Test
    void shouldFailAndReadTheNewTopicOnlyWhereItWasSought() {
        readOneRecordOfEach();
        createAgainWithTwoRecordsInEach();

        run(3);

        assertThatThrownBy(this::poll).isInstanceOfSatisfying(TopicDeletedException.class, deletion -> {
            assertThat(deletion.topicId()).isEqualTo("id");
            assertThat(deletion.newTopicId()).isEqualTo("new");
        });
        consumer.seek(FIRST, 0);
        run(1);
        assertThatThrownBy(this::poll).as("for the other partition").isInstanceOf(TopicDeletedException.class);
        assertThat(poll()).containsExactly("0@0", "0@1");
        consumer.seek(SECOND, 0);
        run(1);
        assertThat(poll()).containsExactly("1@0", "1@1");
        assertThat(consumer.topicId(SECOND)).isEqualTo("new");
    }

    @Test
    void shouldNotCrossByASeekFromBeforeItHeardOfTheDeletion() {
        readOneRecordOfEach();
        createAgainWithTwoRecordsInEach();
        run(3);

        consumer.assign(new TreeMap<>(Map.of(FIRST, 1L)));
        run(1);

        assertThatThrownBy(this::poll).isInstanceOf(TopicDeletedException.class);
        assertThat(consumer.position(FIRST)).isEqualTo(1);
    }

    @Test
    void shouldRefuseStoredOffsetsOfADeletedTopic() {
        createAgainWithTwoRecordsInEach();

        consumer.assign(TOPIC, "id", new TreeMap<>(Map.of(0, 1L)));
        run(3);

        assertThatThrownBy(this::poll).isInstanceOf(TopicDeletedException.class);
    }

    @Test
    void shouldFailWhenTheTopicIsDeletedForGood() {
        consumer.assignAll(TOPIC, "", new TreeMap<>());
        run(1);

        brokers.exists = false;
        run(4);

        assertThatThrownBy(this::poll).isInstanceOf(TopicDeletedException.class).hasMessageEndingWith("was deleted");
    }

    @Test
    void shouldDropAnOlderBrokersResponseOnceMetadataShowsAnotherTopic() {
        // given a fetch that waits at a broker which ignores topic ids
        brokers.ignoresTopicIds = true;
        consumer.assignAll(TOPIC, "", new TreeMap<>(Map.of(0, 1L, 1, 1L)));
        loop.advance(Duration.ofMillis(100));
        createAgainWithTwoRecordsInEach();
        loop.advance(Duration.ofMillis(1_100));

        // when
        brokers.answer();
        loop.run();

        // then
        assertThat(poll()).isEmpty();
        run(2);
        assertThatThrownBy(this::poll).isInstanceOf(TopicDeletedException.class);
    }

    @Test
    void shouldReadAnAddedPartitionFromItsLogStart() {
        consumer.assignAll(TOPIC, "", new TreeMap<>());
        run(1);

        brokers.addPartition();
        brokers.append(2, 5, 10);
        brokers.deleteRecords(2);
        brokers.append(2, 1, 10);
        run(4);

        assertThat(poll()).containsExactly("2@5");
    }

    @Test
    void shouldLeaveAddedPartitionsAloneOnceSomeAreNamed() {
        consumer.assignAll(TOPIC, "", new TreeMap<>());
        run(1);
        consumer.assign(TOPIC, "", new TreeMap<>(Map.of(0, 0L)));

        brokers.addPartition();
        brokers.append(0, 1, 10);
        brokers.append(2, 1, 10);
        run(4);

        assertThat(poll()).containsExactly("0@0");
    }
}
