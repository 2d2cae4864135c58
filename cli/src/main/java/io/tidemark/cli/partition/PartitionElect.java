package io.tidemark.cli.partition;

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
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.ElectionResult.Outcome;
import io.tidemark.model.ElectionType;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark partition elect}. */
@Command(
        name = "elect",
        description = {
            "Run a preferred or unclean leader election.",
            "Exit code 2 if it fails for any partition.",
            "A preferred election picks the first replica, if it is in sync.",
            "For an offline partition, an unclean election picks the live replica with the longest log, without "
                    + "waiting for replicas that are down. Acknowledged records may be lost, so type the topic "
                    + "name to confirm, or use --confirm-name."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark partition elect preferred",
            "  tidemark partition elect preferred orders --dry-run",
            "  tidemark partition elect unclean orders/0 --confirm-name orders"
        })
final class PartitionElect implements Callable<Integer> {
    private static final String WHAT = "cannot elect leaders";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "preferred|unclean", description = "election type")
    private ElectionType type = ElectionType.PREFERRED;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TOPIC[/PARTITION]",
            description = "topic or partition; a preferred election defaults to all")
    private String where = "";

    @Override
    public Integer call() {
        if (type == ElectionType.UNCLEAN && where.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "an unclean election needs a topic or a partition",
                    "tidemark partition list --offline shows partitions without a leader");
        }
        List<ElectionResult> results = cluster.talk(this::elect);
        Output out = output.output();
        out.list(
                Listing.<ElectionResult>of(this::json, each -> PartitionName.of(each.partition()))
                        .text("PARTITION", each -> PartitionName.of(each.partition()))
                        .text(dryRun.isAsked() ? "WOULD BE" : "OUTCOME", PartitionElect::word)
                        .amount("LEADER", each -> each.leader() < 0 ? "none" : Integer.toString(each.leader()))
                        .text("DETAIL", ElectionResult::detail),
                results.stream()
                        .filter(each -> each.outcome() != Outcome.NOT_NEEDED)
                        .toList());
        out.remark(
                having(results, Outcome.NOT_NEEDED).size() + " of " + results.size() + " partitions need no election");
        if (!dryRun.isAsked() && !having(results, Outcome.BEGUN).isEmpty()) {
            out.note("some partitions have no leader yet; if a broker has just failed, retry");
            return ExitCode.TIMED_OUT;
        }
        return having(results, Outcome.IMPOSSIBLE).isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private List<ElectionResult> elect(Admin admin) {
        List<TopicPartition> partitions = partitions(admin);
        if (type == ElectionType.PREFERRED) {
            return ask(admin, partitions, dryRun.effect());
        }
        List<ElectionResult> plan = ask(admin, partitions, Wire.Effect.SAID);
        // The consent is for these alone, whatever else loses its leader while a person thinks.
        List<TopicPartition> offline = having(plan, Outcome.BEGUN);
        if (offline.isEmpty()) {
            return plan;
        }
        confirmation.requireName(
                offline.getFirst().topic(),
                "Acknowledged records of "
                        + offline.stream().map(PartitionName::of).toList()
                        + " that exist only on unavailable brokers will be lost.",
                "no leader was elected");
        if (dryRun.isAsked()) {
            return plan;
        }
        SortedMap<TopicPartition, ElectionResult> results = new TreeMap<>();
        plan.forEach(each -> results.put(each.partition(), each));
        ask(admin, offline, Wire.Effect.APPLIED).forEach(each -> results.put(each.partition(), each));
        boolean _ = Pause.until(() -> learnLeaders(admin, results), cluster.timeout());
        return List.copyOf(results.values());
    }

    /** Answers whether every election that has begun is over. */
    private boolean learnLeaders(Admin admin, SortedMap<TopicPartition, ElectionResult> results) {
        for (ElectionResult now : ask(admin, having(results.values(), Outcome.BEGUN), Wire.Effect.SAID)) {
            if (now.leader() >= 0) {
                results.put(now.partition(), new ElectionResult(now.partition(), Outcome.ELECTED, now.leader(), ""));
            }
        }
        return having(results.values(), Outcome.BEGUN).isEmpty();
    }

    private List<TopicPartition> partitions(Admin admin) {
        if (where.contains("/")) {
            return List.of(PartitionName.parse(where));
        }
        Collection<Metadata.Topic> topics = where.isEmpty()
                ? cluster.answer(WHAT, admin.describeCluster()).topics().values()
                : List.of(new TopicLookup(cluster, WHAT).find(admin, where));
        return topics.stream()
                .flatMap(topic ->
                        topic.partitions().keySet().stream().map(number -> new TopicPartition(topic.name(), number)))
                .toList();
    }

    private List<ElectionResult> ask(Admin admin, List<TopicPartition> partitions, Wire.Effect effect) {
        return cluster.answer(WHAT, admin.electLeaders(type, partitions, effect));
    }

    private static List<TopicPartition> having(Collection<ElectionResult> results, Outcome outcome) {
        return results.stream()
                .filter(each -> each.outcome() == outcome)
                .map(ElectionResult::partition)
                .toList();
    }

    private static String word(ElectionResult result) {
        return result.outcome().name().toLowerCase(Locale.ROOT);
    }

    private JsonObject json(ElectionResult result) {
        JsonObject json = new JsonObject();
        json.addProperty("topic", result.partition().topic());
        json.addProperty("partition", result.partition().partition());
        json.addProperty("outcome", word(result));
        json.addProperty("leader", result.leader());
        json.addProperty("detail", result.detail());
        json.addProperty("changed", !dryRun.isAsked() && result.outcome() == Outcome.ELECTED);
        return json;
    }
}
