package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.groups.KnownGroups.Entry;
import io.tidemark.cli.console.groups.KnownGroups.Totals;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Rows;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.group.GroupFormat;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.GroupList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The model of the template {@code groups}. With the parameter {@code topic}, it has the groups of that topic and their lag in it. Pure.
 *
 * @param problems why groups may be missing
 * @param remarks what else limits the list
 */
record GroupListView(
        List<String> problems,
        List<String> remarks,
        Tiles tiles,
        Map<String, FieldValue> form,
        String topic,
        boolean isFiltered,
        Columns.Table<Row> table) {
    /** An older reading is shown with its age. */
    static final Duration OLD_AFTER = Duration.ofSeconds(30);

    private static final double FAR_BEHIND_SECONDS = 60;

    private static final Columns<Row> COLUMNS = Columns.<Row>none()
            .text("Group", Row::group)
            .number("Lag in records", row -> row.lag.records().value())
            .number("Lag in seconds", row -> row.lag.seconds().value())
            .text("State", row -> row.status.text())
            .text("Protocol", Row::protocol)
            .number("Members", Row::memberCount);

    record Tiles(String groups, String active, String behind, String unknown) {}

    /** @param memberCount -1 if it is not known */
    record Row(String group, Status status, String protocol, int memberCount, Lag lag, String age) {
        String id() {
            return Rows.id(group);
        }

        String title() {
            return Group.title(group);
        }

        Link link() {
            return Section.group(group);
        }

        String members() {
            return memberCount < 0 ? Figures.UNKNOWN : Units.count(memberCount);
        }
    }

    static GroupListView of(Request request, GroupList list, List<Entry> entries, long nowMs) {
        String topic = request.text("topic").strip();
        List<Row> rows = entries.stream()
                .filter(entry -> Rows.isFound(request, entry.summary().group()) && isOf(entry, topic))
                .map(entry -> row(entry, topic, nowMs))
                .toList();
        long unread = entries.stream().filter(entry -> entry.totals() == null).count();
        List<String> remarks = new ArrayList<>();
        if (!topic.isEmpty() && unread > 0) {
            remarks.add("the topics of " + Figures.count(unread, "group") + " are not known yet");
        }
        if (!list.leadersChecked()) {
            remarks.add(GroupFormat.LEADERS_UNCHECKED);
        }
        return new GroupListView(
                list.problems(),
                remarks,
                new Tiles(
                        Units.count(rows.size()),
                        count(rows, row -> row.memberCount > 0),
                        count(rows, row -> row.lag.seconds().value() >= FAR_BEHIND_SECONDS),
                        count(rows, row -> row.lag.isUnknown())),
                request.form("q", "topic", "sort", "reverse"),
                topic,
                !topic.isEmpty() || request.flag("q"),
                COLUMNS.table(request, rows, row -> row));
    }

    private static boolean isOf(Entry entry, String topic) {
        Totals totals = entry.totals();
        return topic.isEmpty() || (totals != null && totals.byTopic().containsKey(topic));
    }

    private static Row row(Entry entry, String topic, long nowMs) {
        String id = entry.summary().group();
        String protocol = Group.protocol(entry.summary());
        Status status = entry.isListed() ? Group.status(entry.summary()) : Status.warning("Coordinator unavailable");
        Totals totals = entry.totals();
        if (totals == null) {
            String why = entry.failure().isEmpty() ? "not measured yet" : entry.failure();
            return new Row(id, status, protocol, -1, Lag.unknown(why), "");
        }
        Lag lag = totals.byTopic().getOrDefault(topic, totals.lag());
        long ageMs = Math.max(0, nowMs - totals.atMs());
        String ago = Units.seconds(ageMs / 1000) + " ago";
        if (entry.isListed() && entry.failure().isEmpty()) {
            return new Row(
                    id, status, protocol, totals.members(), lag, ageMs > OLD_AFTER.toMillis() ? "measured " + ago : "");
        }
        String last = Double.isNaN(lag.records().value())
                ? ""
                : "was " + lag.records().text() + ", " + ago;
        return new Row(id, status, protocol, -1, Lag.unknown(entry.failure()), last);
    }

    private static String count(List<Row> rows, Predicate<Row> test) {
        return Units.count(rows.stream().filter(test).count());
    }
}
