package io.tidemark.cli.console.autopilot;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.sample.Lookup;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.model.AutopilotStatus;
import java.time.Duration;

/** The page of the autopilot's duties, holds and decisions, and the form that changes its mode. */
public final class AutopilotPage {
    private static final Section SECTION = Section.AUTOPILOT;
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Context context;
    private final Lookup<Section, AutopilotStatus> status;

    private AutopilotPage(Context context) {
        this.context = context;
        this.status = context.sampling()
                .onDemand(
                        PERIOD,
                        "the autopilot's status",
                        _ -> context.admin().describeAutopilot(false).join());
    }

    public static void addTo(Context context) {
        context.routes().get(SECTION.path(), new AutopilotPage(context)::show);
        context.changes().offer("autopilot-mode", AutopilotPage::changeMode);
    }

    private static Change changeMode(Request request) {
        String mode = request.required("mode");
        return new Change(
                SECTION, "Set the autopilot's mode to " + mode, setMode(mode), SECTION.link(), SECTION.link());
    }

    private static Invocation setMode(String mode) {
        return Invocation.of("config", "set").argument("cluster").argument("autopilot.mode=" + mode);
    }

    private Page show(Request request) {
        Sample<AutopilotStatus> sample = status.get(SECTION);
        String command =
                context.changes().areAllowed() ? "" : context.commands().line(setMode("MODE"));
        return sample.find()
                .map(found -> Page.of(
                        SECTION, SECTION.label(), "autopilot", AutopilotView.of(request, found, command), sample))
                .orElseGet(() -> Page.withoutData(SECTION, SECTION.label(), sample));
    }
}
