package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Requests about link "old" and its topic "t" of a {@link ClusterFixture}. */
final class MirrorFixture {
    static final String LINK = "old";
    static final UUID SOURCE = new UUID(5, 5);

    private MirrorFixture() {}

    static MirrorLink link(String name) {
        return new MirrorLink(name, "source-id", MirrorLink.Scope.of(".*"), 0, false);
    }

    /** Three brokers and the link, at {@link TierFixture#NOW_MS}. */
    static ClusterFixture withLink() {
        ClusterFixture cluster = ClusterFixture.ofBrokersWithStores(3);
        cluster.timeIs(TierFixture.NOW_MS);
        change(cluster, new MirrorChange.CreateLink(link(LINK)));
        return cluster;
    }

    /** With a mirror of three partitions. */
    static ClusterFixture withMirror() {
        ClusterFixture cluster = withLink();
        change(cluster, add(3));
        return cluster;
    }

    static MirrorChange.AddTopic add(int partitions, String... settings) {
        return new MirrorChange.AddTopic(LINK, "t", SOURCE, partitions, TierFixture.settings(settings));
    }

    static MirrorChange.Switch promote() {
        return new MirrorChange.Switch(LINK, List.of("t"), false);
    }

    static MirrorChange.Switch failover() {
        return new MirrorChange.Switch(LINK, List.of("t"), true);
    }

    static MirrorChange.Resume resume() {
        return new MirrorChange.Resume(LINK, List.of("t"), false);
    }

    static Decision change(ClusterFixture cluster, MirrorChange change) {
        return cluster.on(new ClusterEvent.MirrorRequested(TOKEN, change, TOPIC_ID, 0, Effect.APPLIED));
    }

    static Decision dryRun(ClusterFixture cluster, MirrorChange change) {
        return cluster.on(new ClusterEvent.MirrorRequested(TOKEN, change, TOPIC_ID, 0, Effect.SAID));
    }

    /** By the current leader of partition 0. */
    static Decision report(ClusterFixture cluster, MirrorReport.Request request) {
        return report(
                cluster,
                new MirrorReport(
                        TOPIC_ID, ClusterFixture.PARTITION, cluster.partition().leaderEpoch(), request));
    }

    static Decision report(ClusterFixture cluster, MirrorReport report) {
        return cluster.on(new ClusterEvent.MirrorsReported(TOKEN, List.of(report)));
    }

    /** For the partitions from 0 on. */
    static SortedMap<Integer, Long> offsets(long... offsets) {
        SortedMap<Integer, Long> byPartition = new TreeMap<>();
        for (long offset : offsets) {
            byPartition.put(byPartition.size(), offset);
        }
        return byPartition;
    }

    static List<MirrorState> mirrors(ClusterFixture cluster) {
        return TierFixture.partitions(cluster).stream()
                .map(PartitionState::mirror)
                .toList();
    }

    static List<MirrorState.Mode> modes(ClusterFixture cluster) {
        return mirrors(cluster).stream().map(MirrorState::mode).toList();
    }
}
