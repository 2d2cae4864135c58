package io.tidemark.mirror.copy;

import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.ReadResult;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.copy.PartitionCopy.Local;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.model.mirror.MirrorStatus.State;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.space.DiskLevel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One leadership of a mirror: the shell between its {@link PartitionCopy} and its log. Confined to its lane, except for {@link #status}. */
final class MirroredReplica {
    private static final Logger LOG = LoggerFactory.getLogger(MirroredReplica.class);

    /** Reports are repeated after so many ticks. */
    private static final int TICKS_PER_REPORT = 4;

    /** The stored time of having caught up is renewed so often within {@code delete.retention.ms}, and at most once in each patience. */
    private static final int RENEWALS = 4;

    /** A reset that removes records lasts for so many of the longest pauses at least; clients retry within one. */
    private static final int PAUSES_PER_RESET = 2;

    private final CopyEnvironment environment;
    private final Partition partition;
    private final int leaderEpoch;
    private final MirrorState first;
    private final PartitionCopy copy;
    private final long sinceNs;

    /** When the log was last seen empty: nothing that it lacks can outdate a record of it before then. */
    private OptionalLong emptyNs = OptionalLong.empty();

    private boolean awaitsTruncations = true;
    private int ticksToReport;
    private volatile MirrorStatus status;

    MirroredReplica(CopyEnvironment environment, Partition partition, PartitionState state) {
        this.environment = environment;
        this.partition = partition;
        this.leaderEpoch = state.leaderEpoch();
        this.first = state.mirror();
        this.sinceNs = environment.clock().monotonicNs();
        this.copy = new PartitionCopy(
                name(),
                leaderEpoch,
                first.sourceTopicId(),
                partition.tier().logStartOffset(),
                environment.settings().times(),
                environment.rules(),
                sinceNs);
        this.status = describe(Optional.empty(), sinceNs);
    }

    TopicPartition name() {
        return partition.partition();
    }

    String link() {
        return first.link();
    }

    PartitionCopy copy() {
        return copy;
    }

    MirrorStatus status() {
        return status;
    }

    boolean copies() {
        return first.mode() == Mode.COPYING;
    }

    /** False while it waits for its tier, which may still change its log. */
    boolean leads() {
        return partition.view().leadsIn(leaderEpoch);
    }

    /** Thread-safe. */
    boolean isOver() {
        return !partition.tier().isLeaderIn(leaderEpoch) && !leads();
    }

    Local local() {
        LogEnd end = partition.log().end();
        // A log that has restarted at its tier's end has the last epoch of the tier's last batch.
        boolean mayEndInGap =
                partition.log().deletions().mayEndInGap() && partition.tier().logStartOffset() == end.offset();
        return new Local(partition.log().startOffset(), end.offset(), end.lastEpoch(), mayEndInGap);
    }

    /** Why nothing may be appended until an operator or the cluster has acted. */
    Optional<String> blocker() {
        if (!leads()) {
            return Optional.of("its tier is not open yet");
        }
        if (!partition.view().gateOpen()) {
            return Optional.of("it has fewer in-sync replicas than min.insync.replicas");
        }
        return environment.disks().of(partition.log().logDirectory()) == DiskLevel.OK
                ? Optional.empty()
                : Optional.of("its disk is below its floor");
    }

    /** Whether it must not fetch for a moment. */
    boolean isHeldBack() {
        return waitsForFollowers() || awaitsTrim();
    }

    /**
     * A source that starts at this log's end has nothing left to compare, and may have replaced these records in an unclean election. They
     * are trimmed before the copy goes on, or a later marker could commit a transaction that the source has lost (M4).
     */
    private boolean awaitsTrim() {
        long end = partition.log().end().offset();
        return copy.sourceStart() >= end
                && partition.tier().logStartOffset() < end
                && partition.log().transactions().openCount() > 0;
    }

    private boolean waitsForFollowers() {
        long uncommitted = partition.log().end().position() - partition.view().highWatermarkPosition();
        awaitsTruncations = awaitsTruncations && partition.mirrorEvents().awaitsTruncations(leaderEpoch);
        return awaitsTruncations || uncommitted >= environment.settings().uncommittedBytes();
    }

    void onEpochEnd(OffsetQueries.Found found, long nowNs) {
        append(copy.onEpochEnd(found, local(), nowNs), nowNs);
    }

    void onFetched(FetchMessages.PartitionResult result, long askedNs, long nowNs) {
        Local local = local();
        if (local.startOffset() == local.endOffset()) {
            emptyNs = OptionalLong.of(askedNs);
        }
        Fingerprint last = copy.rereadsLast() && result.hasRecords() ? lastBatch(local) : null;
        append(copy.onFetched(result, local, last, mayHaveMissed(nowNs), askedNs, nowNs), nowNs);
    }

    private @Nullable Fingerprint lastBatch(Local local) {
        ReadRequest request =
                new ReadRequest(local.endOffset() - 1, 1, ReadRequest.TO_END, ReadRequest.Minimum.ONE_BATCH);
        if (partition.log().read(request) instanceof ReadResult.Data data
                && data.batches().hasRemaining()) {
            RecordBatch batch = RecordBatch.at(data.batches(), data.batches().position());
            return Fingerprint.isPristine(batch) ? Fingerprint.of(batch) : null;
        }
        return null;
    }

    private void append(ByteBuffer batches, long nowNs) {
        if (!batches.hasRemaining()) {
            return;
        }
        LeaderAppend outcome = partition.mirrorEvents().append(leaderEpoch, batches);
        if (outcome instanceof LeaderAppend.Appended appended) {
            copy.onAppended(
                    appended.end().lastEpoch(), partition.log().transactions().openCount());
            environment.replicas().signals().appended(name());
            environment.replicas().signals().advanced(name(), appended.advance());
        } else if (outcome instanceof LeaderAppend.Refused refused && leads()) {
            copy.onRefused(refused.message(), nowNs);
        }
    }

    /** Runs a step that uses the log. A log is closed only after this leadership has ended. */
    void guarded(Runnable step) {
        try {
            step.run();
        } catch (KafkaStorageException e) {
            environment.replicas().storageFailures().onStorageFailure(e);
        } catch (LogClosedException e) {
            LOG.debug("the log of the mirror {} is closed", name(), e);
        }
    }

    /** Follows the source's log start, renews the status, and adds what is to be reported. */
    void tick(Optional<MirrorLink> link, List<MirrorReport> reports, long nowNs) {
        long committed = partition.view().highWatermark();
        copy.lag().onCommitted(committed);
        if (Math.min(copy.sourceStart(), committed) > partition.tier().logStartOffset()) {
            partition.mirrorEvents().trim(leaderEpoch, copy.sourceStart());
            environment.replicas().signals().startMoved(name());
            environment.replicas().signals().followersMoved(name());
        }
        EpochEnd ended = copy.sourceEpochEnd();
        partition.consumerReads().onSourceEpochEnd(leaderEpoch, ended.epoch(), ended.endOffset());
        status = describe(link, nowNs);
        if (--ticksToReport <= 0) {
            request(nowNs).ifPresent(request -> {
                reports.add(new MirrorReport(partition.topicId(), name(), leaderEpoch, request));
                ticksToReport = TICKS_PER_REPORT;
            });
            ticksToReport = Math.max(0, ticksToReport);
        }
    }

    private Optional<MirrorReport.Request> request(long nowNs) {
        PartitionState state = state();
        if (first.mode() == Mode.RESETTING) {
            return leads() && untruncated(state).isEmpty() && !awaitsConsumers(nowNs)
                    ? Optional.of(new MirrorReport.ResetDone(state.partitionEpoch()))
                    : Optional.empty();
        }
        return copy.report().or(() -> renewal(state.mirror().caughtUpMs(), nowNs));
    }

    /** A consumer without epochs learns of a truncation only while the log ends below its position, so the copy must not overtake it. */
    private boolean awaitsConsumers(long nowNs) {
        return first.removedBelow() > first.resetOffset()
                && environment.rules().keeps(SafetyRule.RESET_AWAITS_CONSUMERS)
                && nowNs - sinceNs
                        < PAUSES_PER_RESET
                                * environment.settings().times().longestPause().toNanos();
    }

    private List<Integer> untruncated(PartitionState state) {
        Set<Integer> done = partition.mirrorEvents().followersInEpoch(leaderEpoch);
        return state.replicas().stream()
                .filter(id -> id != state.leader() && !done.contains(id))
                .toList();
    }

    private Optional<MirrorReport.Request> renewal(long storedMs, long nowNs) {
        CompactionConfig compaction = compaction();
        if (!compaction.policy().compacts()) {
            return Optional.empty();
        }
        long stepMs = Math.max(
                compaction.deleteRetention().toMillis() / RENEWALS,
                environment.settings().times().patience().toMillis());
        long knownMs = Math.max(wallMsOf(copy.lag().caughtUpNs(), nowNs), storedMs < 0 ? -1 : wallMsOf(emptyNs, nowNs));
        return knownMs >= 0 && (storedMs < 0 || knownMs - storedMs > stepMs)
                ? Optional.of(new MirrorReport.CaughtUp(knownMs))
                : Optional.empty();
    }

    /** The source keeps a tombstone or a marker for {@code delete.retention.ms} at least. */
    private boolean mayHaveMissed(long nowNs) {
        CompactionConfig compaction = compaction();
        long storedMs = state().mirror().caughtUpMs();
        if (!compaction.policy().compacts() || storedMs < 0) {
            return false;
        }
        long caughtUpMs =
                Math.max(storedMs, Math.max(wallMsOf(copy.lag().caughtUpNs(), nowNs), wallMsOf(emptyNs, nowNs)));
        return environment.clock().wallMs() - caughtUpMs
                > compaction.deleteRetention().toMillis();
    }

    private long wallMsOf(OptionalLong monotonicNs, long nowNs) {
        return monotonicNs.isEmpty()
                ? -1
                : environment.clock().wallMs() - TimeUnit.NANOSECONDS.toMillis(nowNs - monotonicNs.getAsLong());
    }

    boolean isCompacted() {
        return compaction().policy().compacts();
    }

    private CompactionConfig compaction() {
        return partition.log().tiering().config().compaction();
    }

    private PartitionState state() {
        return partition.state().orElseThrow();
    }

    private MirrorStatus describe(Optional<MirrorLink> link, long nowNs) {
        State state = State.WAITING;
        String reason;
        if (first.mode() == Mode.STOPPED) {
            state = State.STOPPED;
            reason = first.reason();
        } else if (first.mode() == Mode.RESETTING) {
            state = State.RESETTING;
            List<Integer> left = untruncated(state());
            reason = left.isEmpty()
                    ? "consumers get a moment to notice the truncation"
                    : "brokers " + left + " have yet to truncate to offset " + first.resetOffset();
        } else if (link.filter(MirrorLink::isPaused).isPresent()) {
            state = State.PAUSED;
            reason = "the link is paused";
        } else {
            reason = blocker().orElse(copy.reason(nowNs));
        }
        return new MirrorStatus(
                name(),
                link(),
                reason.isEmpty() ? State.COPYING : state,
                reason,
                partition.view().highWatermark(),
                copy.lag().sourceEnd(),
                Duration.ofNanos(nowNs - copy.lag().caughtUpNs().orElse(sinceNs)),
                state().mirror().skippedOffsets());
    }
}
