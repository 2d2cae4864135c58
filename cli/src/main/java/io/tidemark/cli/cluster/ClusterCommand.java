package io.tidemark.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.broker.ControllerCommand;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PropertyTable;
import io.tidemark.client.net.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark cluster}. */
@Command(
        name = "cluster",
        description = "Show cluster health, and upgrade the storage format.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark cluster info", "  tidemark cluster health", "  tidemark cluster health --wait-healthy"},
        subcommands = {
            ClusterCommand.Info.class,
            HealthCommand.class,
            ControllerCommand.class,
            UpgradeFormatCommand.class
        })
public final class ClusterCommand {
    /** Shows the cluster at a glance. */
    @Command(
            name = "info",
            description = "Show the controller, storage format, size and unhealthy partition counts.",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark cluster info", "  tidemark cluster info -o json -b 10.0.0.1:9092"})
    static final class Info implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            Metadata metadata = cluster.ask("cannot describe the cluster", admin -> admin.describeCluster());
            long partitions = count(metadata, partition -> true);
            long offline = count(metadata, Metadata.Partition::isOffline);
            long behind = count(metadata, Metadata.Partition::isUnderReplicated);
            JsonObject json = new JsonObject();
            json.addProperty("clusterId", metadata.clusterId());
            json.addProperty("controller", metadata.controllerId());
            json.addProperty("controllerEpoch", metadata.controllerEpoch());
            json.addProperty("answeredBy", metadata.answeredBy());
            json.addProperty("brokers", metadata.brokers().size());
            json.addProperty("topics", metadata.topics().size());
            json.addProperty("partitions", partitions);
            json.addProperty("offlinePartitions", offline);
            json.addProperty("underReplicatedPartitions", behind);
            json.addProperty("storageFormat", metadata.format());
            PropertyTable facts = new PropertyTable(metadata.clusterId())
                    .with("cluster id", metadata.clusterId())
                    .with("storage format", metadata.format())
                    .with("controller", controller(metadata))
                    .with("responding broker", "broker " + metadata.answeredBy())
                    .with("brokers", metadata.brokers().size())
                    .with("topics", metadata.topics().size())
                    .with("partitions", partitions)
                    .with("offline partitions", offline)
                    .with("under-replicated partitions", behind);
            JsonObject listeners = new JsonObject();
            for (Map.Entry<String, List<String>> listener :
                    kafkaListeners(metadata).entrySet()) {
                JsonArray addresses = new JsonArray();
                listener.getValue().forEach(addresses::add);
                listeners.add(listener.getKey(), addresses);
                facts = facts.with("Kafka listener " + listener.getKey(), String.join(",", listener.getValue()));
            }
            json.add("kafkaListeners", listeners);
            output.output().facts(json, facts);
            return ExitCode.OK;
        }

        /** By name, the addresses of the live brokers that have the listener. */
        private static Map<String, List<String>> kafkaListeners(Metadata metadata) {
            Map<String, List<String>> listeners = new TreeMap<>();
            for (Metadata.Broker broker : metadata.brokers().values()) {
                broker.kafkaListeners()
                        .forEach((name, address) -> listeners
                                .computeIfAbsent(name, first -> new ArrayList<>())
                                .add(address.toString()));
            }
            return listeners;
        }

        private static String controller(Metadata metadata) {
            return metadata.controllerId() < 0
                    ? "none"
                    : "broker " + metadata.controllerId() + " (epoch " + metadata.controllerEpoch() + ")";
        }

        private static long count(Metadata metadata, Predicate<Metadata.Partition> test) {
            return metadata.topics().values().stream()
                    .flatMap(topic -> topic.partitions().values().stream())
                    .filter(test)
                    .count();
        }
    }
}
