package io.tidemark.replication;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.LogRegistry;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.LogHistory;
import io.tidemark.replication.partition.Partition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Knows which of this broker's logs the cluster does not assign to it. Nothing is known to be stray before the first full update.
 * Confined to the thread that applies updates, except for {@link #unassigned} and {@link #count}.
 */
final class StrayLogs {
    private final LogRegistry logs;
    private final PartitionTable partitions;
    private final Function<ReplicaManager.LogEndQuery, LogHistory> histories;
    private final Set<TopicPartition> unassigned = new ConcurrentSkipListSet<>();
    private boolean known;

    StrayLogs(LogRegistry logs, PartitionTable partitions, Function<ReplicaManager.LogEndQuery, LogHistory> histories) {
        this.histories = histories;
        this.logs = logs;
        this.partitions = partitions;
    }

    /** Whether a full update was applied. */
    boolean areKnown() {
        return known;
    }

    void onFullUpdate() {
        known = true;
    }

    /** Its topic's settings are unknown from now on, so it gets {@code keepEverything}. */
    void add(Log log, LogConfig keepEverything) {
        log.reconfigure(keepEverything);
        unassigned.add(log.partition());
    }

    /** The partition's log is assigned, deleted or set aside. */
    void remove(TopicPartition partition) {
        unassigned.remove(partition);
    }

    /** The loaded log of the partition, if it is stray. */
    Optional<Log> find(TopicPartition partition) {
        return unassigned.contains(partition) ? logs.find(partition) : Optional.empty();
    }

    List<TopicPartition> unassigned() {
        return List.copyOf(unassigned);
    }

    int count() {
        return unassigned.size() + logs.setAsideCount();
    }

    /** Loaded logs and directories that were set aside, ordered by partition. */
    List<StrayReplica> describe() {
        Map<TopicId, SortedSet<Integer>> loaded = new TreeMap<>();
        logs.logs()
                .forEach(log -> loaded.computeIfAbsent(log.topicId(), id -> new TreeSet<>())
                        .add(log.partition().partition()));
        Stream<StrayReplica> setAside = logs.setAsideLogs().stream().map(stray -> {
            boolean isLoaded = stray.topicId()
                    .map(loaded::get)
                    .filter(numbers -> numbers.contains(stray.partition().partition()))
                    .isPresent();
            return isLoaded && stray.isAdoptable() ? superseded(stray) : stray;
        });
        return Stream.concat(
                        unassigned.stream()
                                .flatMap(name -> logs.find(name).stream())
                                .map(this::describe),
                        setAside)
                .sorted(Comparator.comparing(StrayReplica::partition))
                .toList();
    }

    private StrayReplica describe(Log log) {
        LogEnd end = log.end();
        int pushedEpoch = partitions
                .find(log.partition())
                .flatMap(Partition::state)
                .map(PartitionState::leaderEpoch)
                .orElse(-1);
        return new StrayReplica(
                log.partition(),
                Optional.of(log.topicId()),
                StrayReplica.Kind.UNASSIGNED,
                log.logDirectory().resolve(log.partition().toString()).toString(),
                log.sizeBytes(),
                end.offset(),
                end.lastEpoch(),
                Math.max(pushedEpoch, Math.max(end.lastEpoch(), log.epochs().latest())),
                Optional.of(histories.apply(new ReplicaManager.LogEndQuery(log.topicId(), log.partition()))));
    }

    private static StrayReplica superseded(StrayReplica stray) {
        return new StrayReplica(
                stray.partition(),
                stray.topicId(),
                StrayReplica.Kind.SUPERSEDED,
                stray.path(),
                stray.sizeBytes(),
                stray.endOffset(),
                stray.lastEpoch(),
                stray.highestEpoch());
    }
}
