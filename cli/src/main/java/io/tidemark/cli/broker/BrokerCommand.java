package io.tidemark.cli.broker;

import com.google.gson.JsonObject;
import io.tidemark.cli.config.ConfigCommand;
import io.tidemark.cli.reassign.DecommissionCommand;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.Endpoint;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark broker}. */
@Command(
        name = "broker",
        description = "Show, drain, restart and remove brokers.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker list", "  tidemark broker list -o json -b 10.0.0.1:9092,10.0.0.2:9092"},
        subcommands = {
            BrokerCommand.ListAll.class,
            BrokerLogDirs.class,
            BrokerStraysCommand.class,
            DecommissionCommand.Start.class,
            DecommissionCommand.Status.class,
            DecommissionCommand.Undo.class,
            BrokerDescribe.class,
            ConfigCommand.OfBroker.class,
            BrokerCanStop.class,
            BrokerDrain.class,
            BrokerUndrain.class,
            BrokerRemove.class,
            RollingRestartCommand.class
        })
public final class BrokerCommand {
    /** A broker and what it does. */
    private record Row(Metadata.Broker broker, long leads, boolean controller) {}

    /** Lists live brokers. */
    @Command(
            name = "list",
            description = "List live brokers, their leader counts and the controller.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark broker list", "  tidemark broker list -o name | wc -l"})
    static final class ListAll implements Callable<Integer> {
        private static final Listing<Row> LISTING = Listing.<Row>of(
                        ListAll::json, row -> Integer.toString(row.broker().id()))
                .number("ID", row -> row.broker().id())
                .text("ADDRESS", row -> row.broker().client().toString())
                .text("HTTP", row -> orDash(row.broker().http()))
                .text(
                        "RACK",
                        row -> row.broker().rack().isEmpty()
                                ? "-"
                                : row.broker().rack())
                .text("STATE", row -> row.broker().drained() ? "drained" : "live")
                .number("LEADS", Row::leads)
                .text("ROLE", row -> row.controller() ? "controller" : "-");

        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Option(
                names = "--all",
                description =
                        "include brokers that are down or removed (queries the controller); default: live brokers only")
        private boolean all;

        @Override
        public Integer call() {
            if (all) {
                output.output()
                        .list(
                                BrokerReport.LISTING,
                                cluster.ask("cannot list brokers", admin -> admin.describeBrokers()));
                return ExitCode.OK;
            }
            Metadata metadata = cluster.ask("cannot list brokers", admin -> admin.describeCluster());
            List<Row> rows = metadata.brokers().values().stream()
                    .map(broker -> new Row(broker, led(metadata, broker.id()), broker.id() == metadata.controllerId()))
                    .toList();
            output.output().list(LISTING, rows);
            return ExitCode.OK;
        }

        private static long led(Metadata metadata, int broker) {
            return metadata.topics().values().stream()
                    .flatMap(topic -> topic.partitions().values().stream())
                    .filter(partition -> partition.leader() == broker)
                    .count();
        }

        private static String orDash(@Nullable Endpoint address) {
            return address == null ? "-" : address.toString();
        }

        private static JsonObject json(Row row) {
            Endpoint http = row.broker().http();
            JsonObject json = new JsonObject();
            json.addProperty("id", row.broker().id());
            json.addProperty("address", row.broker().client().toString());
            json.addProperty("httpAddress", http == null ? null : http.toString());
            json.addProperty("rack", row.broker().rack());
            json.addProperty("controller", row.controller());
            json.addProperty("leaders", row.leads());
            json.addProperty("drained", row.broker().drained());
            return json;
        }
    }
}
