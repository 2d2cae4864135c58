package io.tidemark.sim.check;

import io.tidemark.model.PartitionState;
import java.util.Collections;

/** A batch that was committed, and who answers for it. Only {@link Accountable} changes it. Sets of brokers are {@link BrokerBits}. */
final class CommittedBatch {
    final BatchMark batch;
    final int committedInEpoch;
    final int committedBy;

    /** Whether a mirror has copied it from its source. */
    final boolean isCopied;

    long members;
    long withoutCopy;
    boolean excused;

    /** An operator has truncated it from a mirror. */
    boolean isGivenUp;

    /** Who answered for it when an unaware leader excused it. */
    long heldMeanwhile;

    /** It is owed again, but readers have seen the partition without it. */
    boolean wasWithheld;

    CommittedBatch(BatchMark batch, PartitionState confirmed) {
        this.batch = batch;
        this.committedInEpoch = confirmed.leaderEpoch();
        this.committedBy = confirmed.leader();
        this.isCopied = confirmed.mirror().isMirror()
                || batch.epoch() < confirmed.mirror().firstOwnEpoch();
        this.members = BrokerBits.of(confirmed.isr());
    }

    /** Who answers for it and has a copy. */
    long holders() {
        return members & ~withoutCopy;
    }

    boolean mayBeLacking() {
        return excused || isGivenUp;
    }

    boolean mayBeUnseen() {
        return mayBeLacking() || wasWithheld;
    }

    /** A batch that was compacted before it was copied may have no record that contradicts what is written in its place. */
    boolean isLostFor(BatchMark other) {
        if (batch.epoch() == other.epoch()) {
            // A source's topic that was created again repeats its epochs.
            return excused
                    && isCopied
                    && !other.records().isEmpty()
                    && Collections.disjoint(batch.records(), other.records());
        }
        boolean isOtherBatch = batch.records().isEmpty() || !other.records().isEmpty();
        // A marker has no record either.
        return excused && ((isCopied && isOtherBatch) || other.transaction() != null);
    }
}
