package io.tidemark.server.metrics;

import io.tidemark.groups.ShareTotals;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.LagSample;
import io.tidemark.server.lag.LagSample.Row;
import io.tidemark.server.lag.StalledOffset;
import io.tidemark.text.internal.Escapes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * A {@link LagSample} in Prometheus' text format. It bypasses the registry, so that a scrape sees one whole sample and no series outlives
 * its group. Pure.
 */
public final class LagSeries {
    private final StringBuilder text = new StringBuilder();

    private LagSeries() {}

    public static String of(LagSample sample) {
        Map<String, Number> records = new LinkedHashMap<>();
        Map<String, Number> seconds = new LinkedHashMap<>();
        Map<String, Number> unknown = new LinkedHashMap<>();
        Map<String, Number> members = new LinkedHashMap<>();
        for (Row row : sample.rows()) {
            String group = "{group=\"" + escaped(row.group()) + "\"";
            members.put(group + "}", row.members());
            if (row.topic() != null) {
                String labels = group + ",topic=\"" + row.topic() + "\"}";
                unknown.put(labels, row.unknownPartitions());
                if (row.records() != Lag.UNKNOWN) {
                    records.put(labels, row.records());
                }
                if (row.ageMs() != Lag.UNKNOWN) {
                    seconds.put(labels, row.ageMs() / 1000.0);
                }
            }
        }
        LagSeries series = new LagSeries();
        series.gauge("lag_records", "offsets from the committed ones to the high watermarks", records);
        series.gauge("lag_seconds", "age of the oldest of the partitions' first unread records", seconds);
        series.gauge("lag_unknown_partitions", "partitions whose lag is unknown", unknown);
        series.gauge("members", "members of the group", members);
        series.gauge("lag_omitted", "pairs of group and topic that have no series", Map.of("", sample.omitted()));
        series.addQueues(sample.rows());
        series.addStalled(sample.stalled());
        return series.text.toString();
    }

    private void addQueues(List<Row> rows) {
        gauge("held_records", "records that members of a queue hold", counts(rows, ShareTotals::held));
        gauge("delayed_records", "records that wait for their next attempt", counts(rows, ShareTotals::delayed));
        gauge("given_up_records", "records that a queue has given up so far", counts(rows, ShareTotals::givenUp));
        gauge(
                "pending_dead_letters",
                "given-up records that are not yet in the dead-letter topic",
                counts(rows, ShareTotals::dead));
    }

    private static Map<String, Number> counts(List<Row> rows, ToLongFunction<ShareTotals> count) {
        Map<String, Number> values = new LinkedHashMap<>();
        for (Row row : rows) {
            if (row.queue() != null) {
                values.put(
                        "{group=\"" + escaped(row.group()) + "\",topic=\"" + row.topic() + "\"}",
                        row.queue().stream().mapToLong(count).sum());
            }
        }
        return values;
    }

    private void addStalled(List<StalledOffset> stalled) {
        Map<String, Number> offsets = new LinkedHashMap<>();
        Map<String, Number> seconds = new LinkedHashMap<>();
        for (StalledOffset each : stalled) {
            String labels = "{group=\"" + escaped(each.group()) + "\",topic=\""
                    + each.partition().topic() + "\",partition=\""
                    + each.partition().partition() + "\"}";
            offsets.put(labels, each.offset());
            seconds.put(labels, each.ageMs() / 1000.0);
        }
        gauge("pending_offset", "offset that takes effect if its transaction commits", offsets);
        gauge("pending_offset_age_seconds", "time for which an offset has waited for its transaction", seconds);
    }

    private void gauge(String suffix, String help, Map<String, Number> values) {
        String name = "tidemark_group_" + suffix;
        text.append("# HELP " + name + " " + help + "\n# TYPE " + name + " gauge\n");
        values.forEach((labels, value) -> text.append(name + labels + " " + value + "\n"));
    }

    private static String escaped(String label) {
        return Escapes.distinct(label).replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
