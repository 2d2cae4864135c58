package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.change.CommandRunner;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.reassign.Layouts;
import io.tidemark.cli.reassign.PlanFile;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.ReassignmentStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the command that writes a plan's file, and reads the file as {@code tidemark reassign show} does. Changes no cluster. */
record Planning(Context context) {
    Outcome make(PlanForm form, Path file) {
        // With this format, standard error has only warnings and failures.
        CommandRunner.Result result =
                context.commands().run(form.command().option("--file", file).option("--output", "name"));
        List<String> notes = new ArrayList<>(result.err()
                .lines()
                .map(line -> line.replaceFirst("^tidemark reassign \\w+: ", "")
                        .replaceFirst("^warning: ", "")
                        .strip())
                .toList());
        if (!result.isOk() && result.exitCode() != ExitCode.CHECK_FAILED) {
            return new Outcome.Failed(notes);
        }
        List<ReassignmentStatus> reassignments = context.cluster()
                .answer("cannot list reassignments", context.admin().listReassignments());
        Metadata metadata = context.cluster()
                .answer("cannot describe the cluster", context.admin().describeCluster());
        ClusterLayout layout = Layouts.readForPlanning(context.admin(), metadata, reassignments);
        Plan plan = PlanFile.read(file, layout, notes::add);
        return Outcome.Made.of(file, plan, notes, layout, reassignments);
    }
}
