package io.tidemark.cli.group;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.SelectsTopics;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tidemark group seek}. */
@Command(
        name = "seek",
        description = {
            "Move a group's offsets to a position, to a time, or by a number of records.",
            "Refuses a group that has members. An offset outside the log is clamped to the log's start or end, with a warning.",
            "Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark group seek billing --to 2026-03-01T10:00 --dry-run",
            "  tidemark group seek billing --topic orders --to earliest",
            "  tidemark group seek billing --topic orders/3 --to +1 --yes"
        })
final class GroupSeek extends OffsetsCommand implements SelectsTopics {
    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC[/P]",
            split = ",",
            description =
                    "topics or single partitions, required if --to is an offset; default: all that have a committed offset")
    private List<String> selected = new ArrayList<>();

    @Option(
            names = "--to",
            paramLabel = "TARGET",
            required = true,
            description =
                    "earliest, latest, an offset, a shift in records (+10, -10), a time (ISO-8601, UTC unless it has a zone, or "
                            + "@epoch milliseconds), or an age such as -5m")
    private String to = "";

    private List<String> selectedTopics = List.of();

    @Override
    int run(Admin admin) {
        SeekTarget target = SeekTarget.parse(to, new SystemClock());
        if (target instanceof SeekTarget.Absolute && selected.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--topic is required when --to is an offset");
        }
        SortedMap<TopicPartition, String> topicIds = select(admin);
        selectedTopics =
                topicIds.keySet().stream().map(TopicPartition::topic).distinct().toList();
        SortedMap<TopicPartition, GroupOffset> before = offsetsOfInactiveGroup(admin);
        if (selected.isEmpty()) {
            before.forEach((partition, offset) -> topicIds.put(partition, offset.topicId()));
        }
        if (topicIds.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    what() + ": it has no committed offsets",
                    "check the id with tidemark group list, or name a topic with --topic");
        }
        Map<TopicPartition, Long> found = target instanceof SeekTarget.Position place
                ? listOffsets(admin, topicIds.keySet(), place.position())
                : Map.of();
        List<GroupOffset> wanted = new ArrayList<>();
        topicIds.forEach((partition, topicId) -> {
            long offset;
            if (target instanceof SeekTarget.Shift shift) {
                offset = shifted(partition, offsetOf(before.get(partition)), shift.records());
            } else {
                offset = target instanceof SeekTarget.Absolute absolute
                        ? absolute.offset()
                        : Objects.requireNonNull(found.get(partition));
            }
            wanted.add(new GroupOffset(partition, topicId, offset, "", 0));
        });
        return change(admin, before, wanted);
    }

    @Override
    public List<String> selectedTopics() {
        return selectedTopics;
    }

    private long shifted(TopicPartition partition, @Nullable Long committed, long records) {
        if (committed == null) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    what() + ": " + PartitionName.of(partition) + " has no committed offset to shift",
                    "leave out --topic, or name single partitions");
        }
        // Any client may have committed an offset near Long.MAX_VALUE.
        return Math.min(committed, Long.MAX_VALUE - Math.max(0, records)) + records;
    }

    /** The partitions of {@code --topic}, with their topic ids. */
    private SortedMap<TopicPartition, String> select(Admin admin) {
        SortedMap<TopicPartition, String> topicIds = new TreeMap<>();
        for (String each : selected) {
            TopicPartition one = each.contains("/") ? PartitionName.parse(each) : null;
            Metadata.Topic topic = new TopicLookup(cluster, what()).find(admin, one == null ? each : one.topic());
            if (one != null && !topic.partitions().containsKey(one.partition())) {
                throw TopicLookup.noPartition(what(), topic, one.partition());
            }
            for (int number : one == null ? topic.partitions().keySet() : List.of(one.partition())) {
                topicIds.put(new TopicPartition(topic.name(), number), topic.topicId());
            }
        }
        return topicIds;
    }
}
