package io.tidemark.cli.reassign;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** How partitions, moves and problems are written, the same in plan files and in every report. */
public final class PlanFormat {
    static final Listing<Plan.Problem> PROBLEMS = Listing.<Plan.Problem>of(
                    PlanFormat::problem, each -> PartitionName.of(each.partition()))
            .text("PARTITION", each -> PartitionName.of(each.partition()))
            .text("PROBLEM", Plan.Problem::reason);

    private PlanFormat() {}

    static String ids(List<Integer> brokers) {
        return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    static String count(long number, String thing) {
        return Units.count(number) + " " + thing + (number == 1 ? "" : "s");
    }

    public static String throttle(long bytesPerSecond) {
        return bytesPerSecond == ReassignmentSpec.UNTHROTTLED ? "none" : Units.bytes(bytesPerSecond) + "/s";
    }

    /** Rounded up, since it is compared with a limit. */
    public static String peak(double diskPercent) {
        return (long) Math.ceil(diskPercent) + " %";
    }

    /** A clause to append; empty for the whole day. */
    static String window(DailyWindow window) {
        return window.isAlways() ? "" : ", only " + window.text() + " UTC";
    }

    public static String time(long epochMs) {
        return Instant.ofEpochMilli(epochMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    public static <T> JsonArray array(Collection<T> items, Function<T, JsonElement> element) {
        JsonArray array = new JsonArray();
        items.forEach(item -> array.add(element.apply(item)));
        return array;
    }

    static JsonObject partition(TopicPartition partition) {
        JsonObject json = new JsonObject();
        json.addProperty("topic", partition.topic());
        json.addProperty("partition", partition.partition());
        return json;
    }

    static JsonObject move(PartitionMove move) {
        JsonObject json = partition(move.partition());
        json.add("from", array(move.from(), JsonPrimitive::new));
        json.add("to", array(move.to(), JsonPrimitive::new));
        json.add("adding", array(move.adding(), JsonPrimitive::new));
        json.add("removing", array(move.removing(), JsonPrimitive::new));
        return json;
    }

    static JsonObject problem(Plan.Problem problem) {
        JsonObject json = partition(problem.partition());
        json.addProperty("reason", problem.reason());
        return json;
    }
}
