package io.tidemark.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.Log;
import io.tidemark.model.Acks;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.StrayReplica.Kind;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.LogHistory;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.MemoryLog;
import io.tidemark.replication.partition.States;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 over real logs on a simulated disk. */
final class StrayLogsTest {
    private static final Path LOGS = Path.of("/logs");
    private static final TopicPartition T0 = States.PARTITION;
    private static final TopicId ID = States.TOPIC_ID;
    private static final TopicId NAMESAKE = new TopicId(9, 9);
    private static final long FAR_FUTURE_MS = Long.MAX_VALUE / 2;

    private final SimDisk disk = new SimDisk();
    private ReplicaBroker broker = new ReplicaBroker(disk, List.of(LOGS));

    @Test
    void shouldKnowNoStrayBeforeTheFirstFullUpdate() {
        write(T0, 3);
        restart();
        assertThat(broker.manager.describeStrays()).isEmpty();

        broker.full();

        assertThat(strays())
                .containsExactly(new StrayReplica(
                        T0,
                        Optional.of(ID),
                        Kind.UNASSIGNED,
                        "/logs/t-0",
                        log(T0).sizeBytes(),
                        3,
                        4,
                        4,
                        Optional.of(new LogHistory(0, -1, new TreeMap<>(Map.of(4, 3L)), Optional.empty()))));
        assertThat(broker.manager.strayCount()).isEqualTo(1);
    }

    @Test
    void shouldNotApplyRetentionToALogWhoseSettingsAreUnknown() {
        write(T0, 3);

        broker.full();
        assertThat(log(T0).applyRetention(FAR_FUTURE_MS).isNothing())
                .as("a replica that has become stray")
                .isTrue();
        restart();
        assertThat(log(T0).applyRetention(FAR_FUTURE_MS).isNothing())
                .as("before the first update")
                .isTrue();
        broker.full();
        assertThat(log(T0).applyRetention(FAR_FUTURE_MS).isNothing())
                .as("a stray log")
                .isTrue();

        broker.changed(state(T0, ID, 5, 1));
        assertThat(log(T0).applyRetention(FAR_FUTURE_MS).isNothing())
                .as("assigned again")
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 249})
    void shouldUseALogThatWasSetAsideWhenItsTopicIsAdopted(int nameLength) {
        TopicPartition name = new TopicPartition("t".repeat(nameLength), 0);
        write(name, 200);
        broker.replica(name).deleteRecords(2);
        long sizeBytes = log(name).sizeBytes();
        broker.full(state(name, NAMESAKE, 0, 0));
        restart();
        broker.full(state(name, NAMESAKE, 1, 1));
        assertThat(strays()).singleElement().satisfies(stray -> {
            assertThat(stray.isOf(name.topic())).isTrue();
            assertThat(stray)
                    .isEqualTo(new StrayReplica(
                            stray.partition(), Optional.of(ID), Kind.SET_ASIDE, stray.path(), sizeBytes, 200, 4, 4));
        });

        delete(NAMESAKE);
        broker.changed(state(name, ID, 1_004, 1));

        assertThat(strays()).isEmpty();
        assertThat(append(name)).isEqualTo(200);
        broker.logs.closeAtOnce();
        broker = new ReplicaBroker(disk, List.of(LOGS));
        assertThat(log(name).startOffset()).as("deleted records stay deleted").isEqualTo(2);
        assertThat(log(name).end().offset()).isEqualTo(201);
    }

    @Test
    void shouldKnowTheEndOfASetAsideLogWhoseRecordsHaveExpired() {
        write(T0, 3);
        log(T0).applyRetention(FAR_FUTURE_MS);

        broker.full(state(T0, NAMESAKE, 0, 0));

        assertThat(strays())
                .extracting(StrayReplica::endOffset, StrayReplica::lastEpoch)
                .containsExactly(tuple(3L, 4));
    }

    @Test
    void shouldDeleteALogThatWasSetAsideWithItsTopicAlsoAcrossARestart() throws IOException {
        write(T0, 3);
        broker.full(state(T0, NAMESAKE, 0, 0));

        delete(ID);
        restart();
        broker.scheduler.advance(Duration.ZERO);

        assertThat(directories()).containsExactly("t-0");
        assertThat(log(T0).topicId()).isEqualTo(NAMESAKE);
    }

    @ParameterizedTest
    @CsvSource({"4, 0, false", "3, 2, false", "9, 9, true"})
    void shouldKeepAStrayLogApartFromAReplicaThatStartsEmpty(int leaderEpoch, int partitionEpoch, boolean isAdded) {
        write(T0, 3);
        restart();
        broker.full();

        PartitionState added = States.led(2, leaderEpoch)
                .at(partitionEpoch, 2)
                .withAssignment(List.of(2, 1), new Movement(List.of(1), List.of(), 0, List.of()));
        broker.changed(isAdded ? added : state(T0, ID, leaderEpoch, partitionEpoch));

        assertThat(log(T0).end().offset()).isZero();
        assertThat(strays())
                .extracting(StrayReplica::kind, StrayReplica::endOffset)
                .containsExactly(tuple(Kind.SUPERSEDED, 3L));
    }

    @Test
    void shouldRemoveStraysButNoneThatWasAssignedSinceItWasListed() throws IOException {
        TopicPartition kept = new TopicPartition("kept", 1);
        TopicPartition aside = new TopicPartition("aside", 2);
        List.of(T0, kept, aside).forEach(name -> write(name, 3));
        broker.full(state(aside, NAMESAKE, 0, 0));
        List<StrayReplica> listed = strays();
        assertThat(listed).hasSize(3);
        broker.changed(state(kept, ID, 1_004, 1));

        broker.manager.removeStrays(listed);
        broker.scheduler.advance(LogConfig.DEFAULTS.retention().deleteDelay());

        assertThat(directories()).containsExactly("aside-2", "kept-1");
        assertThat(append(kept)).isEqualTo(3);
        assertThat(broker.manager.strayCount()).isZero();
    }

    @Test
    void shouldListADirectoryThatNamesNoTopicId() throws IOException {
        write(T0, 3);
        broker.logs.closeCleanly();
        disk.delete(LOGS.resolve("t-0/partition.metadata"));
        broker = new ReplicaBroker(disk, List.of(LOGS));

        broker.full();

        assertThat(strays())
                .extracting(StrayReplica::kind, StrayReplica::topicId)
                .containsExactly(tuple(Kind.UNREADABLE, Optional.empty()));
    }

    private static PartitionState state(TopicPartition name, TopicId id, int leaderEpoch, int partitionEpoch) {
        return new PartitionState(
                id,
                name,
                1,
                leaderEpoch,
                partitionEpoch,
                List.of(1),
                List.of(new Member(1, 1)),
                List.of(),
                1,
                1,
                Movement.NONE);
    }

    private void write(TopicPartition name, int records) {
        broker.changed(state(name, ID, 4, 4));
        IntStream.range(0, records).forEach(each -> append(name));
    }

    private long append(TopicPartition name) {
        return ((LeaderAppend.Appended) broker.replica(name).appendAsLeader(MemoryLog.batch("v"), -1, Acks.ALL))
                .firstOffset();
    }

    private void delete(TopicId id) {
        broker.manager.apply(new ClusterUpdate(
                false, ReplicaBroker.brokers(1), 2, List.of(), List.of(new ClusterUpdate.DeletedTopic("t", id))));
    }

    private void restart() {
        broker.logs.closeCleanly();
        broker = new ReplicaBroker(disk, List.of(LOGS));
    }

    private Log log(TopicPartition name) {
        return broker.logs.find(name).orElseThrow();
    }

    private List<StrayReplica> strays() {
        return broker.manager.describeStrays().orElseThrow().strays();
    }

    private List<String> directories() throws IOException {
        return disk.list(LOGS).stream()
                .filter(name -> disk.isDirectory(LOGS.resolve(name)))
                .toList();
    }
}
