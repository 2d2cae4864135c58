package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.reassign.Arguments;
import io.tidemark.cli.reassign.PlanFormat;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.PlanEffect;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The model of a plan's page. Pure.
 *
 * @param failure why there is no plan; empty if there is or will be one
 * @param line the command that makes the plan
 */
record PlanView(
        PlanForm form,
        Status status,
        String madeAt,
        String line,
        List<String> failure,
        @Nullable Details details) {
    static final int BROKERS_PER_PAGE = 20;
    static final int PROBLEMS_PER_PAGE = 10;

    private static final Columns<Plan.Move> COLUMNS = Columns.<Plan.Move>none()
            .text("Partition", each -> each.move().partition())
            .unsorted("From")
            .unsorted("To")
            .number("To copy", each -> (double) each.copyBytes())
            .text("Reason", Plan.Move::reason);

    record Row(Route route, String copies, String reason) {}

    record Problem(String partition, String reason) {}

    /** @param isInvalid whether {@code basis} says what is wrong with the throttle */
    record Estimate(String time, String basis, boolean isInvalid) {}

    record Applied(String id, Link link, Status status) {}

    record Paged<T>(List<T> items, Pager pager) {}

    /**
     * What a plan that was made shows.
     *
     * @param appliedAs the reassignment that was last started from it
     */
    record Details(
            long id,
            Outcome.Made made,
            Request request,
            @Nullable ReassignmentStatus appliedAs,
            boolean allowsChanges) {
        boolean hasMoves() {
            return !made.plan().moves().isEmpty();
        }

        boolean meetsGoal() {
            return !hasMoves()
                    && made.plan().unsatisfiable().isEmpty()
                    && made.warnings().isEmpty();
        }

        /** After a cancel, the same file moves what is left. */
        boolean isOpen() {
            return appliedAs == null || appliedAs.state() == ReassignmentStatus.State.CANCELLED;
        }

        @Nullable
        Applied applied() {
            return appliedAs == null
                    ? null
                    : new Applied(
                            appliedAs.id(),
                            MoveLinks.of(MoveLinks.REASSIGNMENT, appliedAs.id()),
                            States.of(appliedAs.state()));
        }

        List<String> warnings() {
            List<String> warnings = new ArrayList<>(made.warnings());
            if (made.plan().deferred() > 0) {
                warnings.add("the limits leave out " + Figures.count(made.plan().deferred(), "more move")
                        + "; plan again when these are done");
            }
            return warnings;
        }

        String moveCount() {
            return Units.count(made.plan().moves().size());
        }

        String copyBytes() {
            return Units.bytes(made.plan().copyBytes());
        }

        String problemCount() {
            return Figures.count(made.plan().unsatisfiable().size(), "partition");
        }

        Estimate estimate() {
            long throttle;
            try {
                throttle = Arguments.throttle(applyForm().throttle().text());
            } catch (CommandFailure e) {
                return new Estimate(Figures.UNKNOWN, String.valueOf(e.getMessage()), true);
            }
            if (made.plan().copyBytes() == 0) {
                return new Estimate(Figures.UNKNOWN, "no data is copied", false);
            } else if (throttle == ReassignmentSpec.UNTHROTTLED) {
                return new Estimate(Figures.UNKNOWN, "not known without a throttle", false);
            }
            return new Estimate(
                    Units.seconds(made.effect().secondsAt(throttle)), "at " + PlanFormat.throttle(throttle), false);
        }

        Paged<BrokerEffect> brokers() {
            List<PlanEffect.Broker> all = made.effect().brokers();
            Pager pager = Pager.of(request, "brokers", BROKERS_PER_PAGE, all.size());
            return new Paged<>(
                    pager.slice(all).stream()
                            .map(broker -> BrokerEffect.of(broker, made.effect(), made.live()))
                            .toList(),
                    pager);
        }

        @Nullable
        Paged<Problem> problems() {
            List<Plan.Problem> all = made.plan().unsatisfiable();
            Pager pager = Pager.of(request, "problems", PROBLEMS_PER_PAGE, all.size());
            List<Problem> shown = pager.slice(all).stream()
                    .map(each -> new Problem(PartitionName.of(each.partition()), each.reason()))
                    .toList();
            return all.isEmpty() ? null : new Paged<>(shown, pager);
        }

        Columns.Table<Row> table() {
            return COLUMNS.table(
                    request,
                    made.plan().moves(),
                    each -> new Row(Route.of(each.move()), Units.bytes(each.copyBytes()), each.reason()));
        }

        ApplyForm applyForm() {
            return new ApplyForm(request);
        }

        Link download() {
            return MoveLinks.of(MoveLinks.PLAN_FILE, id);
        }
    }

    /** @param reassignments the newest first */
    static PlanView of(
            Plans.Entry entry,
            Request request,
            String line,
            List<ReassignmentStatus> reassignments,
            boolean allowsChanges) {
        Outcome outcome = entry.outcome();
        Details details = outcome instanceof Outcome.Made made
                ? new Details(
                        entry.id(), made, request, made.appliedAs(reassignments).orElse(null), allowsChanges)
                : null;
        return new PlanView(
                entry.form(),
                States.of(outcome, reassignments),
                Figures.time(entry.atMs()),
                line,
                outcome instanceof Outcome.Failed failed ? failed.lines() : List.of(),
                details);
    }

    boolean isPending() {
        return details == null && failure.isEmpty();
    }

    /** Without moves to judge, the next step is another goal. */
    boolean showsForm() {
        return details == null || !details.hasMoves();
    }
}
