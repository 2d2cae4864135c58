package io.tidemark.bench.costs;

import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Counts what the brokers of one cluster do during a load. */
final class CostMeter {
    private static final int PERF_ATTEMPTS = 5;

    private final List<String> perfOptions;
    private final List<Long> pids;
    private final Path directory;
    private final Clock clock;
    private final Allocations allocations;

    record Window(Cost total, double seconds, long requests) {
        Cost perSecond() {
            return total.dividedBy(seconds);
        }

        Cost perRequest(Window idle) {
            return total.less(idle.perSecond(), seconds).dividedBy((double) requests);
        }
    }

    CostMeter(List<String> perfOptions, List<Long> pids, Path directory, Clock clock) throws IOException {
        this.perfOptions = perfOptions;
        this.pids = pids;
        this.directory = directory;
        this.clock = clock;
        allocations = new Allocations(directory);
        // The first reading is slow, and loads classes, which can undo compiled code.
        allocations.read(pids);
    }

    /** @param load returns the number of its requests */
    Window count(String name, Callable<Long> load) throws Exception {
        Perf perf = startPerf(directory.resolve(name + ".csv"));
        long startNs = clock.monotonicNs();
        Map<String, Long> before = allocations.read(pids);
        long requests = load.call();
        long bytes = Allocations.between(before, allocations.read(pids));
        perf.stop();
        double seconds = (clock.monotonicNs() - startNs) / 1e9;
        return new Window(PerfEvents.parse(perf.awaitOutput(), bytes), seconds, requests);
    }

    /** It fails if one of the threads ends before its counters are open. */
    private Perf startPerf(Path output) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return new Perf(perfOptions, countedThreads(), output);
            } catch (IOException e) {
                if (attempt == PERF_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private List<String> countedThreads() throws IOException {
        List<String> ids = new ArrayList<>();
        for (long pid : pids) {
            try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid + "/task"))) {
                tasks.filter(CostMeter::isCounted)
                        .forEach(task -> ids.add(task.getFileName().toString()));
            }
        }
        return ids;
    }

    /** Not the JIT compilers, whose work ends in a warm broker, nor the thread that runs the agent. */
    static boolean isCounted(Path task) {
        try {
            return !Files.readString(task.resolve("comm")).strip().matches("C[12] Compiler.*|Attach Listener");
        } catch (IOException gone) {
            return false;
        }
    }
}
