package io.tidemark.sim.txn;

import io.tidemark.sim.plan.TxnClientPlan;
import java.util.List;

/** One process with a transactional id, as the checks see it. */
final class Session {
    final TxnClientPlan.Writer plan;

    /** The sessions of the id that were initialized before this one began. Its own initialization fences them. */
    final List<Session> predecessors;

    boolean isInitialized;
    boolean isFenced;

    Session(TxnClientPlan.Writer plan, List<Session> predecessors) {
        this.plan = plan;
        this.predecessors = predecessors;
    }

    String id() {
        return plan.transactionalId();
    }
}
