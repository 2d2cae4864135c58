package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.PartitionList;
import io.tidemark.cli.console.view.Rows;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.group.LagReport;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.QueueCounts;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The model of the template {@code group}. Pure.
 *
 * @param seek null if changes are not allowed
 * @param deletion null if changes are not allowed
 * @param queue null unless the group is a queue
 */
record GroupView(
        String title,
        Status status,
        String protocol,
        String assignor,
        Lag lag,
        List<Chart> charts,
        List<Member> members,
        Pager memberPager,
        Columns.Table<Partition> table,
        @Nullable SeekForm seek,
        @Nullable DeleteForm deletion,
        @Nullable Counts queue) {
    static final int MEMBERS_PER_PAGE = 20;

    private static final Columns<LagReport.Row> COLUMNS = columns("Committed").text("Member", GroupView::owner);
    private static final Columns<LagReport.Row> QUEUE_COLUMNS = columns("Start")
            .number("Held", row -> order(counts(row).held()))
            .number("Delayed", row -> order(counts(row).delayed()))
            .number("Given up", row -> order(counts(row).givenUp()));

    /** @param pending the dead letters that are not yet copied; empty if there are none */
    record Counts(String held, String delayed, String givenUp, String pending) {
        static Counts of(QueueCounts counts) {
            return new Counts(
                    Units.count(counts.held()),
                    Units.count(counts.delayed()),
                    Units.count(counts.givenUp()),
                    counts.pendingDeadLetters() == 0 ? "" : Units.count(counts.pendingDeadLetters()));
        }
    }

    /** @param target null unless a rebalance is changing its partitions */
    record Member(
            String id,
            GroupDescription.Member member,
            PartitionList owned,
            @Nullable PartitionList target,
            Lag lag) {}

    /**
     * @param records leads to the first unread record; null without a commit
     * @param bar its lag beside the group's largest
     */
    record Partition(
            String id,
            String topic,
            Link topicLink,
            int number,
            String committed,
            @Nullable Link records,
            String end,
            String lagRecords,
            Bar bar,
            String lagSeconds,
            String owner,
            @Nullable Status note,
            Counts counts) {}

    static GroupView of(Request request, Group group, KnownGroups known, boolean allowsChanges) {
        GroupDescription description = group.description();
        List<GroupDescription.Member> members = description.members().stream()
                .sorted(Comparator.comparing(GroupDescription.Member::clientId)
                        .thenComparing(GroupDescription.Member::memberId))
                .toList();
        Pager memberPager = Pager.of(request, "members", MEMBERS_PER_PAGE, members.size());
        double largest = group.partitions().stream()
                .mapToDouble(row -> order(row.records()))
                .max()
                .orElse(0);
        Columns<LagReport.Row> columns = description.isQueue() ? QUEUE_COLUMNS : COLUMNS;
        QueueCounts total =
                group.partitions().stream().map(GroupView::counts).reduce(QueueCounts.ZERO, QueueCounts::plus);
        return new GroupView(
                Group.title(group.id()),
                Group.status(description.summary()),
                Group.protocol(description.summary()),
                description.assignor(),
                Lag.of(group.partitions()),
                List.of(
                        Chart.of("lag-records", "Lag in records", Chart.Unit.COUNT, known.records(group.id())),
                        Chart.of("lag-seconds", "Lag in seconds", Chart.Unit.SECONDS, known.seconds(group.id()))),
                memberPager.slice(members).stream()
                        .map(member -> member(group, member))
                        .toList(),
                memberPager,
                columns.table(request, group.partitions(), row -> partition(row, largest)),
                allowsChanges ? SeekForm.of(request, group) : null,
                allowsChanges ? DeleteForm.of(group) : null,
                description.isQueue() ? Counts.of(total) : null);
    }

    String memberCount() {
        return Units.count(memberPager.total());
    }

    String partitionCount() {
        return Units.count(table.pager().total());
    }

    private static Columns<LagReport.Row> columns(String offset) {
        return Columns.<LagReport.Row>none()
                .text("Topic", LagReport.Row::partition)
                .number("Partition", row -> row.partition().partition())
                .number(offset, row -> order(row.committed()))
                .number("End", row -> order(row.end()))
                .number("Lag in records", row -> order(row.records()))
                .number("Lag in seconds", row -> order(row.ms()));
    }

    private static QueueCounts counts(LagReport.Row row) {
        return Objects.requireNonNullElse(row.queue(), QueueCounts.ZERO);
    }

    private static Member member(Group group, GroupDescription.Member member) {
        boolean isChanging = group.description().summary().state() == GroupDescription.State.RECONCILING
                && !member.target().equals(member.assignment());
        return new Member(
                Rows.id(member.memberId()),
                member,
                PartitionList.of(member.assignment()),
                isChanging ? PartitionList.of(member.target()) : null,
                Lag.of(group.partitions().stream()
                        .filter(row ->
                                row.owner() != null && row.owner().memberId().equals(member.memberId()))
                        .toList()));
    }

    private static Partition partition(LagReport.Row row, double largest) {
        String topic = row.partition().topic();
        int number = row.partition().partition();
        Long committed = row.committed();
        return new Partition(
                Rows.id(topic) + "-" + number,
                topic,
                Section.topic(topic),
                number,
                offset(committed),
                committed == null
                        ? null
                        : Section.records(topic).with("partition", number).with("offset", committed),
                offset(row.end()),
                Lag.records(row.records()),
                Bar.of(order(row.records()), largest),
                Lag.seconds(row.ms()),
                owner(row),
                note(row),
                Counts.of(counts(row)));
    }

    /** Also tells why a lag is not the difference of the two offsets. */
    private static @Nullable Status note(LagReport.Row row) {
        Long committed = row.committed();
        Long end = row.end();
        Long records = row.records();
        if (committed == null || end == null || records == null) {
            return switch (row.error()) {
                case NONE -> Status.neutral(row.note());
                case LEADER_NOT_AVAILABLE -> Status.bad("no leader");
                default -> Status.bad(row.note());
            };
        } else if (row.queue() != null) {
            return committed > end ? Status.warning("starts beyond the end") : null;
        } else if (committed > end) {
            return Status.warning("committed beyond the end");
        }
        return committed < end - records ? Status.warning("committed before the log start") : null;
    }

    private static String owner(LagReport.Row row) {
        GroupDescription.Member owner = row.owner();
        if (owner == null) {
            return "";
        }
        return owner.instanceId().isEmpty() ? owner.memberId() : owner.instanceId();
    }

    /** Without separators, so that it can be copied into a form or a command. */
    private static String offset(@Nullable Long offset) {
        return Objects.toString(offset, Figures.UNKNOWN);
    }

    private static double order(@Nullable Long figure) {
        return figure == null ? -1 : figure.doubleValue();
    }
}
