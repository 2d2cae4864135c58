package io.tidemark.cli.broker;

import com.google.gson.JsonObject;
import io.tidemark.cli.broker.RestartPlan.Step;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark broker rolling-restart}. */
@Command(
        name = "rolling-restart",
        description = {
            "Restart all brokers, one at a time, without downtime.",
            "Each broker is drained and restarted with the --exec command, and must be back in sync "
                    + "before the next. Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark broker rolling-restart --exec 'ssh {host} ./restart' --dry-run",
            "  tidemark broker rolling-restart --exec './restart {id}' --skip-done -y"
        })
public final class RollingRestartCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            required = true,
            description = "shell command that restarts one broker; {id} and {host} are substituted")
    private String template = "";

    @Option(names = "--skip-done", description = "resume an unfinished run; default: restart all brokers")
    private boolean skipDone;

    @Option(
            names = "--controller-last",
            description = "restart the controller last, so that it fails over only once; default: in id order")
    private boolean controllerLast;

    @Option(
            names = "--checks",
            paramLabel = "N",
            defaultValue = "3",
            description = "consecutive health checks to pass before undraining a broker, and again before the next "
                    + "broker; default ${DEFAULT-VALUE}")
    private int checks;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "1s",
            description = "delay before each check; default ${DEFAULT-VALUE}")
    private int intervalSeconds;

    @Option(
            names = "--step-timeout",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "10m",
            description = "timeout for the restart command and for each wait; default ${DEFAULT-VALUE}")
    private int stepSeconds;

    @Option(
            names = "--journal",
            paramLabel = "FILE",
            description =
                    "file that records progress for --skip-done; default: ~/.local/state/tidemark/restart-CLUSTER")
    private @Nullable Path journalFile;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkUsage();
        Metadata metadata = BrokerSession.talk(cluster, output, BrokerSession::metadata);
        RestartJournal journal = journal(metadata.clusterId());
        // The bootstrap brokers will be restarted too.
        List<Endpoint> everybody = new ArrayList<>(cluster.bootstrap());
        metadata.brokers().values().forEach(broker -> everybody.add(broker.client()));
        try (Admin admin =
                Tidemark.admin(new Admin.Settings(everybody, cluster.timeout()), cluster.tls(), cluster.tokens())) {
            BrokerSession session = new BrokerSession(cluster, admin, output.output());
            List<Step> plan =
                    RestartPlan.of(session.members(), journal, controllerLast ? metadata.controllerId() : -1, template);
            refuseIfUnsafe(session, journal, plan);
            if (!dryRun.isAsked()) {
                plan.forEach(step -> output.output().note("plan: broker " + step.brokerId() + ": " + step.command()));
            }
            confirmation.require("These brokers will be restarted in this order.", "no broker was restarted");
            if (!dryRun.isAsked()) {
                run(session, journal, plan);
            } else {
                // Each step's first change. Only a live broker is drained.
                plan.stream()
                        .map(Step::brokerId)
                        .forEach(id -> session.alter(
                                id,
                                metadata.brokers().containsKey(id) ? BrokerAction.DRAIN : BrokerAction.UNDRAIN,
                                dryRun.effect()));
            }
            output.output()
                    .list(
                            Listing.<Step>of(this::json, step -> Integer.toString(step.brokerId()))
                                    .number("BROKER", Step::brokerId)
                                    .text("STATE", step -> dryRun.isAsked() ? "planned" : "restarted")
                                    .text("COMMAND", Step::command),
                            plan);
        }
        return ExitCode.OK;
    }

    private void checkUsage() {
        if (checks < 1 || stepSeconds < 1 || intervalSeconds < 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--checks and --step-timeout must be at least 1, and --interval must not be negative");
        }
        if (!template.contains("{id}") && !template.contains("{host}")) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--exec must contain {id} or {host} to identify the broker to restart");
        }
    }

    private RestartJournal journal(String clusterId) throws IOException {
        Path usual = Path.of(
                System.getProperty("user.home"),
                ".local/state/tidemark",
                "restart-" + clusterId.replaceAll("[^\\w-]", "_"));
        RestartJournal journal = new RestartJournal(journalFile == null ? usual : journalFile, clusterId);
        if (skipDone) {
            journal.resume(output.output()::note);
        }
        return journal;
    }

    /** Finds out now what would stop the run half way. A broker that was begun stands in the others' way until it is done. */
    private static void refuseIfUnsafe(BrokerSession session, RestartJournal journal, List<Step> plan) {
        for (Step step : plan) {
            Optional<String> obstacle = RollingRestart.obstacle(session, step.brokerId());
            if (obstacle.isPresent()) {
                throw new CommandFailure(
                        ExitCode.REFUSED, obstacle.get(), "tidemark broker can-stop " + step.brokerId());
            }
            if (journal.has(step.brokerId(), RestartJournal.Mark.BEGUN)) {
                return;
            }
        }
    }

    private void run(BrokerSession session, RestartJournal journal, List<Step> plan)
            throws IOException, InterruptedException {
        RollingRestart.Pace pace =
                new RollingRestart.Pace(Duration.ofSeconds(stepSeconds), checks, Duration.ofSeconds(intervalSeconds));
        RollingRestart restart = new RollingRestart(session, journal, pace, output.output());
        output.output().progress("if interrupted, run the same command with --skip-done to resume");
        for (Step step : plan) {
            try {
                restart.restart(step);
            } catch (CommandFailure e) {
                throw new CommandFailure(
                        e.exitCode(),
                        "stopped at broker " + step.brokerId() + ": " + e.getMessage(),
                        "run the same command with --skip-done to resume; to abort: tidemark broker undrain "
                                + step.brokerId());
            }
        }
        journal.finish();
    }

    private JsonObject json(Step step) {
        JsonObject json = new JsonObject();
        json.addProperty("id", step.brokerId());
        json.addProperty("command", step.command());
        json.addProperty("restarted", !dryRun.isAsked());
        return json;
    }
}
