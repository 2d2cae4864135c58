package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.reassign.Arguments;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** How fast a plan is to be applied, as it was typed. The command checks it. */
record ApplyForm(Request request) {
    /** Named as their options. */
    private static final List<String> PACE = List.of("batch", "moves-per-broker", "window");

    Invocation command(Path file) {
        Invocation command = Invocation.of("reassign", "apply")
                .option("--file", file)
                .option("--throttle", throttle().text());
        for (String name : PACE) {
            command = command.optionIfGiven("--" + name, request.text(name));
        }
        return isForced() ? command.flag("--force") : command;
    }

    /** The plan's page, with this form as it is. */
    Link page() {
        return new Link(MoveLinks.PLAN, request.parameters());
    }

    FieldValue throttle() {
        String typed = request.text("throttle").strip();
        return new FieldValue(typed.isEmpty() ? Arguments.DEFAULT_THROTTLE : typed);
    }

    Map<String, FieldValue> fields() {
        return request.form(PACE.toArray(String[]::new));
    }

    boolean isForced() {
        return request.flag("force");
    }

    /** What is in effect must not be folded away. */
    boolean showsPace() {
        return isForced() || PACE.stream().anyMatch(request::flag);
    }
}
