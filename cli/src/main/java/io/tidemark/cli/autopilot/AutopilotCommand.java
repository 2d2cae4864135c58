package io.tidemark.cli.autopilot;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.WatchOptions;
import io.tidemark.model.AutopilotStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark autopilot}. */
@Command(
        name = "autopilot",
        description = {
            "Show what the cluster repairs and balances by itself.",
            "The cluster's setting autopilot.mode decides what is carried out: off, advise, repair or on."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark autopilot status",
            "  tidemark autopilot history",
            "  tidemark config set cluster autopilot.mode=on"
        },
        subcommands = {AutopilotCommand.Status.class, AutopilotPlan.class, AutopilotCommand.History.class})
public final class AutopilotCommand {
    private AutopilotCommand() {}

    /** {@code tidemark autopilot status}. */
    @Command(
            name = "status",
            description = {
                "Show each duty, what holds it, and silent or slow brokers.",
                "A duty is fine, advised (the mode does not run its moves), running, held or stuck.",
                "Exit code 2 if a duty is stuck."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark autopilot status --watch", "  tidemark autopilot status -o json"})
    static final class Status implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private ReportOption output = new ReportOption();

        @Mixin
        private WatchOptions watch = new WatchOptions();

        private int exitCode;

        @Override
        public Integer call() {
            Output out = output.output();
            return cluster.talk(admin -> {
                watch.run(out, () -> {
                    AutopilotStatus status =
                            cluster.answer("cannot read the autopilot's status", admin.describeAutopilot(false));
                    AutopilotReport.print(status, out);
                    exitCode = AutopilotReport.exitCode(status);
                });
                return exitCode;
            });
        }
    }

    /** {@code tidemark autopilot history}. */
    @Command(
            name = "history",
            description = {
                "List the autopilot's decisions with their reasons, the newest first.",
                "Its last 50 reassignments are stored. Silent and slow brokers are listed only as far as the"
                        + " controller's broker remembers them; the audit log keeps those too."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark autopilot history", "  tidemark autopilot history -o jsonl"})
    static final class History implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            AutopilotStatus status =
                    cluster.ask("cannot read the autopilot's history", admin -> admin.describeAutopilot(false));
            output.output().list(AutopilotReport.HISTORY, status.history());
            return ExitCode.OK;
        }
    }
}
