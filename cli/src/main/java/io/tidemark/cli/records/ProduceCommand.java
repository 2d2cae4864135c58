package io.tidemark.cli.records;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.ReadsBatch;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Terminals;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Acks;
import io.tidemark.record.Codec;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tidemark produce}: each line becomes a record. */
@Command(
        name = "produce",
        description = {
            "Produce each input line as a record.",
            "Each line's raw bytes become the record value, unless -K, -f or --input json is given. Reads standard input unless --from-file is given.",
            "With --value-subject or --value-schema, values are JSON that is encoded; if a line does not fit, nothing is sent.",
            "Exit code 1 if any line was not acknowledged, including after Ctrl-C; the report then counts the lines that were rejected, in doubt and never sent."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark produce orders --from-file orders.txt",
            "  echo id7:paid | tidemark produce orders -K : -H source=shell",
            "  tidemark produce copy --input json --from-file orders.jsonl -z lz4"
        })
public final class ProduceCommand implements Callable<Integer>, ReadsBatch {
    private static final Duration INTERRUPT_PATIENCE = Duration.ofSeconds(5);
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Parameters(paramLabel = "TOPIC", description = "topic to write to")
    private String topic = "";

    @Option(names = "--from-file", paramLabel = "FILE", description = "file to read; default: standard input")
    private @Nullable Path file;

    @Option(
            names = "--acks",
            paramLabel = "ACKS",
            defaultValue = "all",
            description = "0, 1 or all; default ${DEFAULT-VALUE}")
    private String acks = "all";

    @Mixin
    private OneRecord one = new OneRecord();

    @Mixin
    private InputOptions input = new InputOptions();

    @Mixin
    private EncodingOption encoding = new EncodingOption();

    @Option(
            names = {"-z", "--compression"},
            paramLabel = "CODEC",
            defaultValue = "none",
            description = "none, gzip, snappy, lz4 or zstd; default ${DEFAULT-VALUE}")
    private String compression = "none";

    @Option(
            names = "--rate",
            paramLabel = "R",
            defaultValue = "0",
            description = "maximum records per second; default: no limit")
    private double rate;

    @Option(
            names = "--stream",
            description = "with a schema or a type, send each line at once; default: check the whole input first")
    private boolean stream;

    @Mixin
    private DryRun dryRun = new DryRun();

    private final ProduceTally tally = new ProduceTally();

    /** Held from a send until it is counted, so that a report after Ctrl-C never calls a sent line unsent. */
    private final Object sending = new Object();

    private boolean reported;
    private Runnable onBatchDropped = () -> {};

    @Override
    public void onBatchDropped(Runnable listener) {
        onBatchDropped = listener;
    }

    @Override
    public Integer call() throws IOException {
        if (rate < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--rate must not be negative");
        }
        ProducerConfig config =
                ProducerConfig.of(cluster.bootstrap()).withAcks(acks()).withCodec(codec());
        one.check(spec.commandLine().getParseResult(), input);
        input.loadSchemas();
        if (one.isGiven()) {
            produceOne(config);
        } else {
            produceLines(config);
        }
        return tally.isSuccess() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** The console runs this in its own process, so it reads no standard input and sets no shutdown hook. */
    private void produceOne(ProducerConfig config) {
        ProducerRecord record;
        TargetTopic target;
        try {
            var completer = input.completer(topic);
            InputRecord parts = one.read(cluster);
            if (parts.detach()) {
                onBatchDropped.run();
            }
            record = completer.apply(parts);
            target = TargetTopic.find(cluster, topic, input.partition());
            target.check(record);
        } catch (IllegalArgumentException e) {
            throw RecordInput.refusal(String.valueOf(e.getMessage()));
        }
        if (dryRun.isAsked()) {
            preview(target, shown -> shown.add(record));
            return;
        }
        Duration timeout = cluster.timeout();
        ProducerConfig.Times times = new ProducerConfig.Times(Duration.ZERO, timeout, timeout, timeout);
        try (Producer producer = producer(config.withTimes(times), target)) {
            producer.send(record, tally::completedOnly);
            tally.sent();
            producer.flush();
        } catch (TidemarkException e) {
            throw cluster.explain("cannot write to topic " + topic, e);
        }
        tally.report(output.output(), topic, 1, true);
    }

    private void produceLines(ProducerConfig config) throws IOException {
        InputOptions.Parser parser = input.parser(topic);
        if (input.isText()) {
            encoding.convertByDefault();
        }
        Output out = output.output();
        // Opened first: what cannot be read needs no producer.
        try (InputStream in = open()) {
            InputStream converted = encoding.apply(in);
            TargetTopic target = dryRun.isAsked()
                    ? TargetTopic.find(cluster, topic, input.partition())
                    : TargetTopic.findOrAssume(cluster, topic, input.partition());
            RecordInput records = new RecordInput(input, parser, encoding, target);
            if (dryRun.isAsked()) {
                preview(
                        target,
                        shown -> records.checkAll(converted, OutputStream.nullOutputStream(), shown::add, out::note));
            } else if (stream || !input.encodes()) {
                produce(producer(config, target), records.lines(converted), records);
            } else {
                if (file == null) {
                    out.progress("records are sent when the input has ended; --stream sends each at once");
                }
                try (InputStream checked = records.checked(converted, out::note)) {
                    produce(producer(config, target), records.lines(checked), records);
                }
            }
        }
    }

    private void preview(TargetTopic target, Consumer<ProducePreview> fill) {
        ProducePreview preview = new ProducePreview(target, input.encoders());
        fill.accept(preview);
        preview.report(output.output());
    }

    private Producer producer(ProducerConfig config, TargetTopic target) {
        ProducerConfig.Limits usual = config.limits();
        ProducerConfig.Limits limits = new ProducerConfig.Limits(
                usual.batchBytes(), target.maxBatchBytes(), usual.bufferBytes(), usual.inFlight());
        return Tidemark.producer(config.withLimits(limits), cluster.tls(), cluster.tokens());
    }

    private void produce(Producer producer, LineReader lines, RecordInput records) throws IOException {
        long sizeBytes = file == null ? 0 : Files.size(file);
        try (Progress shown = progress.start(mode(), "acknowledged", () -> tally.sample(sizeBytes));
                producer) {
            shown.onInterrupt(() -> stop(producer, lines));
            try {
                sendAll(producer, lines, records, shown);
            } catch (TidemarkException e) {
                tally.stop(e);
            } catch (IOException | IllegalArgumentException e) {
                tally.stop(records.explain(e));
            } catch (OutOfMemoryError e) {
                // One large array could not be allocated. The user still needs to know which lines were written.
                tally.stop(RecordInput.NO_MEMORY);
            }
            // An interrupt can end a flush early and report why records failed, but not a close that has begun.
            producer.flush();
            shown.end();
            report(lines);
        }
    }

    /** Who types the records sees how it goes. */
    private Progress.Mode mode() {
        return isTyped() ? Progress.Mode.NONE : progress.mode(output.output());
    }

    private boolean isTyped() {
        return file == null && Terminals.current().input();
    }

    /** Records in flight may still be acknowledged. This thread reports, because the sending thread may be blocked in a read. */
    private void stop(Producer producer, LineReader lines) {
        tally.stop("interrupted");
        producer.close(INTERRUPT_PATIENCE);
        report(lines);
        Runtime.getRuntime().halt(ExitCode.FAILED);
    }

    private void sendAll(Producer producer, LineReader lines, RecordInput records, Progress shown) throws IOException {
        Pacer pacer = new Pacer(new SystemClock(), rate);
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            long number = lines.lines();
            int sizeBytes = line.length + 1;
            ProducerRecord record = records.parse(line, number, shown::note);
            if (record == null) {
                tally.skipped();
                continue;
            }
            pacer.awaitNext();
            synchronized (sending) {
                producer.send(record, (where, offset, failure) -> tally.completed(number, sizeBytes, failure));
                tally.sent();
            }
        }
    }

    private void report(LineReader lines) {
        synchronized (sending) {
            if (reported) {
                return;
            }
            reported = true;
            if (tally.isStopped() && !isTyped()) {
                lines.countRest(COUNT_TIMEOUT);
            }
            boolean counted = lines.isAtEnd() || isTyped();
            tally.report(output.output(), topic, lines.lines(), counted);
        }
    }

    private InputStream open() throws IOException {
        Path from = file;
        if (from == null) {
            return System.in;
        }
        try {
            return Files.newInputStream(from);
        } catch (NoSuchFileException e) {
            throw new CommandFailure(ExitCode.FAILED, "no such file: " + from);
        }
    }

    private Acks acks() {
        return switch (acks.toLowerCase(Locale.ROOT)) {
            case "0", "none" -> Acks.NONE;
            case "1", "leader" -> Acks.LEADER;
            case "all", "-1" -> Acks.ALL;
            default -> throw new CommandFailure(ExitCode.USAGE, "--acks must be 0, 1 or all, not " + acks);
        };
    }

    private Codec codec() {
        try {
            return Codec.parse(compression);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--compression: " + e.getMessage());
        }
    }
}
