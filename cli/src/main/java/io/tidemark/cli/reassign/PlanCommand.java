package io.tidemark.cli.reassign;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.Planner;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark reassign plan}. */
@Command(
        name = "plan",
        description = {
            "Plan the replica moves for a goal, without applying them.",
            "  add-broker ID,..     move a fair share of replicas to these brokers",
            "  decommission ID,..   move all replicas off these brokers",
            "  replace OLD=NEW ..   move one broker's replicas to another",
            "  rebalance            balance replicas, bytes and leaders",
            "  leaders              balance preferred leaders; copies no data",
            "  repair-racks         spread each partition across racks",
            "  set-rf TOPIC=N ..    change replication factors",
            "  move T/P=ID,.. ..    assign exactly these replicas to partitions",
            "Exit code 2 if some partitions cannot reach the goal; they are listed."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark reassign plan add-broker 4,5 -f plan.json",
            "  tidemark reassign plan rebalance --max-bytes 500GB -f plan.json",
            "  tidemark reassign plan move orders/0=1,2,3 -f plan.json"
        })
final class PlanCommand extends SessionCommand {
    private static final Duration LOAD_SAMPLE = Duration.ofSeconds(10);

    @Parameters(index = "0", paramLabel = "GOAL", description = "one of the goals above")
    private String goal = "";

    @Parameters(
            index = "1..*",
            paramLabel = "ARGUMENT",
            description = "brokers, topics or partitions, depending on the goal")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description = "include only topics whose full name matches; default: all")
    private Pattern topics = Pattern.compile(".*");

    @Option(
            names = "--topics-file",
            paramLabel = "FILE",
            description = "include only the topics in this file, Kafka's topics-to-move.json; default: all")
    private @Nullable Path topicsFile;

    @Option(
            names = "--exclude",
            paramLabel = "REGEX",
            description = "exclude topics whose full name matches; default: none")
    private Pattern excluded = Pattern.compile("");

    @Option(
            names = "--max-moves",
            paramLabel = "N",
            description =
                    "maximum number of partitions to move; default ${DEFAULT-VALUE}, the limit for one reassignment")
    private int maxMoves = ReassignmentSpec.MAX_MOVES;

    @Option(
            names = "--max-bytes",
            paramLabel = "SIZE",
            description = "maximum data to copy, such as 500GB; default: no limit")
    private @Nullable String maxBytes;

    @Option(
            names = "--objective",
            paramLabel = "WHAT",
            description = "what to balance: count (replica counts, moving the smallest), bytes (also sizes) or load "
                    + "(produce rate, sampled for 10 s); default bytes")
    private Planner.Objective objective = Planner.Objective.BYTES;

    @Mixin
    private RuleOptions rules = new RuleOptions();

    @Mixin
    private PlanOutput proposal = new PlanOutput();

    @Override
    int run(Session session) {
        Function<Planner, Plan> wanted = goal();
        long limitBytes = maxBytes == null ? Long.MAX_VALUE : Arguments.bytes(maxBytes);
        if (maxMoves < 1 || maxMoves > ReassignmentSpec.MAX_MOVES) {
            throw Arguments.expected("--max-moves from 1 to " + ReassignmentSpec.MAX_MOVES, String.valueOf(maxMoves));
        }
        Optional<Set<String>> listed =
                Optional.ofNullable(topicsFile).map(file -> PlanFile.topics(file, session.output()::note));
        if (objective == Planner.Objective.LOAD) {
            ClusterLayout earlier = session.layout();
            long startNs = Session.CLOCK.monotonicNs();
            session.output().progress("measuring the load for " + Units.seconds(LOAD_SAMPLE.toSeconds()));
            Pause.rest(LOAD_SAMPLE);
            wanted = wanted.compose(planner -> planner.withInflowSince(earlier, Session.secondsSince(startNs)));
        }
        ClusterLayout layout = session.layoutForPlanning();
        Predicate<String> selected =
                topics.asMatchPredicate().and(excluded.asMatchPredicate().negate());
        if (listed.isPresent()) {
            requireTopics(listed.get(), layout);
            selected = selected.and(listed.get()::contains);
        }
        if (layout.partitions().keySet().stream().map(TopicPartition::topic).noneMatch(selected)) {
            session.output().note("no topics match");
        }
        return proposal.offer(
                rules.plan(layout, selected, wanted).limitedTo(maxMoves, limitBytes), layout, session.output());
    }

    private void requireTopics(Set<String> listed, ClusterLayout layout) {
        for (String topic : listed) {
            if (!layout.partitions().containsKey(new TopicPartition(topic, 0))) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        topicsFile + " lists topic " + topic + ", which does not exist",
                        "tidemark topic list");
            }
        }
    }

    private Function<Planner, Plan> goal() {
        return switch (goal) {
            case "add-broker" -> with(brokers(), (planner, added) -> planner.addBrokers(added, objective));
            case "decommission" -> with(brokers(), Planner::decommission);
            case "replace" ->
                with(Arguments.pairs(words, "OLD=NEW", Arguments::number, Arguments::number), Planner::replace);
            case "rebalance" -> alone(planner -> planner.rebalance(objective));
            case "leaders" -> alone(Planner::leaders);
            case "repair-racks" -> alone(Planner::repairRacks);
            case "set-rf" ->
                with(
                        Arguments.pairs(words, "TOPIC=N", topic -> topic, Arguments::number),
                        Planner::setReplicationFactors);
            case "move" ->
                with(
                        Arguments.pairs(words, "TOPIC/PARTITION=ID,..", PartitionName::parse, Arguments::brokers),
                        Planner::move);
            default ->
                throw Arguments.expected(
                        "add-broker, decommission, replace, rebalance, leaders, repair-racks, set-rf or move", goal);
        };
    }

    private Set<Integer> brokers() {
        return new TreeSet<>(Arguments.brokers(String.join(",", words)));
    }

    private Function<Planner, Plan> alone(Function<Planner, Plan> wanted) {
        if (!words.isEmpty()) {
            throw Arguments.expected("no arguments after " + goal, words.getFirst());
        }
        return wanted;
    }

    /** The argument is read before the cluster is asked, so that a slip is told at once. */
    private static <T> Function<Planner, Plan> with(T argument, BiFunction<Planner, T, Plan> wanted) {
        return planner -> wanted.apply(planner, argument);
    }
}
