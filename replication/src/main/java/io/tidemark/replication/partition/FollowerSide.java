package io.tidemark.replication.partition;

import io.tidemark.core.log.AppendResult;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogDamage;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.cleaner.internal.KeyCensus;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.internal.CompactionNews;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What a replica does as a follower: it appends its leader's batches, and truncates or restarts its log. Under the partition's lock. */
final class FollowerSide {
    private final LocalReplicaState replica;
    private final Log log;
    private final HighWatermark highWatermark;
    private final SafetyRules rules;
    private final TruncationRule truncation;
    private final ReplicaTier tier;
    private final Truncations truncations;
    private final MissedDeletions missed;
    private final KeyComparison comparison;

    private @Nullable FollowerRole follower;

    /** The last checkpointed high watermark, to which {@code replica.truncation=high-watermark} truncates. */
    private long checkpointedHighWatermark;

    /** The last leader epoch in which a fetch may have reported this replica's log end to a leader; else -1. */
    private int endShownInEpoch = -1;

    FollowerSide(LocalReplicaState replica, Log log, HighWatermark highWatermark, ReplicaSettings settings) {
        this.replica = replica;
        this.log = log;
        this.highWatermark = highWatermark;
        this.rules = settings.rules();
        this.truncation = new TruncationRule(settings.truncation(), settings.rules());
        this.tier = replica.tier();
        this.truncations = replica.truncations();
        this.missed = replica.missed();
        this.comparison = replica.comparison();
        this.checkpointedHighWatermark = highWatermark.offset();
    }

    /** The replica follows the leader of that state from now on. */
    void follow(PartitionState state) {
        log.becomeFollower(state.leaderEpoch());
        follower = FollowerRole.of(state);
        truncation.onBecomeFollower(checkpointedHighWatermark).ifPresent(truncations::cut);
        if (whyUncut().isEmpty()) {
            truncation
                    .onReturn(state.mirror(), log.end(), highWatermark.offset())
                    .ifPresent(truncations::cut);
        }
    }

    void endRole() {
        follower = null;
    }

    boolean follows() {
        return follower != null;
    }

    void onCheckpointed(long onDisk) {
        checkpointedHighWatermark = onDisk;
    }

    boolean followsIn(int leaderEpoch) {
        return follower != null && follower.leaderEpoch() == leaderEpoch;
    }

    /** Where to fetch next. From now on the leader may know this log end. */
    Optional<FollowerPosition> followerPosition() {
        LogEnd end = log.end();
        if (follower != null) {
            endShownInEpoch = follower.leaderEpoch();
        }
        return Optional.ofNullable(follower)
                .map(role -> new FollowerPosition(
                        log.topicId(),
                        log.partition(),
                        role.leaderEpoch(),
                        role.leader(),
                        end.offset(),
                        end.lastEpoch(),
                        log.startOffset()));
    }

    /** The part of {@link #append} whose result the caller makes durable first, without the lock. */
    void inheritDeletions(int leaderEpoch, ReplicaFetch.Result result) {
        if (followsIn(leaderEpoch) && result.error() == ErrorCode.NONE) {
            var _ = missed.screen(Objects.requireNonNull(follower), result);
        }
    }

    FollowerStep append(int leaderEpoch, ReplicaFetch.Result result) {
        if (result.error() != ErrorCode.NONE) {
            return new FollowerStep.Refused(result.error(), "the leader returned " + result.error());
        }
        FollowerRole role = Objects.requireNonNull(follower);
        Optional<MissedDeletions.Gap> gap = missed.screen(role, result);
        if (gap.isPresent()) {
            return new FollowerStep.Refused(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the replica waits to be copied afresh: " + gap.get().text());
        }
        if (result.batches().hasRemaining()
                && log.appendAsFollower(result.batches(), leaderEpoch) instanceof AppendResult.Refused refused) {
            return refused.error() == ErrorCode.FENCED_LEADER_EPOCH
                    ? new FollowerStep.Fenced()
                    : new FollowerStep.Refused(refused.error(), refused.message());
        }
        long logEnd = log.end().offset();
        if (!rules.keeps(SafetyRule.FOLLOWER_KEEPS_HIGH_WATERMARK)) {
            highWatermark.forgetPosition();
            highWatermark.clampTo(log.startOffset(), result.highWatermark());
        }
        highWatermark.followTo(FollowerRole.highWatermark(highWatermark.offset(), result.highWatermark(), logEnd));
        if (highWatermark.position() == LogOffset.UNKNOWN_POSITION
                || log.truncations() != replica.published().view().truncations()) {
            highWatermark.locate(log.positionOf(highWatermark.offset()));
        }
        replica.publish();
        log.transactions().replicatedBound(Math.min(result.replicatedBound(), highWatermark.offset()));
        tier.onLeadersTierEnd(result.tierEndOffset());
        tier.beforeDeleting(result.logStartOffset());
        if (log.advanceStartOffset(result.logStartOffset())) {
            tier.onDeletedBelow(result.logStartOffset());
        }
        truncations.onLogStart(result.logStartOffset(), leaderEpoch);
        followCompaction(role, result.compaction());
        return done();
    }

    /** What the leader has forgotten, no replica waits for any more. */
    private void followCompaction(FollowerRole role, CompactionNews news) {
        boolean waits = rules.keeps(SafetyRule.FOLLOWER_KEEPS_TOMBSTONES);
        log.deletions().holdFrom(waits ? news.forgottenBelow() : Long.MAX_VALUE, Long.MAX_VALUE);
        KeyCensus census = news.census();
        if (census != null) {
            comparison.onOffer(role, census);
        }
    }

    /** Under the same conditions as {@link #cutAtDamage}. */
    boolean restartIfOutdated(int leaderId) {
        FollowerRole role = follower;
        if (role == null || role.leader() != leaderId || whyUncut().isPresent()) {
            return false;
        }
        OptionalLong logStart = missed.takeRestart(role);
        logStart.ifPresent(truncations::restartOutdated);
        return logStart.isPresent();
    }

    FollowerStep cutWhereDiverging(EpochEnd leaderEnd) {
        long target = truncation.onDiverging(leaderEnd, log.epochs(), highWatermark.offset());
        long end = log.end().offset();
        if (target >= end && end == log.startOffset()) {
            // No record is left to truncate: only the remembered epoch of deleted records diverges.
            truncations.restart(end);
        } else {
            truncations.cut(target);
        }
        return done();
    }

    FollowerStep restartIfOutOfRange(long leaderLogStart) {
        long end = log.end().offset();
        if (end <= leaderLogStart || end == log.startOffset()) {
            truncations.restart(leaderLogStart);
            truncations.onLogStart(
                    leaderLogStart, Objects.requireNonNull(follower).leaderEpoch());
        }
        return done();
    }

    /** A log with records above the point keeps them: the point was loaded for an earlier response. */
    FollowerStep restartFromTier(RestartPoint point) {
        long end = log.end().offset();
        if (end <= point.offset() || end == log.startOffset()) {
            truncations.restartAt(point);
        }
        return done();
    }

    DamageStep cutAtDamage(int leaderId) {
        Optional<LogDamage> found = log.damage();
        if (found.isEmpty()) {
            return new DamageStep.Sound();
        }
        LogDamage damage = found.get();
        boolean isOfLeader = follower != null && follower.leader() == leaderId;
        Optional<DamageStep.Reason> reason = isOfLeader ? whyUncut() : Optional.of(DamageStep.Reason.NOT_FOLLOWING);
        if (reason.isPresent()) {
            return new DamageStep.Kept(damage, reason.get());
        }
        truncations.cut(Math.max(damage.firstBadOffset(), log.startOffset()));
        return new DamageStep.Cut(damage, log.end());
    }

    Optional<DamageReport> damageReport() {
        PartitionState state = replica.known();
        boolean hasRole = replica.leader() != null || follower != null;
        boolean isOutdated = follower != null && missed.asksToRestart(follower);
        if (state == null || !hasRole || (log.damage().isEmpty() && !isOutdated)) {
            return Optional.empty();
        }
        return whyUncut().map(reason -> new DamageReport(log.topicId(), log.partition(), state.leaderEpoch()));
    }

    /** Why the log may not be truncated at its corruption; empty if it may be, before the next fetch. */
    private Optional<DamageStep.Reason> whyUncut() {
        PartitionState state = replica.known();
        if (follower == null || state == null) {
            return Optional.of(DamageStep.Reason.NOT_FOLLOWING);
        }
        if (LocalReplicaState.isCountedOn(state, replica.brokerId())) {
            return Optional.of(DamageStep.Reason.COUNTED_ON);
        }
        boolean mayBeProposed = endShownInEpoch == follower.leaderEpoch();
        return mayBeProposed ? Optional.of(DamageStep.Reason.MAY_BE_PROPOSED) : Optional.empty();
    }

    private FollowerStep done() {
        return new FollowerStep.Done(log.end(), log.startOffset(), highWatermark.offset());
    }
}
