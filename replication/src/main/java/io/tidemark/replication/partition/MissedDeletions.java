package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.cleaner.internal.LogDeletions;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.fetch.ReplicaFetch;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a follower from continuing a log that has missed deletions (I27). If the leader has forgotten a tombstone beyond the follower's
 * end, the follower would keep the deleted value for good. It appends nothing then, so it never joins the in-sync set, and finds the same
 * after a restart. It is emptied the way a corrupt log is truncated ({@link DamageStep}).
 *
 * <p>To be called under the partition's lock, except {@link #gap}, {@link #inherits} and {@link #restarts}.
 */
final class MissedDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(MissedDeletions.class);

    private final Log log;
    private final LogDeletions deletions;
    private final SafetyRules rules;
    private volatile @Nullable Gap gap;
    private volatile long restarts;
    private @Nullable Hold continuedIn;

    /** A time in which one leader has kept markers for this log without a break. */
    private record Hold(FollowerRole role, int endedWaits) {}

    /**
     * What a leader's last response has shown.
     *
     * @param mayRestart whether that leader allows the log to be emptied
     */
    record Gap(FollowerRole role, long endOffset, long forgottenBelow, long leaderLogStart, boolean mayRestart) {
        String text() {
            return "its log ends at offset " + endOffset + ", and broker " + role.leader()
                    + " has removed tombstones or markers up to offset " + forgottenBelow;
        }
    }

    MissedDeletions(Log log, SafetyRules rules) {
        this.log = log;
        this.deletions = log.deletions();
        this.rules = rules;
    }

    Optional<Gap> gap() {
        return Optional.ofNullable(gap);
    }

    long restarts() {
        return restarts;
    }

    /** Whether {@link #screen} may set the log's bound for this response, which must then be recorded before the append. */
    boolean inherits(ReplicaFetch.Result result) {
        long highest = Math.max(deletions.forgottenBelow(), result.compaction().forgottenBelow());
        return highest > log.end().offset() && result.batches().hasRemaining();
    }

    /** Why the response must not be appended; empty if it may be. Repeating it changes nothing. */
    Optional<Gap> screen(FollowerRole role, ReplicaFetch.Result result) {
        long end = log.end().offset();
        long own = deletions.forgottenBelow();
        long leaders = result.compaction().forgottenBelow();
        Hold hold = new Hold(role, result.compaction().endedWaits());
        boolean isOutdated = leaders > end && end > log.startOffset() && (leaders > own || mayLackMarker(hold));
        if (isOutdated && rules.keeps(SafetyRule.OUTDATED_COPY_RESTARTS)) {
            Gap found = new Gap(
                    role,
                    end,
                    leaders,
                    result.logStartOffset(),
                    !result.compaction().restartWaits());
            if (gap == null) {
                LOG.warn("{} waits to be copied afresh: {}", log.partition(), found.text());
            }
            gap = found;
            return gap();
        }
        gap = null;
        continuedIn = hold;
        // Beyond its end the log will be what this leader's is, whatever an earlier leader had forgotten.
        if (inherits(result)) {
            deletions.inherit(Math.max(end, leaders));
        }
        return Optional.empty();
    }

    /**
     * A marker goes only after its records, so one below the bound may have gone since this log copied them. A leader keeps it for a
     * follower that it sees copying, but this one may have been away, or stood still for longer than the leader waits.
     */
    private boolean mayLackMarker(Hold hold) {
        return !hold.equals(continuedIn)
                && log.transactions().openCount() > 0
                && rules.keeps(SafetyRule.INTERRUPTED_COPY_RESTARTS);
    }

    /** Whether the controller is to begin a new epoch in which nobody counts on this replica. */
    boolean asksToRestart(FollowerRole role) {
        Gap known = gap;
        return known != null && known.mayRestart() && known.role().equals(role);
    }

    /**
     * Where to restart the log; empty unless this is the epoch that it asked for. Any other leader has to say again what it has forgotten,
     * and may lack what this log has.
     */
    OptionalLong takeRestart(FollowerRole role) {
        Gap known = gap;
        if (known == null || !asksToRestart(new FollowerRole(role.leaderEpoch() - 1, role.leader()))) {
            return OptionalLong.empty();
        }
        gap = null;
        restarts = restarts() + 1;
        return OptionalLong.of(known.leaderLogStart());
    }

    /** A log that leads before its copy was complete must not claim to have forgotten what it is yet to write. */
    void onLeading() {
        gap = null;
        long end = log.end().offset();
        if (deletions.forgottenBelow() > end) {
            deletions.forgottenBelow(end);
        }
    }
}
