package io.tidemark.cli.broker;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.net.Metadata;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark cluster controller}. */
@Command(
        name = "controller",
        description = "Show the controller, or force a controller failover.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark cluster controller show", "  tidemark cluster controller resign"},
        subcommands = {ControllerCommand.Show.class, ControllerCommand.Resign.class})
public final class ControllerCommand {
    /** Names the controller. */
    @Command(
            name = "show",
            description = "Show the current controller and its epoch.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark cluster controller show", "  tidemark cluster controller show -o name"})
    static final class Show implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            Metadata metadata = BrokerSession.talk(cluster, output, BrokerSession::metadata);
            output.output().sentence(json(metadata), Integer.toString(metadata.controllerId()), sentence(metadata));
            return ExitCode.OK;
        }
    }

    /** Moves the office. */
    @Command(
            name = "resign",
            description = "Make the controller resign, and wait for a new one.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark cluster controller resign", "  tidemark cluster controller resign --dry-run"})
    static final class Resign implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private DryRun dryRun = new DryRun();

        @Override
        public Integer call() {
            Metadata metadata = BrokerSession.talk(cluster, output, this::resign);
            JsonObject json = json(metadata);
            json.addProperty("changed", !dryRun.isAsked());
            output.output()
                    .sentence(
                            json,
                            Integer.toString(metadata.controllerId()),
                            sentence(metadata) + (dryRun.isAsked() ? " and would resign" : " now"));
            return ExitCode.OK;
        }

        private Metadata resign(BrokerSession session) {
            Metadata before = session.metadata();
            if (before.brokers().size() < 2) {
                throw new CommandFailure(
                        ExitCode.REFUSED, "no other live broker can take over", "tidemark broker list --all");
            }
            if (dryRun.isAsked()) {
                session.resign(before, dryRun.effect());
                return before;
            }
            return session.replaceController(before, cluster.timeout());
        }
    }

    private static JsonObject json(Metadata metadata) {
        JsonObject json = new JsonObject();
        json.addProperty("controller", metadata.controllerId());
        json.addProperty("controllerEpoch", metadata.controllerEpoch());
        return json;
    }

    private static String sentence(Metadata metadata) {
        return "broker " + metadata.controllerId() + " is the controller (epoch " + metadata.controllerEpoch() + ")";
    }
}
