package io.tidemark.cli.records;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Explanation;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.Terminals;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.QueueProgress;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.client.consumer.OffsetOutOfRangeException;
import io.tidemark.client.consumer.StartAt;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.client.queue.QueueConfig;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.SystemClock;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tidemark consume}. */
@Command(
        name = "consume",
        description = {
            "Consume committed records from a topic.",
            "Records are in order within each partition. Ctrl-C stops and prints the record count.",
            "With --group, members share the partitions and continue at the group's offsets; records are committed once they are written to the output.",
            "With --queue, members share single records, in no fixed order; each is accepted once it is written to the output.",
            "With --decode or --value-schema, Avro, Protobuf and JSON Schema records are printed as JSON.",
            "On a terminal, control characters in records are escaped, except tabs and line feeds; a pipe or file gets the bytes.",
            "Here -o sets the start offset; use --output for the output format."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark consume orders -o start -e",
            "  tidemark consume orders --group billing -n 10 -f '%%o %%k %%v\\n'",
            "  tidemark consume orders -o @2026-03-01 -e --output json > orders.jsonl"
        })
public final class ConsumeCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final long FINISH_PATIENCE_MS = 2_000;
    private static final long COMMIT_PATIENCE_MS = 10_000;
    private static final int BUFFER_BYTES = 256 << 10;
    private static final String READER_IS_GONE = "Broken pipe";
    private static final List<String> NOT_IN_A_QUEUE =
            List.of("--group", "--offset", "--until", "--partition", "--if-no-offset", "--isolation", "--rack");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Parameters(paramLabel = "TOPIC", description = "topic to read")
    private String topic = "";

    @Option(
            names = {"-o", "--offset"},
            paramLabel = "OFFSET",
            defaultValue = "end",
            description = StartOffset.USAGE + "; default ${DEFAULT-VALUE}")
    private String offset = "end";

    @Option(
            names = {"-n", "--num"},
            paramLabel = "N",
            defaultValue = "0",
            description = "stop after this many records; default: no limit")
    private long limit;

    @Option(
            names = {"-e", "--exit"},
            description = "stop at the current end of the topic; default: wait for new records")
    private boolean exitAtEnd;

    @Option(
            names = "--until",
            paramLabel = "OFFSET",
            description =
                    "stop each partition before this offset or time (as for -o), or at its current end if that comes first; default: no limit")
    private @Nullable String until;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "P",
            description = "read only this partition; default: all, including partitions added later")
    private @Nullable Integer partition;

    @Mixin
    private PrintOptions printing = new PrintOptions();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description =
                    "read as a member of this consumer group, without -o and -p; -e then waits until the whole group reaches the end; default: no group")
    private @Nullable String group;

    @Option(
            names = "--queue",
            paramLabel = "NAME",
            description =
                    "read as a member of this queue, without -o, -p and -g; -e then waits until the queue has finished all current records; default: no queue")
    private @Nullable String queue;

    @Option(
            names = "--if-no-offset",
            paramLabel = "start|end",
            description = "where --group begins in a partition that has no committed offset; default start")
    private @Nullable Edge ifNoOffset;

    @Option(
            names = "--isolation",
            paramLabel = "read-committed|read-uncommitted",
            description =
                    "read-committed omits aborted transactions, and the log then ends at the first open one; default read-uncommitted")
    private String isolation = "read-uncommitted";

    @Option(
            names = "--rack",
            paramLabel = "RACK",
            description = "read from in-sync followers in this rack, where there are any; default: from leaders")
    private String rack = "";

    private volatile boolean stopping;

    /** The names that {@code --if-no-offset} takes. */
    enum Edge {
        start,
        end
    }

    @Override
    public Integer call() throws IOException {
        StartOffset start = StartOffset.parse(offset, new SystemClock());
        StartOffset end = end();
        RecordPrinter line = printing.printer(spec.commandLine().getParseResult());
        if (limit < 0) {
            throw new CommandFailure(ExitCode.USAGE, "-n must be a non-negative number of records, not " + limit);
        }
        checkQueueOptions();
        GroupConfig membership = membership();
        ConsumerConfig config = ConsumerConfig.of(cluster.bootstrap())
                .withIsolation(isolation())
                .withRack(rack);
        Metadata.Topic found = findTopic();
        try (Consumer consumer = Tidemark.consumer(config, cluster.tls(), cluster.tokens());
                OutputStream out = new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES)) {
            if (queue != null) {
                consumeInQueue(queue, exitAtEnd ? ends(consumer, found) : null, line, out);
            } else if (membership == null) {
                consume(consumer, new ConsumeRun(limit, begin(consumer, start, end, found), line), line, out);
            } else {
                GroupRun run = new GroupRun(
                        consumer, new SystemClock(), limit, exitAtEnd ? ends(consumer, found) : null, line);
                consumer.subscribe(membership, List.of(topic), run);
                consumeInGroup(consumer, run, line, out);
            }
        } catch (IOException e) {
            if (!READER_IS_GONE.equals(e.getMessage())) {
                throw e;
            }
            // Like head, it has read what it wanted.
        }
        return ExitCode.OK;
    }

    /** Also takes the spelling of the setting isolation.level. */
    private Isolation isolation() {
        return Stream.of(Isolation.values())
                .filter(level -> level.name().equalsIgnoreCase(isolation.replace('-', '_')))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.USAGE,
                        "--isolation must be read-committed or read-uncommitted, not " + Document.quote(isolation)));
    }

    /** Null without --until. */
    private @Nullable StartOffset end() {
        if (until != null && group != null) {
            throw new CommandFailure(ExitCode.USAGE, "--until cannot be combined with --group");
        }
        try {
            return until == null ? null : StartOffset.parse(until, new SystemClock());
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--until must be " + StartOffset.USAGE + ", not \"" + until + "\"");
        }
    }

    private void checkQueueOptions() {
        if (queue == null) {
            return;
        }
        if (queue.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--queue must not be empty");
        }
        for (String option : NOT_IN_A_QUEUE) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        option + " cannot be combined with --queue: the queue decides what its members get",
                        "tidemark group seek --queue sets its start, and tidemark config set group its settings");
            }
        }
    }

    /** Null without --group. */
    private @Nullable GroupConfig membership() {
        if (group == null) {
            if (ifNoOffset != null) {
                throw new CommandFailure(ExitCode.USAGE, "--if-no-offset requires --group");
            }
            return null;
        }
        if (group.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--group must not be empty");
        }
        if (partition != null) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--partition cannot be combined with --group: the group assigns the partitions");
        }
        if (spec.commandLine().getParseResult().hasMatchedOption("--offset")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--offset cannot be combined with --group: the group continues at its committed offsets",
                    "move them with tidemark group seek, or use --if-no-offset for a new group");
        }
        return GroupConfig.of(group)
                .withClientId("tidemark-consume")
                .withoutAutoCommit()
                .withWhenNoOffset(ifNoOffset == Edge.end ? StartAt.Edge.LATEST : StartAt.Edge.EARLIEST);
    }

    private GroupRun.Ends ends(Consumer consumer, Metadata.Topic found) {
        SortedMap<TopicPartition, Long> ends =
                consumer.offsetsAt(partitions(found), LogPosition.LATEST, cluster.timeout());
        // Other clients may never commit in an empty partition. A start at the end must be committed even there.
        if (ifNoOffset != Edge.end) {
            SortedMap<TopicPartition, Long> starts =
                    consumer.offsetsAt(ends.keySet(), LogPosition.EARLIEST, cluster.timeout());
            ends.entrySet().removeIf(end -> Objects.requireNonNull(starts.get(end.getKey())) >= end.getValue());
        }
        return new GroupRun.Ends(ends, found.topicId(), () -> findTopic().topicId());
    }

    private void consumeInGroup(Consumer consumer, GroupRun run, RecordPrinter line, OutputStream out)
            throws IOException {
        try {
            consumeAsMember(consumer::close, run, line, out);
        } catch (OffsetOutOfRangeException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    String.valueOf(e.getMessage()),
                    "tidemark group seek GROUP --to +0 moves such offsets to the nearest end of the log");
        } catch (LogTruncatedException e) {
            throw Explanation.of(e, true);
        } catch (TidemarkException e) {
            throw cluster.explain("cannot read in group " + group, e);
        }
    }

    private void consumeInQueue(String name, GroupRun.@Nullable Ends ends, RecordPrinter line, OutputStream out)
            throws IOException {
        String what = "cannot read in queue " + name;
        QueueConfig config =
                QueueConfig.of(cluster.bootstrap(), name, List.of(topic)).withClientId("tidemark-consume");
        try (Admin admin = Tidemark.admin(
                        new Admin.Settings(cluster.bootstrap(), cluster.timeout()), cluster.tls(), cluster.tokens());
                QueueConsumer<byte[], byte[]> member =
                        Tidemark.queue(config, key -> key, value -> value, cluster.tls(), cluster.tokens())) {
            Supplier<List<QueueProgress>> saved =
                    () -> cluster.answer(what, admin.groups().queueProgress(name));
            consumeAsMember(
                    member::close, new QueueRun(member, new SystemClock(), limit, ends, saved, line), line, out);
        } catch (TidemarkException e) {
            throw cluster.explain(what, e);
        }
    }

    private void consumeAsMember(Closeable consumer, MemberRun run, RecordPrinter line, OutputStream out)
            throws IOException {
        CountDownLatch finished = new CountDownLatch(1);
        // The consumer leaves the group before Ctrl-C may end the process, so that its partitions move at once.
        try (Progress shown = progress.start(mode(), "consumed", run::sample);
                consumer) {
            line.warnThrough(shown::note);
            shown.onInterrupt(() -> {
                if (!stop(run::sample, finished, shown, COMMIT_PATIENCE_MS)) {
                    shown.note("the output or the commit is blocked, so the last records may be delivered again");
                }
            });
            try {
                run.run(out, () -> stopping, shown::note);
            } catch (CommandFailure e) {
                if (stopping) {
                    // The process ends before the failure would be reported.
                    shown.note(String.valueOf(e.getMessage()));
                }
                throw e;
            }
        } finally {
            line.finish();
            finished.countDown();
        }
    }

    private SortedMap<TopicPartition, ConsumeRun.Range> begin(
            Consumer consumer, StartOffset start, @Nullable StartOffset end, Metadata.Topic found) {
        boolean bounded = exitAtEnd || end != null;
        List<TopicPartition> partitions = partitions(found);
        SortedMap<TopicPartition, Long> firsts = start.offsetsIn(consumer, partitions, cluster.timeout());
        SortedMap<TopicPartition, Long> lasts =
                bounded ? consumer.offsetsAt(partitions, LogPosition.LATEST, cluster.timeout()) : new TreeMap<>();
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        SortedMap<TopicPartition, ConsumeRun.Range> ranges = new TreeMap<>();
        firsts.forEach((each, first) -> {
            offsets.put(each.partition(), first);
            ranges.put(each, new ConsumeRun.Range(first, lasts.getOrDefault(each, Long.MAX_VALUE)));
        });
        if (start.position() == null) {
            requireInLog(consumer, ranges, start.offset());
        }
        if (end != null) {
            SortedMap<TopicPartition, Long> limits = end.offsetsIn(consumer, partitions, cluster.timeout());
            ranges.replaceAll((each, range) -> new ConsumeRun.Range(
                    range.first(), Math.min(range.end(), Objects.requireNonNull(limits.get(each)))));
        }
        if (partition == null && !bounded) {
            consumer.assignAll(topic, found.topicId(), offsets);
        } else {
            consumer.assign(topic, found.topicId(), offsets);
        }
        return ranges;
    }

    /** An empty range is never fetched, so no broker would refuse its offset. One beyond the last stable offset can be valid. */
    private void requireInLog(Consumer consumer, SortedMap<TopicPartition, ConsumeRun.Range> ranges, long offset) {
        List<TopicPartition> beyond = ranges.entrySet().stream()
                .filter(each -> each.getValue().isBeyondTheEnd())
                .map(Map.Entry::getKey)
                .toList();
        consumer.highWatermarks(beyond, cluster.timeout()).forEach((each, highWatermark) -> {
            if (offset > highWatermark) {
                throw new OffsetOutOfRangeException(
                        each, offset, consumer.endOf(each, LogPosition.EARLIEST, cluster.timeout()), highWatermark);
            }
        });
    }

    private void consume(Consumer consumer, ConsumeRun run, RecordPrinter line, OutputStream out) throws IOException {
        CountDownLatch finished = new CountDownLatch(1);
        try (Progress shown = progress.start(mode(), "consumed", run::sample)) {
            line.warnThrough(shown::note);
            shown.onInterrupt(() -> stop(run::sample, finished, shown, FINISH_PATIENCE_MS));
            while (!stopping && !run.isDone()) {
                run.print(consumer.poll(POLL), out);
                run.reached(consumer::position);
                out.flush();
            }
        } finally {
            line.finish();
            finished.countDown();
        }
    }

    /** Lets the record that is being written come to its end; returns whether the run finished in time. */
    private boolean stop(Supplier<Progress.Sample> sample, CountDownLatch finished, Progress shown, long patienceMs) {
        stopping = true;
        boolean isFinished = false;
        try {
            isFinished = finished.await(patienceMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        shown.note("interrupted: consumed " + sample.get().records() + " records");
        return isFinished;
    }

    /** Records on a terminal are progress enough. */
    private Progress.Mode mode() {
        Progress.Mode mode = progress.mode(new Output(
                printing.form(),
                Output.Headers.SHOWN,
                spec.commandLine().getOut(),
                spec.commandLine().getErr()));
        return Terminals.current().output() ? Progress.Mode.NONE : mode;
    }

    private Metadata.Topic findTopic() {
        String what = "cannot read topic " + topic;
        Metadata.Topic found = new TopicLookup(cluster, what).find(topic);
        Integer wanted = partition;
        if (wanted != null && !found.partitions().containsKey(wanted)) {
            throw TopicLookup.noPartition(what, found, wanted);
        }
        return found;
    }

    private List<TopicPartition> partitions(Metadata.Topic found) {
        Integer wanted = partition;
        return found.partitions().keySet().stream()
                .filter(number -> wanted == null || wanted.equals(number))
                .map(number -> new TopicPartition(topic, number))
                .toList();
    }
}
