package io.tidemark.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.LoadProgress;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.record.Placeholder;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.server.status.Troubles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Broker 1, whose log ends with a batch of epoch 5, is told to lead. */
final class RefusedLeadershipsTest {
    private static final TopicPartition NAME = new TopicPartition("orders", 0);
    private static final TopicId TOPIC_ID = new TopicId(1, 1);

    private final MetadataCache metadata = new MetadataCache();
    private Partition replica;
    private final RefusedLeaderships refusals = new RefusedLeaderships(1, metadata, name -> Optional.of(replica));

    @BeforeEach
    void writeInEpochFive() throws IOException {
        SimDisk disk = new SimDisk();
        Path directory = Path.of("/logs");
        disk.createDurableDirectory(directory);
        Log log = LogDirectories.load(
                        disk,
                        new ManualScheduler(new ManualClock()),
                        LogDirectories.Settings.of(List.of(directory), LogConfig.DEFAULTS),
                        Runnable::run,
                        LoadProgress.SILENT)
                .open(NAME, TOPIC_ID, LogConfig.DEFAULTS);
        log.becomeLeader(5);
        log.appendAsLeader(Placeholder.unassigned().bytes(), 5);
        ReplicaSettings settings =
                new ReplicaSettings(Duration.ofSeconds(10), TruncationMode.LEADER_EPOCH, FlushMode.ASYNC);
        replica = new Partition(log, 1, () -> 1, settings, 0, () -> {});
    }

    @Test
    void shouldShowNoLeaderWhileTheLogIsAheadOfTheState() {
        assertThat(leadIn(4)).isOne();
        assertThat(Troubles.of(metadata.view()).count(Troubles.Kind.OFFLINE)).isOne();

        assertThat(leadIn(6)).isZero();
        assertThat(Troubles.of(metadata.view()).total()).isZero();
    }

    @Test
    void shouldShowNoLeaderWhenTheReplicaRefusesAnOlderState() {
        leadIn(9);

        assertThat(leadIn(7)).isOne();
        assertThat(metadata.view().partition(NAME).orElseThrow().hasLeader()).isFalse();
    }

    @Test
    void shouldShowALeaderThatWaitsForItsTier() {
        assertThat(leadIn(6, new TierState(1, 6))).isZero();

        assertThat(replica.view().leadsIn(6)).isFalse();
        assertThat(metadata.view().partition(NAME).orElseThrow().leader()).isOne();
    }

    private int leadIn(int epoch) {
        return leadIn(epoch, TierState.NONE);
    }

    private int leadIn(int epoch, TierState tier) {
        PartitionState state = new PartitionState(
                TOPIC_ID,
                NAME,
                1,
                epoch,
                epoch,
                List.of(1),
                List.of(new Member(1, 1)),
                List.of(),
                1,
                1,
                Movement.NONE,
                tier,
                MirrorState.NONE);
        TopicState topic = new TopicState(NAME.topic(), TOPIC_ID, new TreeMap<>(), new TreeMap<>(Map.of(0, state)));
        ClusterUpdate update = new ClusterUpdate(false, new TreeMap<>(), 1, List.of(topic), List.of());
        metadata.apply(update, 1);
        var unused = replica.become(state, 0);
        return refusals.observe(update);
    }
}
