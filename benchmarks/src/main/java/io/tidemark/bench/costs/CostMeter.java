package io.tidemark.bench.costs;

import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Counts what the brokers of one cluster do during a load. */
final class CostMeter {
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
        // The agent runs outside the counters, since it makes system calls.
        Map<String, Long> before = allocations.read(pids);
        Perf perf = new Perf(perfOptions, pids, directory.resolve(name + ".csv"));
        long startNs = clock.monotonicNs();
        long requests = load.call();
        perf.stop();
        double seconds = (clock.monotonicNs() - startNs) / 1e9;
        long bytes = Allocations.between(before, allocations.read(pids));
        return new Window(PerfEvents.parse(perf.awaitOutput(), bytes), seconds, requests);
    }
}
