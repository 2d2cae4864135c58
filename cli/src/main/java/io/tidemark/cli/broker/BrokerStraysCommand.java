package io.tidemark.cli.broker;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.ReplicaLookup;
import io.tidemark.cli.support.Units;
import io.tidemark.cli.topic.TopicAdopt;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.StrayRemoval;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark broker strays}. */
@Command(
        name = "strays",
        description = "List and remove stray (unassigned) replicas.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker strays list", "  tidemark broker strays remove 3 --topic-id $ID"},
        subcommands = {BrokerStraysCommand.ListAll.class, BrokerStraysCommand.Remove.class})
final class BrokerStraysCommand {
    private static final Listing<Row> LISTING = Listing.<Row>of(
                    Row::json, row -> PartitionName.of(row.stray().partition()))
            .number("BROKER", Row::broker)
            .text("TOPIC", row -> row.stray().partition().topic())
            .text(
                    "TOPIC ID",
                    row -> row.stray().topicId().map(TopicId::toString).orElse("-"))
            .number("PARTITION", row -> row.stray().partition().partition())
            .text("KIND", row -> Output.word(row.stray().kind()))
            .amount("SIZE", row -> Units.bytes(row.stray().sizeBytes()))
            .number("END OFFSET", row -> row.stray().endOffset());

    private record Row(int broker, StrayReplica stray) {
        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("broker", broker);
            json.addProperty("topic", stray.partition().topic());
            json.addProperty("topicId", stray.topicId().map(TopicId::toString).orElse(null));
            json.addProperty("partition", stray.partition().partition());
            json.addProperty("kind", Output.word(stray.kind()));
            json.addProperty("sizeBytes", stray.sizeBytes());
            json.addProperty("endOffset", stray.endOffset());
            json.addProperty("path", stray.path());
            return json;
        }
    }

    /** Lists stray replicas. */
    @Command(
            name = "list",
            description = {
                "List the stray replicas of brokers.",
                "Exit code 1 if a broker does not respond; the others are still shown."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark broker strays list", "  tidemark broker strays list 3 -o json"})
    static final class ListAll implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Parameters(paramLabel = "BROKER", arity = "0..*", description = "broker ids; default: all live brokers")
        private List<Integer> ids = new ArrayList<>();

        @Override
        public Integer call() {
            return cluster.talk(this::show);
        }

        private int show(Admin admin) {
            Output out = output.output();
            Metadata metadata = cluster.answer("cannot list stray replicas", admin.describeCluster());
            Set<Integer> wanted = ids.isEmpty() ? metadata.brokers().keySet() : new TreeSet<>(ids);
            Collection<BrokerStrays> lists =
                    ReplicaLookup.ask(admin::listStrays, metadata, wanted, out).values();
            out.list(
                    LISTING,
                    lists.stream()
                            .flatMap(list -> list.strays().stream().map(stray -> new Row(list.brokerId(), stray)))
                            .toList());
            return lists.size() == wanted.size() ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** Deletes stray replicas. */
    @Command(
            name = "remove",
            description = {
                "Delete a broker's stray replicas of one topic.",
                "Assigned replicas are never deleted.",
                "Prompts on a terminal; otherwise requires --yes."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark broker strays remove 3 --topic-id $ID --dry-run",
                "  tidemark broker strays remove 3 --topic-id $ID -p 0 --yes"
            })
    static final class Remove implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Mixin
        private DryRun dryRun = new DryRun();

        @Parameters(paramLabel = "BROKER", description = "broker id")
        private int brokerId;

        @Option(
                names = "--topic-id",
                paramLabel = "ID",
                required = true,
                description = "topic id, as shown by broker strays list")
        private String topicId = "";

        @Option(
                names = {"-p", "--partition"},
                paramLabel = "P",
                description = "partition number; default: all")
        private List<Integer> partitions = new ArrayList<>();

        @Override
        public Integer call() {
            TopicId id = TopicAdopt.topicId(topicId);
            return cluster.talk(admin -> remove(admin, id));
        }

        private int remove(Admin admin, TopicId id) {
            String what = "cannot remove stray replicas of broker " + brokerId;
            Metadata.Broker broker =
                    cluster.answer(what, admin.describeCluster()).brokers().get(brokerId);
            if (broker == null) {
                throw new CommandFailure(ExitCode.FAILED, what + ": it is not live", "tidemark broker list --all");
            }
            List<StrayReplica> chosen = cluster.answer(what, admin.listStrays(broker.client()))
                    .only(stray -> stray.topicId().equals(Optional.of(id))
                            && (partitions.isEmpty()
                                    || partitions.contains(stray.partition().partition())))
                    .strays();
            if (chosen.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.FAILED, what + ": no stray replicas match", "tidemark broker strays list " + brokerId);
            }
            // The last name in order is the least shortened. The partitions are fixed here, so that only what was
            // confirmed goes.
            String topic = chosen.getLast().partition().topic();
            SortedSet<Integer> numbers = new TreeSet<>();
            chosen.forEach(stray -> numbers.add(stray.partition().partition()));
            confirmation.require(
                    "The stray replicas of partitions " + numbers + " of " + topic + " on broker " + brokerId + " ("
                            + size(chosen) + ") will be deleted; they may be the only copies.",
                    "stray replicas of broker " + brokerId + " were not removed");
            print(cluster.answer(
                    what,
                    admin.removeStrays(
                            broker.client(), new StrayRemoval(brokerId, topic, id, numbers), dryRun.effect())));
            return ExitCode.OK;
        }

        private void print(List<StrayReplica> removed) {
            List<Row> rows =
                    removed.stream().map(stray -> new Row(brokerId, stray)).toList();
            JsonArray strays = new JsonArray();
            rows.forEach(row -> strays.add(row.json()));
            JsonObject json = new JsonObject();
            json.addProperty("broker", brokerId);
            json.addProperty("changed", !dryRun.isAsked());
            json.add("removed", strays);
            String head =
                    (dryRun.isAsked() ? "would remove " : "removed ") + size(removed) + " from broker " + brokerId;
            output.output().tree(json, List.of(head), LISTING, rows);
        }

        private static String size(List<StrayReplica> strays) {
            return Units.bytes(
                    strays.stream().mapToLong(StrayReplica::sizeBytes).sum());
        }
    }
}
