package io.tidemark.cli.group;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.PartitionLag;
import io.tidemark.client.admin.QueueCounts;
import io.tidemark.client.admin.QueueLag;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lag of one group, for each partition that has a committed offset or an owner. Pure, but for {@link #measure}. */
public record LagReport(String group, List<Row> rows) {
    /**
     * A partition. Unknown figures are null.
     *
     * @param error why the partition's leader gave no figures
     * @param queue null unless the group is a queue, whose partitions have no owner
     */
    public record Row(
            TopicPartition partition,
            @Nullable Long committed,
            @Nullable Long end,
            @Nullable Long records,
            @Nullable Long ms,
            GroupDescription.@Nullable Member owner,
            ErrorCode error,
            @Nullable QueueCounts queue) {
        private Row ofQueue(QueueCounts counts) {
            return new Row(partition, committed, end, records, ms, null, error, counts);
        }

        /** Why the lag is unknown; empty if it is known. */
        public String note() {
            if (error != ErrorCode.NONE) {
                return error.name();
            }
            if (committed != null) {
                return "";
            }
            return queue == null ? "no commit" : "not started";
        }
    }

    private record Line(
            String group,
            String partition,
            String committed,
            String end,
            String records,
            String seconds,
            String member,
            String note,
            Optional<QueueCounts> queue) {}

    /** Asks the group's coordinator. */
    public static CompletableFuture<LagReport> measure(GroupAdmin admin, GroupDescription group) {
        String id = group.summary().group();
        return group.isQueue()
                ? admin.queueLag(id).thenApply(lags -> ofQueue(group, lags))
                : admin.lag(id).thenApply(lags -> of(group, lags));
    }

    public static LagReport ofQueue(GroupDescription queue, List<QueueLag> lags) {
        Map<TopicPartition, QueueCounts> counts = new HashMap<>();
        lags.forEach(each -> counts.put(each.lag().partition(), each.counts()));
        LagReport plain = of(queue, lags.stream().map(QueueLag::lag).toList());
        return new LagReport(
                plain.group,
                plain.rows.stream()
                        .map(row -> row.ofQueue(counts.getOrDefault(row.partition(), QueueCounts.ZERO)))
                        .toList());
    }

    public static LagReport of(GroupDescription group, List<PartitionLag> lags) {
        SortedMap<TopicPartition, GroupDescription.Member> owners = group.owners();
        SortedMap<TopicPartition, Row> rows = new TreeMap<>();
        // Without a commit the lag is unknown: only the member knows where it started.
        owners.forEach((partition, owner) ->
                rows.put(partition, new Row(partition, null, null, null, null, owner, ErrorCode.NONE, null)));
        for (PartitionLag lag : lags) {
            TopicPartition partition = lag.partition();
            GroupDescription.Member owner = owners.get(partition);
            rows.put(
                    partition,
                    lag.error() == ErrorCode.NONE
                            ? new Row(
                                    partition,
                                    lag.committedOffset(),
                                    lag.highWatermark(),
                                    lag.lagRecords(),
                                    lag.lagMs() < 0 ? null : lag.lagMs(),
                                    owner,
                                    lag.error(),
                                    null)
                            : new Row(partition, lag.committedOffset(), null, null, null, owner, lag.error(), null));
        }
        return new LagReport(group.summary().group(), List.copyOf(rows.values()));
    }

    static void print(Output out, List<LagReport> reports) {
        if (out.isForPrograms()) {
            out.list(Listing.of(LagReport::json, LagReport::group), reports);
            return;
        }
        List<Line> lines =
                reports.stream().flatMap(report -> report.lines().stream()).toList();
        Listing<Line> figures = Listing.<Line>of(line -> new JsonObject(), Line::partition)
                .text("GROUP", Line::group)
                .text("PARTITION", Line::partition)
                .amount("COMMITTED", Line::committed)
                .amount("END", Line::end)
                .amount("LAG", Line::records)
                .amount("SECONDS", Line::seconds);
        if (lines.stream().anyMatch(line -> line.queue().isPresent())) {
            figures = GroupFormat.withCounts(figures, Line::queue);
        }
        out.list(figures.text("MEMBER", Line::member).text("NOTE", Line::note), lines);
    }

    /** Summed over the partitions; empty unless they are a queue's. */
    public Optional<QueueCounts> queueCounts() {
        return rows.stream().flatMap(row -> Stream.ofNullable(row.queue())).reduce(QueueCounts::plus);
    }

    /** The partitions whose leaders gave no figures. */
    public long failures() {
        return rows.stream().filter(row -> row.error() != ErrorCode.NONE).count();
    }

    /** The partitions that the totals exclude. */
    public long unknown() {
        return rows.stream().filter(row -> row.records() == null).count();
    }

    public long totalRecords() {
        return rows.stream()
                .mapToLong(row -> Objects.requireNonNullElse(row.records(), 0L))
                .sum();
    }

    /** Null instead of 0 if the age of some unread records is unknown. */
    public @Nullable Long maxMs() {
        long max = rows.stream()
                .mapToLong(row -> Objects.requireNonNullElse(row.ms(), 0L))
                .max()
                .orElse(0);
        return max == 0 && rows.stream().anyMatch(row -> row.records() != null && row.ms() == null) ? null : max;
    }

    /** What the totals exclude; empty if they are complete. */
    public String note() {
        return unknown() == 0 ? "" : "excludes " + unknown() + " of " + rows.size() + " partitions";
    }

    private List<Line> lines() {
        String name = GroupFormat.text(group);
        List<Line> lines = new ArrayList<>();
        for (Row row : rows) {
            lines.add(new Line(
                    name,
                    PartitionName.of(row.partition()),
                    GroupFormat.number(row.committed()),
                    GroupFormat.number(row.end()),
                    GroupFormat.number(row.records()),
                    seconds(row.ms()),
                    member(row.owner()),
                    row.note(),
                    Optional.ofNullable(row.queue())));
        }
        lines.add(new Line(
                name,
                "total",
                GroupFormat.NONE,
                GroupFormat.NONE,
                Long.toString(totalRecords()),
                seconds(maxMs()),
                GroupFormat.NONE,
                note(),
                queueCounts()));
        return lines;
    }

    private static String seconds(@Nullable Long ms) {
        return ms == null ? GroupFormat.NONE : String.format(Locale.ROOT, "%.1f", ms / 1e3);
    }

    private static String member(GroupDescription.@Nullable Member owner) {
        return owner == null ? GroupFormat.NONE : GroupFormat.text(owner.memberId());
    }

    private JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("group", group);
        json.addProperty("lagRecords", totalRecords());
        json.addProperty("lagMs", maxMs());
        json.addProperty("complete", unknown() == 0);
        queueCounts().ifPresent(counts -> GroupFormat.add(json, counts));
        json.add("partitions", GroupFormat.array(rows, LagReport::rowJson));
        return json;
    }

    private static JsonObject rowJson(Row row) {
        GroupDescription.Member owner = row.owner();
        JsonObject json = GroupFormat.json(row.partition());
        json.addProperty("committedOffset", row.committed());
        json.addProperty("highWatermark", row.end());
        json.addProperty("lagRecords", row.records());
        json.addProperty("lagMs", row.ms());
        json.addProperty("memberId", owner == null ? null : owner.memberId());
        json.addProperty("clientId", owner == null ? null : owner.clientId());
        json.addProperty("host", owner == null ? null : owner.host());
        json.addProperty(
                "error", row.error() == ErrorCode.NONE ? null : row.error().name());
        Optional.ofNullable(row.queue()).ifPresent(counts -> GroupFormat.add(json, counts));
        return json;
    }
}
