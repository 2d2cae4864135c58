package io.tidemark.cli.topic;

import com.google.gson.JsonObject;
import io.tidemark.cli.records.StartOffset;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic trim}. */
@Command(
        name = "trim",
        description = {
            "Delete the records before an offset or a time.",
            "Returns when every live replica has deleted them.",
            "Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark topic trim orders --partition 0 --to 1000",
            "  tidemark topic trim orders --to 2026-03-01T10:00 --dry-run",
            "  tidemark topic trim orders -p 0 --to latest --yes -o json"
        })
final class TopicTrim implements Callable<Integer> {
    private static final Pattern DATE = Pattern.compile("\\d{4}-.*");

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "NAME", description = "topic name")
    private String name = "";

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "P",
            description = "partition number, required if --to is an offset; default: all")
    private @Nullable Integer partition;

    @Option(
            names = "--to",
            paramLabel = "OFFSET|TIME",
            required = true,
            description = "first offset to keep, or the time to keep records from (ISO-8601, @epoch milliseconds, or "
                    + "an age such as -7d); latest deletes all committed records")
    private String to = "";

    /** Where a partition starts, or is to. */
    private record Start(TopicPartition partition, long offset) {}

    @Override
    public Integer call() {
        StartOffset place = parse(to);
        if (partition != null && partition < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--partition must not be negative: " + partition);
        }
        if (partition == null && place.position() == null) {
            throw new CommandFailure(ExitCode.USAGE, "--partition is required when --to is an offset");
        }
        return cluster.talk(admin -> trim(admin, place));
    }

    private int trim(Admin admin, StartOffset place) {
        String where = partition == null ? name : name + "/" + partition;
        String what = "cannot delete records of " + where;
        Metadata.Topic topic = new TopicLookup(cluster, what).find(admin, name);
        if (partition != null && !topic.partitions().containsKey(partition)) {
            throw TopicLookup.noPartition(what, topic, partition);
        }
        // All offsets are fixed before the question: what is written while a person thinks stays.
        List<Start> plan = new ArrayList<>();
        LogPosition position = place.position();
        for (int number : partition == null ? topic.partitions().keySet() : List.of(partition)) {
            TopicPartition each = new TopicPartition(name, number);
            plan.add(new Start(
                    each, position == null ? place.offset() : cluster.answer(what, admin.listOffset(each, position))));
        }
        List<String> question = plan.stream()
                .map(start -> "Records before " + start.offset() + " of " + PartitionName.of(start.partition())
                        + " will be deleted.")
                .toList();
        confirmation.require(name, question, "records of " + where + " were not deleted");
        List<Start> done = new ArrayList<>();
        try {
            plan.forEach(start -> done.add(new Start(start.partition(), carryOut(admin, topic, start))));
        } finally {
            if (!done.isEmpty()) {
                show(done);
            }
        }
        return ExitCode.OK;
    }

    /** Answers where the partition starts afterwards; in a dry run, where it would. */
    private long carryOut(Admin admin, Metadata.Topic topic, Start wanted) {
        String what = "cannot delete records of " + PartitionName.of(wanted.partition());
        return cluster.answer(
                what, admin.deleteRecords(wanted.partition(), wanted.offset(), topic.topicId(), dryRun.effect()));
    }

    private void show(List<Start> starts) {
        if (partition == null) {
            output.output()
                    .list(
                            Listing.<Start>of(this::json, start -> Long.toString(start.offset()))
                                    .text("PARTITION", start -> PartitionName.of(start.partition()))
                                    .number(dryRun.isAsked() ? "WOULD START AT" : "STARTS AT", Start::offset),
                            starts);
        } else {
            Start only = starts.getFirst();
            output.output()
                    .sentence(
                            json(only),
                            Long.toString(only.offset()),
                            PartitionName.of(only.partition()) + (dryRun.isAsked() ? " would start" : " starts")
                                    + " at offset " + only.offset());
        }
    }

    private JsonObject json(Start start) {
        JsonObject json = new JsonObject();
        json.addProperty("topic", name);
        json.addProperty("partition", start.partition().partition());
        json.addProperty("logStartOffset", start.offset());
        json.addProperty("changed", !dryRun.isAsked());
        return json;
    }

    private static StartOffset parse(String text) {
        if (text.equals("latest")) {
            return new StartOffset(LogPosition.LATEST, -1);
        }
        try {
            return StartOffset.parse(DATE.matcher(text).matches() ? "@" + text : text, new SystemClock());
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--to must be a non-negative offset, a time or latest, not \"" + text + "\"",
                    "for example: tidemark topic trim orders --to 2026-03-01T10:00");
        }
    }
}
