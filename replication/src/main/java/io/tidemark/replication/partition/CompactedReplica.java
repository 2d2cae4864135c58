package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.cleaner.internal.DeletionHold;
import io.tidemark.core.log.cleaner.internal.HeldDeletions;
import io.tidemark.core.log.cleaner.internal.KeyCensus;
import io.tidemark.core.log.cleaner.internal.LogDeletions;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.internal.CompactionNews;
import io.tidemark.replication.internal.ReplicaCompaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The {@link ReplicaCompaction} of a {@link Partition}. It takes the partition's lock only if a follower is behind the deletions. */
final class CompactedReplica implements ReplicaCompaction {
    private final Log log;
    private final LogDeletions deletions;
    private final LocalReplicaState replica;
    private final ReplicaLock lock;
    private final String subject;
    private final SafetyRules rules;

    /** @param lock also checkpoints a high watermark that has fallen */
    CompactedReplica(Log log, LocalReplicaState replica, ReplicaLock lock, SafetyRules rules) {
        this.log = log;
        this.deletions = log.deletions();
        this.replica = replica;
        this.lock = lock;
        this.rules = rules;
        this.subject = log.partition().topic() + "/" + log.partition().partition();
    }

    @Override
    public CompactionNews news() {
        long forgottenBelow = deletions.forgottenBelow();
        KeyCensus census = replica.comparison().offer();
        return forgottenBelow == 0 && census == null
                ? CompactionNews.NONE
                : new CompactionNews(forgottenBelow, false, census);
    }

    @Override
    public CompactionNews newsFor(int followerId, long fetchOffset, long nowNs) {
        CompactionNews news = news();
        if (fetchOffset >= news.forgottenBelow()) {
            return news;
        }
        // The follower may have the last copy of what is corrupt here.
        boolean mayRestart = (log.damage().isEmpty() || !rules.keeps(SafetyRule.RECOPY_SPARES_LAST_COPY))
                && asLeader(progress -> progress.allowRestart(followerId, this::keepsLog, news.forgottenBelow(), nowNs))
                        .orElse(false);
        int endedWaits = asLeader(progress -> progress.endedWaits(followerId)).orElse(0);
        return new CompactionNews(news.forgottenBelow(), !mayRestart, news.census(), endedWaits);
    }

    /**
     * A restore of ZooKeeper or a power loss can leave an outdated replica eligible. Too few replicas are in sync then, and if the leader's
     * disk fails, a recovery election needs what this one has (I12).
     */
    private boolean keepsLog(int brokerId) {
        PartitionState state = replica.published().state();
        return state != null
                && LocalReplicaState.isCountedOn(state, brokerId)
                && rules.keeps(SafetyRule.RECOPY_SPARES_ELECTABLE);
    }

    private <T> Optional<T> asLeader(Function<DeletionProgress, T> query) {
        return lock.call(() -> Optional.ofNullable(replica.leader()).map(role -> query.apply(role.deletions())));
    }

    @Override
    public boolean restartIfOutdated(int leaderId) {
        return replica.missed().gap().isPresent()
                && lock.call(() -> replica.follower().restartIfOutdated(leaderId));
    }

    @Override
    public long restarts() {
        return replica.missed().restarts();
    }

    @Override
    public List<Finding> findings(long wallMs) {
        LocalReplicaState.Published now = replica.published();
        PartitionState state = now.state();
        if (state == null || now.view().role() == PartitionView.Role.NONE) {
            return List.of();
        }
        List<Finding> found = new ArrayList<>();
        if (now.view().role() == PartitionView.Role.LEADER) {
            deletions
                    .held()
                    .filter(held -> held.dueMs() <= wallMs)
                    .flatMap(this::waiting)
                    .ifPresent(found::add);
        }
        replica.awayTooLong().stream()
                .filter(id -> state.isReplica(id) && !state.isPaused(id))
                .map(this::awayTooLong)
                .forEach(found::add);
        replica.missed().gap().map(this::outdated).ifPresent(found::add);
        replica.comparison()
                .difference()
                .filter(difference -> state.isReplica(difference.leader()))
                .map(this::differs)
                .ifPresent(found::add);
        return List.copyOf(found);
    }

    private Optional<Finding> waiting(HeldDeletions held) {
        DeletionHold hold = deletions.hold();
        if (held.dueOffset() < hold.deliveredBelow()) {
            return Optional.empty();
        }
        return asLeader(progress -> progress.lacking(held.dueOffset()))
                .map(brokers -> brokers.stream()
                        .filter(id -> !replica.awayTooLong().contains(id))
                        .toList())
                .filter(brokers -> !brokers.isEmpty())
                .map(
                        brokers -> new Finding(
                                Finding.Kind.DELETIONS_WAITING,
                                subject,
                                subject + " keeps deletions beyond delete.retention.ms for brokers " + brokers
                                        + "; a replica that is still away at "
                                        + Instant.ofEpochMilli(hold.deadlineMs(held.dueMs()))
                                        + ", or has missed earlier ones, will be copied afresh (log.cleaner.replica.wait.max.ms)"));
    }

    private Finding awayTooLong(int brokerId) {
        return new Finding(
                Finding.Kind.REPLICA_OUTDATED,
                subject,
                "broker " + brokerId + " lacks deletions that " + subject
                        + " no longer keeps; its replica will be copied afresh when it returns");
    }

    private Finding outdated(MissedDeletions.Gap gap) {
        String next = gap.mayRestart()
                ? "it is about to be copied afresh"
                : "it keeps its records while another replica is being copied, or the leader's log is corrupt";
        if (keepsLog(replica.brokerId())) {
            next = "it keeps its records until min.insync.replicas others are in sync. If no other can catch up,"
                    + " lower that setting until this one is copied";
        }
        return new Finding(
                Finding.Kind.REPLICA_OUTDATED,
                subject,
                "the replica of " + subject + " has missed deletions: " + gap.text() + "; " + next);
    }

    private Finding differs(KeyComparison.Difference difference) {
        return new Finding(
                Finding.Kind.REPLICAS_DIFFER,
                subject,
                subject + " has other keys here than on broker " + difference.leader() + ": "
                        + difference.own().keys() + " against "
                        + difference.leaders().keys() + " below offset "
                        + difference.own().endOffset()
                        + "; unless records were lost, the replica with more keys has missed deletions. Both are kept");
    }
}
