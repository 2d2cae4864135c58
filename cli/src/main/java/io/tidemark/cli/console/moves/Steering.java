package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;

/** The changes of an active reassignment, from the forms of its page. Pure. */
final class Steering {
    private Steering() {}

    static Change pause(Request request) {
        Invocation pause = command("pause", request);
        return change(request, "Pause", request.flag("hard") ? pause.flag("--hard") : pause);
    }

    static Change resume(Request request) {
        return change(request, "Resume", command("resume", request));
    }

    static Change throttle(Request request) {
        Invocation throttle =
                command("throttle", request).argument(request.text("throttle").strip());
        return change(request, "Change the throttle of", request.flag("force") ? throttle.flag("--force") : throttle);
    }

    static Change cancel(Request request) {
        String partition = request.text("partition");
        return partition.isEmpty()
                ? change(request, "Cancel", command("cancel", request))
                : change(
                        request,
                        "Cancel the move of " + partition + " in",
                        Invocation.of("reassign", "cancel").argument(partition));
    }

    private static Invocation command(String name, Request request) {
        return Invocation.of("reassign", name).argument(request.required("id"));
    }

    private static Change change(Request request, String action, Invocation command) {
        String id = request.required("id");
        Link page = MoveLinks.of(MoveLinks.REASSIGNMENT, id);
        Link back = page.with("throttle", request.text("throttle")).with("force", request.text("force"));
        return new Change(Section.MOVES, action + " reassignment " + id, command, back, page);
    }
}
