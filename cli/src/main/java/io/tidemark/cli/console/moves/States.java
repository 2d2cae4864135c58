package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.view.Status;
import io.tidemark.model.ReassignmentStatus;
import java.util.List;

/** The states of plans, reassignments and moves in words. */
final class States {
    private States() {}

    static Status of(Outcome outcome, List<ReassignmentStatus> reassignments) {
        if (!(outcome instanceof Outcome.Made made)) {
            return outcome instanceof Outcome.Pending ? Status.busy("Planning") : Status.bad("Not planned");
        }
        boolean hasProblems = !made.plan().unsatisfiable().isEmpty();
        if (made.plan().moves().isEmpty()) {
            return hasProblems ? Status.bad("The goal cannot be reached") : Status.neutral("Nothing to move");
        } else if (made.appliedAs(reassignments).isPresent()) {
            return Status.good("Applied");
        }
        return hasProblems || made.plan().deferred() > 0
                ? Status.warning("Not applied; reaches part of the goal")
                : Status.neutral("Not applied");
    }

    static Status of(ReassignmentStatus.State state) {
        return switch (state) {
            case RUNNING -> Status.busy("Running");
            case PAUSED -> Status.warning("Paused");
            case HARD_PAUSED -> Status.warning("Paused, copying stopped");
            case WAITING -> Status.neutral("Waiting for its window");
            case BLOCKED -> Status.bad("Blocked");
            case CANCELLING -> Status.busy("Cancelling");
            case COMPLETED -> Status.good("Completed");
            case CANCELLED -> Status.neutral("Cancelled");
        };
    }

    static Status of(ReassignmentStatus.Step step) {
        return switch (step) {
            case QUEUED -> Status.neutral("Queued");
            case COPYING -> Status.busy("Copying");
            case CATCHING_UP -> Status.busy("Catching up");
            case IN_SYNC -> Status.busy("In sync");
            case SWITCHING_LEADER -> Status.busy("Switching leader");
            case DELETING_OLD -> Status.busy("Deleting the old copy");
            case DONE -> Status.good("Done");
            case BLOCKED -> Status.bad("Blocked");
            case CANCELLED -> Status.warning("Cancelled");
        };
    }
}
