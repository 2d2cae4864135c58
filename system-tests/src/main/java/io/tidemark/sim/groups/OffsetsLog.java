package io.tidemark.sim.groups;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.Lineage;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.excuse.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows one partition of the offsets topic. It passes committed batches to the checks of their groups, and checks G2: whenever a shard
 * waits for no write it equals the replay of all that was ever committed, and after a load also that of the compacted log on its disk.
 */
public final class OffsetsLog {
    private final TopicPartition partition;
    private final SimCluster cluster;
    private final List<SimGroup> groups;
    private final Consumer<Coverage> count;
    private final SortedMap<RecordKey, Value> committed = new TreeMap<>();

    /** By broker, what its shard was last compared at. */
    private final SortedMap<Integer, Compared> compared = new TreeMap<>();

    private final Lineage lineage;

    /** The groups that have lost records, until a coordinator has loaded what is left. */
    private final SortedSet<String> reached = new TreeSet<>();

    /** The keys of lost records, until they are written again. One replica's cleaner may have removed their older records. */
    private final SortedSet<RecordKey> lostKeys = new TreeSet<>();

    /** The last epoch whose leader's log was searched for those. */
    private int searchedEpoch = -1;

    private int lastEpoch;
    private Set<Integer> replicas = new TreeSet<>();

    private record Compared(int leaderEpoch, long logEnd) {}

    OffsetsLog(TopicPartition partition, SimCluster cluster, List<SimGroup> groups, Consumer<Coverage> count) {
        this.partition = partition;
        this.cluster = cluster;
        this.groups = groups;
        this.count = count;
        this.lineage = new Lineage(cluster.checks(), partition);
    }

    /** Checks G2 from now on, in a partition that has no consumer group of the plan. */
    public static void watch(SimCluster cluster, TopicPartition partition) {
        cluster.world().afterEach(new OffsetsLog(partition, cluster, List.of(), what -> {})::afterEvent);
    }

    /** The batch's records, without the barriers. */
    public static List<GroupRecord> decode(BatchMark batch) {
        return replay(batch, new TreeMap<>());
    }

    void afterEvent() {
        RunChecks checks = cluster.checks();
        lineage.follow(this::onLoss, this::onCommitted);
        groups.forEach(group -> group.checks.checkResponses());
        for (ReplicaMirror mirror : checks.mirrors().of(partition)) {
            PartitionView view = mirror.view();
            if (view != null && view.role() == PartitionView.Role.LEADER) {
                findOlderRecords(mirror.brokerId(), view.leaderEpoch());
                compare(mirror.brokerId(), new Compared(view.leaderEpoch(), mirror.logEnd()));
            }
        }
    }

    private void onLoss(Lineage.Loss loss) {
        List<RecordKey> keys = loss.lost().stream()
                .flatMap(batch -> decode(batch).stream())
                .map(GroupRecord::key)
                .toList();
        lostKeys.addAll(keys);
        suspendGroupsOf(keys);
    }

    /** Leaders can differ in whether they have an older record of a lost key. Its group then goes on from the new leader's log. */
    private void findOlderRecords(int brokerId, int leaderEpoch) {
        SortedMap<RecordKey, Value> values = lostKeys.isEmpty() || leaderEpoch <= searchedEpoch
                ? null
                : replayDisk(brokerId, cluster.checks().durability().committedEnd(partition));
        if (values == null) {
            return;
        }
        searchedEpoch = leaderEpoch;
        List<RecordKey> differing = lostKeys.stream()
                .filter(key -> !reached.contains(key.group()) && values.containsKey(key) != committed.containsKey(key))
                .toList();
        if (!differing.isEmpty()) {
            suspendGroupsOf(differing);
        }
    }

    private void suspendGroupsOf(List<RecordKey> keys) {
        keys.forEach(key -> reached.add(key.group()));
        for (SimGroup group : groups) {
            if (cluster.checks().excuses().useIf(Excuse.LOST_GROUP_RECORDS, reached.contains(group.name))) {
                group.checks.suspend();
            }
        }
    }

    private void onCommitted(BatchMark batch) {
        lastEpoch = batch.epoch();
        List<GroupRecord> records = replay(batch, committed);
        records.forEach(record -> lostKeys.remove(record.key()));
        for (SimGroup group : groups) {
            List<GroupRecord> own = records.stream()
                    .filter(record -> record.key().group().equals(group.name))
                    .toList();
            if (!own.isEmpty()) {
                group.checks.committed(own);
            }
        }
    }

    /** Only the disk shows what is left of those groups, since the cleaner may have removed records in favor of lost ones. */
    private void resumeFromDisk(int brokerId) {
        SortedMap<RecordKey, Value> left = reached.isEmpty() ? null : replayDisk(brokerId, Long.MAX_VALUE);
        if (left == null) {
            return;
        }
        left.keySet().removeIf(key -> !reached.contains(key.group()));
        committed.keySet().removeIf(key -> reached.contains(key.group()));
        committed.putAll(left);
        groups.stream().filter(group -> reached.contains(group.name)).forEach(group -> group.checks.resume(left));
        reached.clear();
    }

    /** The values of the broker's batches that start below the offset; null if its disk cannot be read. */
    private @Nullable SortedMap<RecordKey, Value> replayDisk(int brokerId, long endOffset) {
        List<BatchMark> onDisk = cluster.checks().reread(partition, brokerId);
        if (onDisk == null) {
            return null;
        }
        SortedMap<RecordKey, Value> values = new TreeMap<>();
        onDisk.stream().filter(batch -> batch.baseOffset() < endOffset).forEach(batch -> replay(batch, values));
        return values;
    }

    private void compare(int brokerId, Compared now) {
        Compared before = compared.get(brokerId);
        SimProcess process = cluster.machine(brokerId).process();
        if (now.equals(before) || process == null) {
            return;
        }
        process.broker().groups().committedState(partition.partition()).ifPresent(shard -> {
            compared.put(brokerId, now);
            boolean isCurrent = now.equals(
                    new Compared(lastEpoch, cluster.checks().durability().committedEnd(partition)));
            if (isCurrent) {
                resumeFromDisk(brokerId);
            }
            if (isCurrent && reached.isEmpty()) {
                requireEqual(brokerId, shard, committed);
            }
            if (before == null || before.leaderEpoch != now.leaderEpoch) {
                compareWithDisk(brokerId, shard, now.logEnd);
            }
        });
    }

    private void compareWithDisk(int brokerId, SortedMap<RecordKey, Value> shard, long logEnd) {
        List<BatchMark> onDisk = cluster.checks().reread(partition, brokerId);
        if (onDisk == null) {
            return;
        }
        SortedMap<RecordKey, Value> values = new TreeMap<>();
        onDisk.forEach(batch -> replay(batch, values));
        requireEqual(brokerId, shard, values);
        if (!values.isEmpty()) {
            count.accept(Coverage.LOADS);
            if (onDisk.stream().mapToInt(batch -> batch.records().size()).sum() < logEnd) {
                count.accept(Coverage.COMPACTED_LOADS);
            }
        }
    }

    private void requireEqual(int brokerId, SortedMap<RecordKey, Value> shard, SortedMap<RecordKey, Value> log) {
        if (!shard.equals(log)) {
            throw new Violation(
                    "ShardEqualsLog",
                    "G2: broker " + brokerId + " has " + shard + " for " + partition + ", whose log gives " + log);
        }
    }

    /** Applies the batch, and returns its records without the barriers. */
    private static List<GroupRecord> replay(BatchMark batch, SortedMap<RecordKey, Value> values) {
        List<GroupRecord> records = new ArrayList<>();
        for (RecordMark mark : batch.records()) {
            String value = mark.value();
            GroupRecord record = RecordCodec.decode(
                    LogContents.bytes(Objects.requireNonNull(mark.key())),
                    value == null ? null : LogContents.bytes(value));
            if (record != null) {
                records.add(record);
                values.compute(record.key(), (key, old) -> record.value());
            }
        }
        return records;
    }

    /** Counts a move if the replicas differ from those at the last call. */
    void noteReplicas() {
        Set<Integer> now = new TreeSet<>(
                Objects.requireNonNull(cluster.checks().recorded(partition)).replicas());
        if (!replicas.isEmpty() && !replicas.equals(now)) {
            count.accept(Coverage.MOVES);
        }
        replicas = now;
    }
}
