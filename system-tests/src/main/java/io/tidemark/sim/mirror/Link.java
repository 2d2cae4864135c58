package io.tidemark.sim.mirror;

import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.model.Isolation;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.server.mirror.MirrorFeature;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.excuse.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** One direction of copying: a cluster, its source, and the checks of the partitions that are mirrors. */
final class Link {
    private static final int FIRST_LAST_READER = 540;

    private final SimCluster cluster;
    private final Source source;
    private final KafkaNetwork clients;
    private final boolean isCompacted;
    private final Counts counts;
    private final ClientHistory clientHistory;
    private final List<CopiedLog> logs = new ArrayList<>();
    private boolean expiresTombstones;
    private boolean wasMisled;
    private boolean isOver;

    /** @param clients leads to the cluster */
    Link(
            SimCluster cluster,
            Source source,
            KafkaNetwork clients,
            boolean isCompacted,
            Counts counts,
            ClientHistory clientHistory) {
        this.cluster = cluster;
        this.source = source;
        this.clients = clients;
        this.isCompacted = isCompacted;
        this.counts = counts;
        this.clientHistory = clientHistory;
        cluster.world().afterEach(this::afterEvent);
        cluster.checks().durability().compactedElsewhere(this::mayBeGone);
    }

    private boolean mayBeGone(TopicPartition partition, RecordMark record) {
        if (!partition.topic().equals(Source.TOPIC) || partition.partition() >= logs.size()) {
            return false;
        }
        CopiedLog log = logs.get(partition.partition());
        return log.mayBeCompactedAway(record)
                || log.excuses(Excuse.EXPIRED_TOMBSTONES, expiresTombstones && log.isDeleted(record));
    }

    /** The topic's {@code delete.retention.ms} is shorter than the run. */
    void expireTombstones() {
        expiresTombstones = true;
    }

    boolean expiresTombstones() {
        return expiresTombstones;
    }

    SimCluster cluster() {
        return cluster;
    }

    Source source() {
        return source;
    }

    Counts counts() {
        return counts;
    }

    ClientHistory clientHistory() {
        return clientHistory;
    }

    /** By partition. */
    List<CopiedLog> logs() {
        return logs;
    }

    boolean isTiered() {
        PartitionState state = cluster.checks().recorded(SimCluster.PARTITION);
        return state != null && state.tier().isTiered();
    }

    boolean wasSwitched() {
        return logs.stream().anyMatch(CopiedLog::wasSwitched);
    }

    /** Whether the source's topic is known to be the one that is copied, and has more partitions. */
    boolean lacksPartitions() {
        return logs.size() < source.histories().size() && followsItsSource();
    }

    /** Whether the link takes partitions and settings from the source's topic. */
    boolean followsItsSource() {
        return logs.stream().allMatch(Link::knowsItsSource);
    }

    /** Without an id, a stop may mean that the topic was created anew. */
    private static boolean knowsItsSource(CopiedLog log) {
        UUID id = log.state().sourceTopicId();
        return id.equals(log.history().topicId())
                && !(id.equals(Absent.TOPIC_ID) && log.state().mode() == MirrorState.Mode.STOPPED);
    }

    /** A response may have said what is not true, and so may a status. */
    void misled() {
        wasMisled = true;
    }

    boolean wasMisled() {
        return wasMisled;
    }

    /** The cluster's topic is no longer judged by this source. */
    void end() {
        isOver = true;
    }

    boolean isOver() {
        return isOver;
    }

    private void afterEvent() {
        if (isOver) {
            return;
        }
        while (logs.size() < source.histories().size() && isMirror(new TopicPartition(Source.TOPIC, logs.size()))) {
            logs.add(new CopiedLog(
                    cluster,
                    new TopicPartition(Source.TOPIC, logs.size()),
                    source.histories().get(logs.size()),
                    isCompacted,
                    counts));
        }
        for (CopiedLog log : logs) {
            log.afterEvent(reason -> checkStop(log, reason));
        }
    }

    private boolean isMirror(TopicPartition partition) {
        PartitionState state = cluster.checks().recorded(partition);
        return state != null && state.mirror().isMirror();
    }

    private void checkStop(CopiedLog log, String reason) {
        if (!log.excuses(Excuse.STOPPED_MIRROR, StopCause.of(this, log, reason).isPresent())) {
            throw MirrorRule.M8.violation(log.partition() + " is stopped without a cause: " + reason);
        }
    }

    /** M8: what keeps a mirror from having caught up or being stopped. M4: an open transaction after the switch. */
    Optional<String> unsettled() {
        if (!source.isAtRest() || !cluster.checks().isAtRest()) {
            return Optional.of("replicas do not come to rest");
        }
        if (lacksPartitions() && !wasSwitched()) {
            return Optional.of("the mirror lacks partitions");
        }
        return logs.stream()
                .flatMap(log -> unsettled(log).map(problem -> log.partition() + " " + problem).stream())
                .findFirst();
    }

    private Optional<String> unsettled(CopiedLog log) {
        Partition leader = log.leader().orElse(null);
        if (leader == null || log.state().mode() == MirrorState.Mode.RESETTING) {
            return Optional.of("has no leader, or is being reset");
        }
        if (log.state().mode() != MirrorState.Mode.COPYING) {
            return Optional.empty();
        }
        Optional<MirrorStatus> status = status(leader);
        SourceHistory history = log.history();
        boolean isLevel = leader.view().highWatermark() == history.endOffset()
                && (leader.tier().logStartOffset() == history.startOffset() || log.excusesAmbiguity());
        return isLevel
                        && status.filter(each -> each.state() == MirrorStatus.State.COPYING && each.lagOffsets() == 0)
                                .isPresent()
                ? Optional.empty()
                : Optional.of("has the offsets from " + leader.tier().logStartOffset() + " to "
                        + leader.view().highWatermark() + ", and its source from " + history.startOffset() + " to "
                        + history.endOffset() + ": " + status);
    }

    /** As that leader last renewed it. */
    Optional<MirrorStatus> status(Partition leader) {
        return Stream.ofNullable(cluster.machine(leader.view().leader()).process())
                .flatMap(process -> process.broker().feature(MirrorFeature.class).replicas().statuses().stream())
                .filter(each -> each.partition().equals(leader.partition()))
                .findFirst();
    }

    private void judge(CopiedLog log, List<RecordMark> finalRead, long stableOffset, boolean isPromoted) {
        MissingRecords missing = new MissingRecords(log, stableOffset, isPromoted);
        clientHistory.judge(missing, finalRead, counts);
        if (log.excusesAmbiguity()) {
            return;
        }
        new Comparison(log, finalRead, stableOffset, missing).check(isPromoted);
        if (isCompacted) {
            new RevivedKeys(log, missing).check();
        }
        counts.add(MirrorCoverage.COMPARISONS);
    }

    /** Reads each partition, and judges it by its clients' history and by the source. To be called when all is settled; lets time pass. */
    void compare(boolean isPromoted) {
        for (CopiedLog log : logs) {
            PartitionView view = log.leader().orElseThrow().view();
            long stable =
                    view.lastStableOffsetFrom(log.leader().orElseThrow().log().startOffset());
            if (log.state().isSwitched() && stable < view.highWatermark()) {
                throw MirrorRule.M4.violation(
                        log.partition() + " is switched, and the transaction at offset " + stable + " stays open");
            }
            int id = FIRST_LAST_READER + log.partition().partition();
            EpochReader reader = new EpochReader(
                    new ProcessThreads(cluster.world(), id, "client/" + id),
                    clients,
                    log,
                    Isolation.READ_COMMITTED,
                    counts);
            reader.start();
            MirrorRule.M8.await(
                    cluster,
                    () -> Optional.of("the last reader of " + log.partition() + " stays at " + reader.position())
                            .filter(problem -> reader.position() < stable));
            reader.stop();
            judge(log, reader.read(), stable, isPromoted);
        }
    }
}
