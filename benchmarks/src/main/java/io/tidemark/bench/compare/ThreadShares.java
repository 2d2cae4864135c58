package io.tidemark.bench.compare;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How the brokers' data path is spread over threads. The data path is every thread but the JVM's own. Pure.
 *
 * @param busiest the thread with the largest share of its own broker's data path
 * @param dataPathSeconds processor time, of all brokers together
 * @param jvmSeconds the same of the threads that are left out
 * @param pools the largest first
 * @param locks of one broker, the most contended first; empty unless they were profiled
 */
record ThreadShares(
        Busiest busiest, double dataPathSeconds, double jvmSeconds, List<Pool> pools, List<LockProfile.Lock> locks) {
    /** Compilers, collector and VM services. These beginnings fit into the 15 characters that Linux keeps. */
    private static final Pattern JVM_THREAD = Pattern.compile("(C[12] Compiler|Sweeper thread|GC Thread|G1 |VM |"
            + "Service Thread|Monitor Deflati|Signal Dispatch|Attach Listener|AsyncLog Thread).*");

    /** A thread below this share of its pool's busiest one counts as idle. */
    private static final double IDLE_SHARE = 0.05;

    /** The processor time of one thread within a window. */
    record ThreadTime(int broker, String name, double seconds) {}

    record Busiest(int broker, String name, double percent) {}

    /**
     * Threads whose names differ in numbers only.
     *
     * @param percent of all brokers' data path
     * @param busyThreads the most that one broker has
     * @param busiestPercent the largest share that one of them has of its broker's data path
     */
    record Pool(String name, double percent, int busyThreads, double busiestPercent) {}

    /** @throws JobFailure if the data path has used no time */
    static ThreadShares of(List<ThreadTime> threads, List<LockProfile.Lock> locks) {
        List<ThreadTime> dataPath = threads.stream()
                .filter(thread ->
                        thread.seconds > 0 && !JVM_THREAD.matcher(thread.name).matches())
                .toList();
        Map<Integer, Double> byBroker = dataPath.stream()
                .collect(Collectors.groupingBy(ThreadTime::broker, Collectors.summingDouble(ThreadTime::seconds)));
        Busiest busiest = busiest(dataPath, byBroker);
        double total = seconds(dataPath);
        List<Pool> pools = dataPath.stream()
                .collect(Collectors.groupingBy(thread -> pool(thread.name), TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(pool -> new Pool(
                        pool.getKey(),
                        100 * seconds(pool.getValue()) / total,
                        busyThreads(pool.getValue()),
                        busiest(pool.getValue(), byBroker).percent))
                .sorted(Comparator.comparingDouble(Pool::percent).reversed())
                .toList();
        return new ThreadShares(busiest, total, seconds(threads) - total, pools, locks);
    }

    private static Busiest busiest(List<ThreadTime> threads, Map<Integer, Double> byBroker) {
        return threads.stream()
                .map(thread -> new Busiest(
                        thread.broker, thread.name, 100 * thread.seconds / byBroker.getOrDefault(thread.broker, 0.0)))
                .max(Comparator.comparingDouble(Busiest::percent))
                .orElseThrow(() -> new JobFailure("/proc/PID/task/*/schedstat shows no processor time of any broker"));
    }

    private static int busyThreads(List<ThreadTime> pool) {
        double most = pool.stream().mapToDouble(ThreadTime::seconds).max().orElse(0);
        return pool.stream()
                .filter(thread -> thread.seconds >= IDLE_SHARE * most)
                .collect(Collectors.groupingBy(ThreadTime::broker, Collectors.counting()))
                .values()
                .stream()
                .mapToInt(Long::intValue)
                .max()
                .orElse(0);
    }

    private static String pool(String thread) {
        return thread.replaceAll("[-_# ]*[0-9]+", "");
    }

    private static double seconds(List<ThreadTime> threads) {
        return threads.stream().mapToDouble(ThreadTime::seconds).sum();
    }
}
