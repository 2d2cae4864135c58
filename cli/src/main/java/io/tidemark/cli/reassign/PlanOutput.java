package io.tidemark.cli.reassign;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.PlanCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows a new plan and writes its file; mixed into the commands that make one. */
public final class PlanOutput {
    /** The names that {@code --format} takes. */
    enum Format {
        tidemark,
        kafka
    }

    @Mixin
    private ThrottleOption throttle = new ThrottleOption();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "file to write the plan to, as YAML if it ends in .yaml or .yml and the format is tidemark;"
                    + " default: only print the plan")
    private @Nullable Path file;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            defaultValue = "tidemark",
            description = "plan file format: ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}")
    private Format format = Format.tidemark;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** Answers the exit code: no, if a partition cannot reach the goal. */
    public int offer(Plan plan, ClusterLayout layout, Output output) {
        new PlanReport(new PlanCheck(plan, List.of(), 0, 0), layout, throttle.bytesPerSecond()).print(output);
        if (file != null) {
            try {
                Files.writeString(
                        file,
                        format == Format.kafka
                                ? PlanFile.text(PlanFile.kafkaJson(plan))
                                : PlanFile.textFor(file, stamped(plan)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        if (!plan.moves().isEmpty()) {
            output.progress("nothing has moved yet; "
                    + (file == null ? "-f FILE saves the plan" : "next: tidemark reassign apply -f " + file));
        }
        return plan.unsatisfiable().isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private JsonObject stamped(Plan plan) {
        JsonObject json = new JsonObject();
        json.addProperty("createdAt", PlanFormat.time(Session.CLOCK.wallMs()));
        json.addProperty(
                "command",
                String.join(" ", command.root().commandLine().getParseResult().originalArgs()));
        PlanFile.json(plan).asMap().forEach(json::add);
        return json;
    }
}
