package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.web.Link;

/** The addresses of this section. */
final class MoveLinks {
    static final String PLAN = "plan";
    static final String PLAN_FILE = "plan-file";
    static final String APPLY = "plan-apply";
    static final String REASSIGNMENT = "reassignment";
    static final String PAUSE = "reassignment-pause";
    static final String RESUME = "reassignment-resume";
    static final String THROTTLE = "reassignment-throttle";
    static final String CANCEL = "reassignment-cancel";

    private MoveLinks() {}

    /** @param path one that serves a plan or a reassignment by its id */
    static Link of(String path, Object id) {
        return Link.to(path).with("id", id);
    }

    /** @param rollback the id of the reassignment to reverse; empty for the plan of a goal */
    static Link makePlan(String rollback) {
        return Link.to(PLAN).with("rollback", rollback);
    }
}
