package io.tidemark.sim.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.TopicDeletedException;
import io.tidemark.client.net.AdminRequests;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real producer and consumer, while their topic is deleted and created again under load. */
final class ChangingTopicTest {
    private static final String TOPIC = "changing";
    /** These know a partition by its name, and would take the deletion for a loss. */
    private static final List<String> BY_NAME = List.of(
            "CommittedOnce",
            "InSyncHolds",
            "LeaderHolds",
            "AckedByEnough",
            "StateSteps",
            "MarksInOrder",
            "OneLeader",
            "CopiesKept");

    private final SortedSet<Long> acknowledged = new TreeSet<>();
    private final SortedMap<Long, ErrorCode.Outcome> failed = new TreeMap<>();
    private final List<Long> readOfOld = new ArrayList<>();
    private final List<Long> readOfNew = new ArrayList<>();
    private ClientRun run;
    private Producer producer;
    private Consumer consumer;
    private long sent;
    private int deletions;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldLoseAndRepeatNothingInSilence(long seed) {
        // given
        run = new ClientRun(seed).started();
        BY_NAME.forEach(invariant ->
                assertThat(run.cluster.checks().overlook(invariant)).isTrue());
        create(2);
        ClientLife writer = new ClientLife(run.site, 1_001, 1);
        producer =
                new Producer(ProducerConfig.of(run.site.bootstrap()), writer.runtime(), writer.transport(), () -> {});
        consumer = Reading.consumer(run.site, new ClientLife(run.site, 1_002, 1));
        consumer.assignAll(TOPIC, "", new TreeMap<>());
        work(40);
        // Its buffer fills up, so it has no fetch under way that the deletion would end.
        sendOnly(20);

        // when the new topic grows past the reader's old offsets while the reader does not poll
        Reply<String> deleted = run.ask((broker, answer) -> {
            send();
            broker.admin(AdminRequests.deleteTopic(TOPIC, ""), answer);
        });
        assertThat(deleted).isInstanceOf(Reply.Value.class);
        create(3);
        long firstOfNew = sent;
        sendOnly(200);
        work(400);
        run.cluster.await("all results", () -> acknowledged.size() + failed.size() == sent, ClientRun.PATIENCE);
        for (int i = 0; i < 20; i++) {
            poll();
            run.cluster.run(Duration.ofMillis(100));
        }

        // then
        assertThat(deletions).isEqualTo(1);
        assertThat(failed.tailMap(firstOfNew + 20)).isEmpty();
        assertThat(readOfOld).isNotEmpty().allMatch(value -> value < firstOfNew);
        assertThat(readOfNew)
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(readOfOld)
                .containsAll(acknowledged.tailSet(firstOfNew))
                .allMatch(value -> acknowledged.contains(value) || failed.get(value) == ErrorCode.Outcome.UNKNOWN);
    }

    private void create(int partitions) {
        Wire.TopicCreation topic = new Wire.TopicCreation(TOPIC, partitions, 3, new TreeMap<>());
        Reply<String> created = run.ask((broker, answer) -> broker.admin(AdminRequests.createTopic(topic, 0), answer));
        assertThat(created).isInstanceOf(Reply.Value.class);
    }

    private void work(int steps) {
        for (int step = 0; step < steps; step++) {
            send();
            poll();
            run.cluster.run(Duration.ofMillis(10));
        }
    }

    private void sendOnly(int records) {
        for (int i = 0; i < records; i++) {
            send();
            run.cluster.run(Duration.ofMillis(5));
        }
    }

    private void send() {
        long value = sent++;
        ProducerRecord record =
                new ProducerRecord(TOPIC, null, null, RecordValues.key(value), RecordValues.value(value), List.of());
        var unused = producer.trySend(record, (partition, offset, failure) -> {
            if (failure == null) {
                acknowledged.add(value);
            } else {
                failed.put(value, failure.outcome());
            }
        });
    }

    private void poll() {
        try {
            consumer.poll(Duration.ZERO)
                    .forEach(record -> (deletions == 0 ? readOfOld : readOfNew).add(Reading.valueOf(record)));
        } catch (TopicDeletedException deletion) {
            deletions++;
            consumer.assignAll(TOPIC, deletion.newTopicId(), new TreeMap<>());
        }
    }
}
