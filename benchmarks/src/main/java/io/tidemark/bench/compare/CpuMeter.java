package io.tidemark.bench.compare;

import io.tidemark.bench.compare.ProcFs.Ticks;
import io.tidemark.bench.compare.Usage.Cpu;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Measures the {@link Usage} from its creation on. Used by one thread. */
final class CpuMeter {
    private final ProcFs proc;
    private final Clock clock;
    private final Machine machine;
    private final Collection<Long> cluster;
    private final long client;
    private final Map<Long, Ticks> latest = new HashMap<>();
    private final Map<Long, Ticks> first;
    private final Map<Long, Ticks> firstThreads;
    private final long startNs;
    private final long startBusy;

    /**
     * The machine.
     *
     * @param cores that work at the same time
     * @param ticksPerSecond in which Linux counts
     */
    record Machine(int cores, long ticksPerSecond) {}

    /** Takes process ids. The totals are read before the threads, which take longer. */
    CpuMeter(ProcFs proc, Clock clock, Machine machine, Collection<Long> cluster, long client) throws IOException {
        this.proc = proc;
        this.clock = clock;
        this.machine = machine;
        this.cluster = cluster;
        this.client = client;
        sample();
        this.first = Map.copyOf(latest);
        this.startNs = clock.monotonicNs();
        this.startBusy = proc.busyTicks();
        this.firstThreads = threads();
    }

    /** Reads the totals, so that what a broker used before it is killed is not counted as other load. */
    void sample() {
        cluster.forEach(pid -> proc.ticks(pid).ifPresent(ticks -> latest.put(pid, ticks)));
        proc.ticks(client).ifPresent(ticks -> latest.put(client, ticks));
    }

    Usage usage() throws IOException {
        sample();
        double wall = (clock.monotonicNs() - startNs) / 1e9;
        double busy = seconds(proc.busyTicks() - startBusy);
        Cpu clusterCpu = cluster.stream().map(this::used).reduce(Cpu.ZERO, Cpu::plus);
        Map<String, Cpu> groups = new TreeMap<>();
        threads().forEach((id, ticks) -> groups.merge(group(ticks.name()), since(firstThreads, id, ticks), Cpu::plus));
        groups.values().removeIf(cpu -> cpu.total() == 0);
        double clientSeconds = used(client).total();
        double other = Math.max(0, busy - clusterCpu.total() - clientSeconds);
        return new Usage(wall, clusterCpu, groups, clientSeconds, 100 * other / Math.max(wall * machine.cores(), 1e-9));
    }

    private static String group(String thread) {
        return thread.replaceAll("[-# 0-9]+$", "");
    }

    private Map<Long, Ticks> threads() {
        Map<Long, Ticks> all = new HashMap<>();
        cluster.forEach(pid -> all.putAll(proc.threads(pid)));
        return all;
    }

    private Cpu used(long pid) {
        return since(first, pid, latest.getOrDefault(pid, Ticks.NONE));
    }

    private Cpu since(Map<Long, Ticks> earlier, long id, Ticks now) {
        Ticks before = earlier.getOrDefault(id, Ticks.NONE);
        return new Cpu(seconds(now.user() - before.user()), seconds(now.system() - before.system()));
    }

    private double seconds(long ticks) {
        return (double) ticks / machine.ticksPerSecond();
    }
}
