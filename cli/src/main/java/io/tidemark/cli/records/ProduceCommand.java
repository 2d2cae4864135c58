package io.tidemark.cli.records;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Terminals;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Acks;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducedLimits;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark produce}: each line becomes a record. */
@Command(
        name = "produce",
        description = {
            "Produce each input line as a record.",
            "Each line's raw bytes become the record value, unless -K, -f or --input json is given. Reads standard input unless --from-file is given.",
            "Exit code 1 if any line was not acknowledged, including after Ctrl-C; the report then counts the lines that were rejected, in doubt and never sent."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark produce orders --from-file orders.txt",
            "  echo id7:paid | tidemark produce orders -K : -H source=shell",
            "  tidemark produce copy --input json --from-file orders.jsonl -z lz4"
        })
public final class ProduceCommand implements Callable<Integer> {
    private static final Duration INTERRUPT_PATIENCE = Duration.ofSeconds(5);
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LIMIT_TIMEOUT = Duration.ofSeconds(2);
    private static final String MORE_HEAP = "; raise the heap, as in TIDEMARK_HEAP_OPTS=-Xmx4g";

    /** A line is in memory several times on its way into a request. */
    private static final int HEAP_PER_LINE_BYTE = 4;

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

    private final ProduceTally tally = new ProduceTally();

    /** Held from a send until it is counted, so that a report after Ctrl-C never calls a sent line unsent. */
    private final Object sending = new Object();

    private boolean reported;
    private String tooLongAdvice = "";

    @Override
    public Integer call() throws IOException {
        if (rate < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--rate must not be negative");
        }
        ProducerConfig config =
                ProducerConfig.of(cluster.bootstrap()).withAcks(acks()).withCodec(codec());
        InputOptions.Parser parser = input.parser(topic);
        if (input.isJson()) {
            encoding.convertByDefault();
        }
        // Opened first: what cannot be read needs no producer.
        try (InputStream in = open()) {
            InputStream converted = encoding.apply(in);
            int maxBatchBytes = Math.min(cluster.talk(this::checkTopic), ProducedLimits.MAX_BATCH_BYTES);
            LineReader lines = lines(converted, maxBatchBytes);
            ProducerConfig.Limits usual = config.limits();
            ProducerConfig.Limits limits =
                    new ProducerConfig.Limits(usual.batchBytes(), maxBatchBytes, usual.bufferBytes(), usual.inFlight());
            produce(Tidemark.producer(config.withLimits(limits), cluster.tls(), cluster.tokens()), lines, parser);
        }
        return tally.isSuccess() ? ExitCode.OK : ExitCode.FAILED;
    }

    /**
     * Reports a typing error at once, and returns the largest batch that the topic takes. A broker that does not respond in time is the
     * producer's concern: it tries others.
     */
    private int checkTopic(Admin admin) {
        String what = "cannot write to topic " + topic;
        try {
            Metadata.Topic found = new TopicLookup(cluster, what).find(admin, topic);
            Integer wanted = input.partition();
            if (wanted != null && !found.partitions().containsKey(wanted)) {
                throw TopicLookup.noPartition(what, found, wanted);
            }
            return Math.min(found.maxBatchBytes(), effectiveMaxBatchBytes(admin));
        } catch (CommandFailure e) {
            if (e.exitCode() != ExitCode.TIMED_OUT) {
                throw e;
            }
            return Integer.MAX_VALUE;
        }
    }

    /** Metadata lacks a limit that the topic inherits. If the broker does not respond, the leaders enforce it alone. */
    private int effectiveMaxBatchBytes(Admin admin) {
        return admin.describeCluster()
                .thenCompose(metadata -> admin.describeConfigs(
                        Objects.requireNonNull(metadata.brokers().get(metadata.answeredBy()))
                                .client(),
                        topic))
                .thenApply(entries -> entries.stream()
                        .filter(entry -> entry.key().equals("max.message.bytes"))
                        .map(entry -> Integer.parseInt(entry.value()))
                        .findFirst()
                        .orElseThrow())
                .orTimeout(LIMIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Integer.MAX_VALUE)
                .join();
    }

    private LineReader lines(InputStream in, int maxBatchBytes) {
        long byTopic = input.maxLineBytes(maxBatchBytes);
        long byHeap = Runtime.getRuntime().maxMemory() / HEAP_PER_LINE_BYTE;
        tooLongAdvice = byHeap < byTopic
                ? MORE_HEAP
                : ", and the topic takes batches of at most " + maxBatchBytes + " bytes (max.message.bytes)";
        return new LineReader(in, (int) Math.min(byTopic, byHeap));
    }

    private void produce(Producer producer, LineReader lines, InputOptions.Parser parser) throws IOException {
        long sizeBytes = file == null ? 0 : Files.size(file);
        try (Progress shown = progress.start(mode(), "acknowledged", () -> tally.sample(sizeBytes));
                producer) {
            shown.onInterrupt(() -> stop(producer, lines));
            try {
                sendAll(producer, lines, parser, shown);
            } catch (TidemarkException e) {
                tally.stop(e);
            } catch (LineReader.TooLongException e) {
                tally.stop(e.getMessage() + tooLongAdvice);
            } catch (IOException | IllegalArgumentException e) {
                tally.stop(String.valueOf(e.getMessage()));
            } catch (OutOfMemoryError e) {
                // One large array could not be allocated. The user still needs to know which lines were written.
                tally.stop("it does not fit in memory" + MORE_HEAP);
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

    private void sendAll(Producer producer, LineReader lines, InputOptions.Parser parser, Progress shown)
            throws IOException {
        Pacer pacer = new Pacer(new SystemClock(), rate);
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            long number = lines.lines();
            int sizeBytes = line.length + 1;
            encoding.check(line, number, shown::note);
            ProducerRecord record = parser.parse(line);
            if (record == null) {
                tally.skipped();
                continue;
            }
            input.check(line, record, number, shown::note);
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
