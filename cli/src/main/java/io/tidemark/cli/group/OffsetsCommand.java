package io.tidemark.cli.group;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that sets the offsets of a group without members: it plans, asks for confirmation, commits and reports. */
abstract class OffsetsCommand extends GroupSubcommand {
    @Mixin
    ReportOption output = new ReportOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "GROUP", description = "group id; the group is created if it does not exist")
    String group = "";

    @Option(
            names = "--queue",
            description = "create the group as a queue if it does not exist; default: as a consumer group")
    private boolean isQueue;

    final String what() {
        return "cannot change the offsets of group " + group;
    }

    /** Where the group continues. Also notes whether it is a queue, and fails the command if it has members. */
    final SortedMap<TopicPartition, GroupOffset> offsetsOfInactiveGroup(Admin admin) {
        if (group.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "the group id must not be empty");
        }
        Optional<GroupDescription> found = find(admin, what(), group);
        if (found.isEmpty()) {
            return new TreeMap<>();
        }
        if (isQueue && !found.get().isQueue()) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    what() + ": it exists, and is not a queue",
                    "choose another name, or delete it with tidemark group delete");
        }
        isQueue = found.get().isQueue();
        if (!found.get().members().isEmpty()) {
            throw active(what());
        }
        return positions(admin, what(), found.get());
    }

    /** Null also where a queue has not started. */
    final @Nullable Long offsetOf(@Nullable GroupOffset position) {
        return position == null || (isQueue && position.offset() < 0) ? null : position.offset();
    }

    final Map<TopicPartition, Long> listOffsets(
            Admin admin, Collection<TopicPartition> partitions, LogPosition position) {
        return askAll(partition -> what(), partitions, partition -> admin.listOffset(partition, position));
    }

    final int change(Admin admin, SortedMap<TopicPartition, GroupOffset> before, List<GroupOffset> wanted) {
        Output out = output.output();
        List<OffsetChange> plan = plan(admin, before, wanted);
        plan.stream()
                .map(OffsetChange::clamping)
                .filter(text -> !text.isEmpty())
                .forEach(out::note);
        if (before.isEmpty()) {
            out.progress("group " + group + " has no offsets yet");
        }
        List<String> question = new ArrayList<>();
        // The report of a dry run has these figures.
        if (!dryRun.isAsked()) {
            plan.forEach(each ->
                    question.add(each.name() + ": " + GroupFormat.number(each.before()) + " -> " + each.after()));
        }
        question.add("These offsets of group " + group + " will be changed.");
        if (isQueue) {
            question.add("The queue delivers all records from there on, also finished ones, and none before.");
        }
        confirmation.require(group, question, "the offsets of group " + group + " were not changed");
        SortedMap<TopicPartition, CommittedOffset> commits = new TreeMap<>();
        plan.forEach(each -> commits.put(each.wanted().partition(), each.commit()));
        SortedMap<TopicPartition, ErrorCode> results = unlessActive(
                what(),
                isQueue
                        ? admin.groups().seekQueue(group, commits, dryRun.effect())
                        : admin.groups().alterOffsets(group, commits, dryRun.effect()));
        List<OffsetChange> done = plan.stream()
                .filter(each -> results.get(each.wanted().partition()) == ErrorCode.NONE)
                .toList();
        if (!done.isEmpty()) {
            print(done);
        }
        if (done.size() < plan.size()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    (dryRun.isAsked() ? "would change " : "changed ") + done.size() + " of " + plan.size()
                            + " offsets; not changed: " + refusals(results),
                    "tidemark error NAME explains an error");
        }
        return ExitCode.OK;
    }

    private List<OffsetChange> plan(
            Admin admin, SortedMap<TopicPartition, GroupOffset> before, List<GroupOffset> wanted) {
        List<TopicPartition> partitions =
                wanted.stream().map(GroupOffset::partition).sorted().toList();
        Map<TopicPartition, Long> starts = listOffsets(admin, partitions, LogPosition.EARLIEST);
        Map<TopicPartition, Long> ends = listOffsets(admin, partitions, LogPosition.LATEST);
        return wanted.stream()
                .sorted(Comparator.comparing(GroupOffset::partition))
                .map(each -> {
                    GroupOffset old = before.get(each.partition());
                    return new OffsetChange(
                            each,
                            offsetOf(old),
                            Objects.requireNonNull(starts.get(each.partition())),
                            Objects.requireNonNull(ends.get(each.partition())));
                })
                .toList();
    }

    private void print(List<OffsetChange> changes) {
        JsonObject json = new JsonObject();
        json.addProperty("group", group);
        json.addProperty("changed", !dryRun.isAsked());
        json.add("partitions", GroupFormat.array(changes, OffsetChange::json));
        Listing<OffsetChange> listing = Listing.of(OffsetChange::json, OffsetChange::name)
                .text("PARTITION", OffsetChange::name)
                .amount("BEFORE", each -> GroupFormat.number(each.before()))
                .number("AFTER", OffsetChange::after)
                .number("LAG AFTER", each -> each.end() - each.after());
        output.output().tree(json, List.of(), listing, changes);
        output.output().remark((dryRun.isAsked() ? "would change" : "changed") + " the offsets of group " + group);
    }
}
