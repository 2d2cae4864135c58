package io.tidemark.cli.group;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tidemark group import}. */
@Command(
        name = "import",
        description = {
            "Set a group's offsets from a file.",
            "Reads the JSON of tidemark group export, and the CSV of kafka-consumer-groups --export.",
            "Checks the whole file first, and refuses a group that has members.",
            "An offset outside the log is clamped to the log's start or end, with a warning.",
            "Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark group import billing -f billing.json --dry-run",
            "  tidemark group import billing -f kafka.csv --from-group billing",
            "  tidemark group export billing | tidemark group import audit -f - --yes"
        })
final class GroupImport extends OffsetsCommand {
    private static final String METADATA_LIMIT = "offset.metadata.max.bytes";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            required = true,
            description = "file to read; - is standard input")
    private String file = "";

    @Option(
            names = "--from-group",
            paramLabel = "GROUP",
            description = "whose offsets to import, required if the file has several groups; default: its only group")
    private @Nullable String fromGroup;

    @Option(
            names = "--ignore-topic-ids",
            description =
                    "match topics by name alone, for a re-created topic or another cluster; default: refuse a topic with another id")
    private boolean ignoreTopicIds;

    @Override
    int run(Admin admin) {
        List<OffsetsFile.Entry> all;
        List<OffsetsFile.Entry> entries;
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            all = OffsetsFile.read(in, warning -> output.output().note("warning: " + file + ": " + warning));
            entries = OffsetsFile.ofGroup(all, fromGroup);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot read " + file + ": " + Failures.words(e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "cannot import " + file + ": " + e.getMessage(),
                    "use the JSON of tidemark group export, or CSV rows of [GROUP,]TOPIC,PARTITION,OFFSET");
        }
        Metadata metadata = cluster.answer(what(), admin.describeCluster());
        int metadataLimit = metadataLimit(admin, metadata, entries);
        List<GroupOffset> wanted = entries.stream()
                .map(entry -> check(entry, metadata, metadataLimit))
                .toList();
        SortedMap<TopicPartition, GroupOffset> before = offsetsOfInactiveGroup(admin);
        if (entries.size() < all.size()) {
            output.output().note("skipping the offsets of other groups in the file: " + (all.size() - entries.size()));
        }
        SortedSet<TopicPartition> kept = new TreeSet<>(before.keySet());
        wanted.forEach(each -> kept.remove(each.partition()));
        if (!kept.isEmpty()) {
            output.output().note("not in the file, so unchanged: " + GroupFormat.partitions(kept));
        }
        return change(admin, before, wanted);
    }

    /** Returns the entry's offset under the id that its topic has now. */
    private GroupOffset check(OffsetsFile.Entry entry, Metadata metadata, int metadataLimit) {
        GroupOffset offset = entry.offset();
        TopicPartition partition = offset.partition();
        String what = "cannot import " + file + ": line " + entry.line();
        Metadata.Topic topic = metadata.topics().get(partition.topic());
        if (topic == null) {
            // Fails with the reason, unless the topic is too new for the broker that was asked.
            topic = new TopicLookup(cluster, what).find(partition.topic());
        }
        if (!ignoreTopicIds && !offset.topicId().isEmpty() && !offset.topicId().equals(topic.topicId())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    what + ": topic " + topic.name() + " has id " + topic.topicId() + ", not " + offset.topicId()
                            + ": it was re-created, or the file is from another cluster",
                    "if the topic holds the same records at the same offsets, use --ignore-topic-ids");
        }
        if (!topic.partitions().containsKey(partition.partition())) {
            throw TopicLookup.noPartition(what, topic, partition.partition());
        }
        if (offset.metadata().getBytes(StandardCharsets.UTF_8).length > metadataLimit) {
            throw new CommandFailure(
                    ExitCode.FAILED, what + ": the metadata is longer than " + METADATA_LIMIT + "=" + metadataLimit);
        }
        return new GroupOffset(partition, topic.topicId(), offset.offset(), offset.metadata(), 0);
    }

    /** The coordinator would store all other offsets and refuse one whose metadata is too long. */
    private int metadataLimit(Admin admin, Metadata metadata, List<OffsetsFile.Entry> entries) {
        Metadata.Broker broker = metadata.brokers().get(metadata.answeredBy());
        if (broker == null
                || entries.stream().allMatch(entry -> entry.offset().metadata().isEmpty())) {
            return Integer.MAX_VALUE;
        }
        // A principal that may not read settings can still import.
        return admin.describeConfigs(broker.client()).exceptionally(failure -> List.of()).join().stream()
                .filter(setting -> setting.key().equals(METADATA_LIMIT))
                .mapToInt(setting -> Integer.parseInt(setting.value()))
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }
}
