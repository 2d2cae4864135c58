package io.tidemark.cli.reassign;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.SpareReplicas;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.PlanCheck;
import io.tidemark.client.reassign.PlanEffect;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A checked plan as it is shown: moves, brokers and racks before and after, problems, cost. Its JSON is a plan file with more keys. */
final class PlanReport {
    private static final Listing<Plan.Move> MOVES = Listing.<Plan.Move>of(
                    PlanFile::json, each -> PartitionName.of(each.move().partition()))
            .text("PARTITION", each -> PartitionName.of(each.move().partition()))
            .text("FROM", each -> PlanFormat.ids(each.move().from()))
            .text("TO", each -> PlanFormat.ids(each.move().to()))
            .amount("COPIES", each -> Units.bytes(each.copyBytes()))
            .text("REASON", Plan.Move::reason);

    private static final Listing<PlanEffect.Broker> BROKERS = shares(
                    Listing.<PlanEffect.Broker>of(PlanReport::broker, each -> String.valueOf(each.id()))
                            .number("BROKER", PlanEffect.Broker::id)
                            .text("RACK", each -> each.rack().isEmpty() ? "-" : each.rack()),
                    PlanEffect.Broker::change)
            .amount("IN", each -> Units.bytes(each.inBytes()))
            .amount("OUT", each -> Units.bytes(each.outBytes()))
            .amount("PEAK DISK", each -> each.peakDiskPercent() == 0 ? "-" : PlanFormat.peak(each.peakDiskPercent()));

    private static final Listing<Map.Entry<String, PlanEffect.Change>> RACKS = shares(
            Listing.<Map.Entry<String, PlanEffect.Change>>of(PlanReport::rack, Map.Entry::getKey)
                    .text("RACK", Map.Entry::getKey),
            Map.Entry::getValue);

    private final PlanCheck check;
    private final Plan plan;
    private final PlanEffect effect;
    private final long throttle;
    private final ClusterLayout layout;

    PlanReport(PlanCheck check, ClusterLayout layout, long throttleBytesPerSecond) {
        this.check = check;
        this.plan = check.remaining();
        this.effect = PlanEffect.of(plan, layout);
        this.throttle = throttleBytesPerSecond;
        this.layout = layout;
    }

    /** Ends with the warnings. */
    void print(Output output) {
        printPlan(output);
        warn(output);
    }

    /** On standard error, in every format. */
    void warn(Output output) {
        List<TopicPartition> tight = plan.moves().stream()
                .map(Plan.Move::move)
                .filter(this::removesLastSpareReplica)
                .map(PartitionMove::partition)
                .toList();
        if (!tight.isEmpty()) {
            output.note(SpareReplicas.warning(PartitionName.of(tight.getFirst())
                    + (tight.size() > 1 ? " and " + PlanFormat.count(tight.size() - 1L, "more partition") : "")));
        }
    }

    private boolean removesLastSpareReplica(PartitionMove move) {
        ClusterLayout.Partition now = layout.partitions().get(move.partition());
        return now != null
                && move.to().size() < move.from().size()
                && move.to().size() <= now.state().minIsr();
    }

    private void printPlan(Output output) {
        if (output.isForPrograms()) {
            output.tree(json(), List.of(), MOVES, plan.moves());
            return;
        }
        table(output, MOVES, plan.moves());
        table(output, BROKERS, effect.brokers());
        table(output, RACKS, effect.racks().entrySet());
        table(
                output,
                PlanFormat.PROBLEMS,
                Stream.concat(plan.unsatisfiable().stream(), check.conflicts().stream())
                        .toList());
        output.remark(cost());
        remark(output, check.alreadyDone(), "already at the target");
        remark(output, check.staleEpochs(), "have a newer partition epoch but the same replicas as planned");
        remark(output, check.conflicts().size(), "in conflict with the current cluster state");
        remark(output, plan.unsatisfiable().size(), "cannot reach the goal");
        remark(output, plan.deferred(), "over the move or byte limit: plan again afterwards");
    }

    String cost() {
        if (plan.moves().isEmpty()) {
            return "no moves";
        }
        boolean timed = throttle != ReassignmentSpec.UNTHROTTLED && plan.copyBytes() > 0;
        return PlanFormat.count(plan.moves().size(), "move") + ", " + Units.bytes(plan.copyBytes()) + " to copy"
                + (timed
                        ? ", about " + Units.seconds(effect.secondsAt(throttle)) + " at "
                                + PlanFormat.throttle(throttle)
                        : "");
    }

    /** A table and an empty line, or nothing without rows. */
    static <T> void table(Output output, Listing<T> listing, Collection<T> rows) {
        if (!rows.isEmpty()) {
            output.list(listing, rows);
            output.remark("");
        }
    }

    private static void remark(Output output, int partitions, String text) {
        if (partitions > 0) {
            output.remark(PlanFormat.count(partitions, "partition") + " " + text);
        }
    }

    private JsonObject json() {
        JsonObject json = PlanFile.json(plan);
        json.add("conflicts", PlanFormat.array(check.conflicts(), PlanFormat::problem));
        json.addProperty("alreadyDone", check.alreadyDone());
        json.addProperty("staleEpochs", check.staleEpochs());
        json.addProperty("totalBytes", plan.copyBytes());
        json.addProperty(
                "estimatedMs",
                throttle == ReassignmentSpec.UNTHROTTLED
                        ? null
                        : TimeUnit.SECONDS.toMillis(effect.secondsAt(throttle)));
        json.add("brokers", PlanFormat.array(effect.brokers(), PlanReport::broker));
        json.add("racks", PlanFormat.array(effect.racks().entrySet(), PlanReport::rack));
        return json;
    }

    private static <T> Listing<T> shares(Listing<T> listing, Function<T, PlanEffect.Change> change) {
        return listing.amount("REPLICAS", row -> arrow(change.apply(row), share -> Units.count(share.replicas())))
                .amount("LEADERS", row -> arrow(change.apply(row), share -> Units.count(share.leaders())))
                .amount("SIZE", row -> arrow(change.apply(row), share -> Units.bytes(share.bytes())));
    }

    private static String arrow(PlanEffect.Change change, Function<PlanEffect.Share, String> cell) {
        return Stream.of(change.before(), change.after()).map(cell).distinct().collect(Collectors.joining(" -> "));
    }

    private static JsonObject broker(PlanEffect.Broker broker) {
        JsonObject json = rack(Map.entry(broker.rack(), broker.change()));
        json.addProperty("id", broker.id());
        json.addProperty("inBytes", broker.inBytes());
        json.addProperty("outBytes", broker.outBytes());
        json.addProperty("peakDiskPercent", broker.peakDiskPercent() == 0 ? null : broker.peakDiskPercent());
        return json;
    }

    private static JsonObject rack(Map.Entry<String, PlanEffect.Change> rack) {
        JsonObject json = new JsonObject();
        json.addProperty("rack", rack.getKey());
        json.add("before", share(rack.getValue().before()));
        json.add("after", share(rack.getValue().after()));
        return json;
    }

    private static JsonObject share(PlanEffect.Share share) {
        JsonObject json = new JsonObject();
        json.addProperty("replicas", share.replicas());
        json.addProperty("leaders", share.leaders());
        json.addProperty("bytes", share.bytes());
        return json;
    }
}
