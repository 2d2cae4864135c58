package io.tidemark.bench.pauses;

import io.tidemark.bench.disk.Workspace;
import io.tidemark.bench.logs.Batches;
import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command. Ends with 0 if everything was measured, whatever came out of it. */
@Command(
        name = "log-pauses",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        description = {
            "Appends to a log at a fixed rate: while it is otherwise idle, while its segments are deleted,",
            "and while it is compacted; in turn, round after round."
        },
        footer = {
            "",
            "Examples:",
            "  benchmarks/log-pauses --dir /tmp/pauses --quick          smoke test (figures are not meaningful)",
            "  benchmarks/log-pauses --dir /tmp/pauses                  the whole table",
            "  benchmarks/log-pauses --dir /tmp/pauses --kafka          the same for Kafka's log"
        })
public final class LogPauses implements Callable<Integer> {
    private static final int MEBIBYTE = 1 << 20;
    private static final int BATCH_BYTES = 16 << 10;
    private static final int KEYS = 1 << 20;
    private static final int QUICK_MEBIBYTES = 64;
    private static final int QUICK_SEGMENT_MEBIBYTES = 16;

    /** How often a batch comes again in what the cleaner goes through. */
    private static final int REPEATED = 16;

    private static final Duration QUICK_IDLE = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Clock clock = new SystemClock();

    @Option(
            names = "--dir",
            required = true,
            description = "directory on the disk to measure; files written there are deleted")
    private Path directory = Path.of(".");

    @Option(names = "--rounds", defaultValue = "5", description = "rounds per measurement; default 5")
    private int rounds;

    @Option(names = "--rate", defaultValue = "2000", description = "appends of 16 KiB per second; default 2000")
    private int perSecond;

    @Option(names = "--delete-mib", defaultValue = "2048", description = "MiB deleted per round; default 2048")
    private int deleteMebibytes;

    @Option(names = "--clean-mib", defaultValue = "1024", description = "MiB cleaned per round; default 1024")
    private int cleanMebibytes;

    @Option(names = "--segment-mib", defaultValue = "256", description = "size of a segment; default 256")
    private int segmentMebibytes;

    @Option(names = "--idle-seconds", defaultValue = "8", description = "minimum idle seconds per round; default 8")
    private int idleSeconds;

    @Option(
            names = "--control",
            description = "add a control row: appends beside a CPU-bound thread that touches no log")
    private boolean control;

    @Option(names = "--kafka", description = "measure the log of Kafka 3.9.1 instead of Tidemark's")
    private boolean kafka;

    @Option(names = "--quick", description = "smoke test: one round with small logs")
    private boolean quick;

    /** Runs the command. */
    public static void main(String[] words) {
        System.exit(new CommandLine(new LogPauses()).execute(words));
    }

    @Override
    public Integer call() throws IOException {
        ExecutorService others = Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task, "disturbance");
            thread.setDaemon(true);
            return thread;
        });
        PausesTable table;
        try (Workspace workspace = Workspace.below(directory, "log-pauses");
                BrokerLogs logs = logs(workspace.path())) {
            table = new PausesTable(measure(logs, others));
        } finally {
            others.shutdown();
        }
        System.out.println(kafka ? "Kafka 3.9.1" : "Tidemark");
        System.out.print(table.columns().text());
        System.out.println();
        System.out.print(table.columns().markdown());
        if (quick) {
            System.out.println("--quick: these figures are not meaningful");
        }
        return 0;
    }

    private List<PausesTable.Line> measure(BrokerLogs logs, ExecutorService others) throws IOException {
        AppendLoad load = new AppendLoad(clock, perSecond, LIMIT);
        List<PausesTable.Line> lines = new ArrayList<>();
        List<Disturbance> disturbances = disturbances(logs);
        for (Disturbance disturbance : disturbances) {
            lines.add(new PausesTable.Line(disturbance.what(), new Latencies(), new Latencies()));
        }
        List<Duration> lengths = new ArrayList<>(Collections.nCopies(disturbances.size(), idleTime()));
        // The first round is the compiler's.
        for (int round = 0; round <= (quick ? 1 : rounds); round++) {
            for (int i = 0; i < disturbances.size(); i++) {
                Disturbance disturbance = disturbances.get(i);
                disturbance.prepare();
                Latencies idle = load.idle(disturbance.log(), lengths.get(i));
                Latencies beside = load.beside(disturbance, others);
                // What the cleaner has replaced would else go beside the next idle stretch.
                disturbance.log().awaitUnlinked();
                // The longer stretch would else meet more of the machine's own stalls, and more rolls.
                lengths.set(
                        i,
                        Collections.max(List.of(
                                idleTime(), Duration.ofSeconds(beside.count()).dividedBy(perSecond))));
                if (round > 0) {
                    lines.get(i).idle().add(idle);
                    lines.get(i).beside().add(beside);
                }
                System.err.printf(
                        "log-pauses: round %d, %s: p99.9 idle %.3f ms, beside %.3f ms%n",
                        round, disturbance.what(), idle.fromDueMs(99.9), beside.fromDueMs(99.9));
            }
        }
        return lines;
    }

    private List<Disturbance> disturbances(BrokerLogs logs) {
        List<ByteBuffer> batches = batches();
        AppendedLog shortened = new AppendedLog(logs.create(CleanupPolicy.DELETE), batches);
        AppendedLog cleaned = new AppendedLog(logs.create(CleanupPolicy.COMPACT), batches);
        List<Disturbance> all = new ArrayList<>();
        all.add(new Deletion(shortened, mebibytes(deleteMebibytes)));
        all.add(new Cleaning(cleaned, mebibytes(cleanMebibytes)));
        if (control) {
            all.add(new Computing(shortened, clock, idleTime().multipliedBy(2)));
        }
        return all;
    }

    /** Different ones, so that most of what the cleaner reads stays the last of its key for a while. */
    private List<ByteBuffer> batches() {
        Batches source = new Batches(BATCH_BYTES);
        int count = (int) (mebibytes(cleanMebibytes) / BATCH_BYTES / REPEATED);
        return IntStream.range(0, Math.max(1, count))
                .mapToObj(each -> source.keyed(KEYS))
                .toList();
    }

    private BrokerLogs logs(Path logDirectory) {
        int bytes = Math.multiplyExact(quick ? QUICK_SEGMENT_MEBIBYTES : segmentMebibytes, MEBIBYTE);
        return kafka ? new KafkaLogs(logDirectory, bytes) : new TidemarkLogs(logDirectory, bytes);
    }

    private long mebibytes(int count) {
        return (long) (quick ? Math.min(count, QUICK_MEBIBYTES) : count) * MEBIBYTE;
    }

    private Duration idleTime() {
        return quick ? QUICK_IDLE : Duration.ofSeconds(idleSeconds);
    }
}
