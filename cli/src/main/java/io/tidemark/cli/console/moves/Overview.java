package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.reassign.StatusReport;
import io.tidemark.cli.support.Units;
import io.tidemark.model.ReassignmentStatus;
import java.util.List;

/**
 * The model of the section's first page. Pure.
 *
 * @param isIdle whether it is known that no reassignment is active
 * @param ended few, because the controller forgets older ones
 */
record Overview(
        boolean isIdle, List<Summary> active, Pager pager, List<Summary> ended, PlanForm form, List<PlanRow> plans) {
    static final int ACTIVE_PER_PAGE = 10;

    record PlanRow(long id, Link link, PlanForm form, Status status, String moves, String bytes, String madeAt) {
        static PlanRow of(Plans.Entry entry, List<ReassignmentStatus> reassignments) {
            Outcome outcome = entry.outcome();
            return new PlanRow(
                    entry.id(),
                    MoveLinks.of(MoveLinks.PLAN, entry.id()),
                    entry.form(),
                    States.of(outcome, reassignments),
                    outcome instanceof Outcome.Made made
                            ? Units.count(made.plan().moves().size())
                            : Figures.UNKNOWN,
                    outcome instanceof Outcome.Made made
                            ? Units.bytes(made.plan().copyBytes())
                            : Figures.UNKNOWN,
                    Figures.time(entry.atMs()));
        }
    }

    /** @param isKnown whether the reassignments could be read */
    static Overview of(Request request, boolean isKnown, List<StatusReport> reports, List<Plans.Entry> plans) {
        List<Summary> all = reports.stream().map(Summary::new).toList();
        List<Summary> active = all.stream().filter(each -> !each.hasEnded()).toList();
        List<ReassignmentStatus> statuses =
                reports.stream().map(StatusReport::status).toList();
        Pager pager = Pager.of(request, "page", ACTIVE_PER_PAGE, active.size());
        return new Overview(
                isKnown && active.isEmpty(),
                pager.slice(active),
                pager,
                all.stream().filter(Summary::hasEnded).toList(),
                new PlanForm(request),
                plans.stream().map(entry -> PlanRow.of(entry, statuses)).toList());
    }
}
