package io.tidemark.sim.txn;

import io.tidemark.sim.plan.TxnClientPlan;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** One process with a transactional id, as the checks see it. */
final class Session {
    final TxnClientPlan.Writer plan;

    /** The sessions of the id that were initialized before this one began. Its own initialization fences them. */
    final List<Session> predecessors;

    boolean isInitialized;
    boolean isFenced;

    /** Whether the coordinator has lost records of the id since this began, and so may decide its transactions twice. */
    boolean lostState;

    /** The topics that have lost batches of its producer id since it began. */
    final SortedSet<TxnTopic> lostBatches = new TreeSet<>();

    Session(TxnClientPlan.Writer plan, List<Session> predecessors) {
        this.plan = plan;
        this.predecessors = predecessors;
    }

    String id() {
        return plan.transactionalId();
    }
}
