package io.tidemark.bench.compare;

import java.util.Map;

/**
 * Who used the processors during an interval.
 *
 * @param cluster the brokers and their ZooKeeper, compiler threads included
 * @param threads of the cluster, by name without its numbers; lacks threads that exited meanwhile
 * @param otherPercent of all cores, used by everything else: the other system's idle cluster too
 */
record Usage(double wallSeconds, Cpu cluster, Map<String, Cpu> threads, double clientSeconds, double otherPercent) {
    static final Usage NONE = new Usage(0, Cpu.ZERO, Map.of(), 0, 0);

    /** A cluster is steady when its compiler threads have less than this share of its processor time. */
    static final double STEADY_COMPILER_PERCENT = 5;

    /** Processor time in seconds. */
    record Cpu(double user, double system) {
        static final Cpu ZERO = new Cpu(0, 0);

        Cpu plus(Cpu other) {
            return new Cpu(user + other.user, system + other.system);
        }

        double total() {
            return user + system;
        }
    }

    double compilerPercent() {
        double compilers = threads.entrySet().stream()
                .filter(group -> group.getKey().matches("C[12] Compiler.*"))
                .mapToDouble(group -> group.getValue().total())
                .sum();
        return compilers == 0 ? 0 : 100 * compilers / cluster.total();
    }

    /** With the processor time of a second client, which was counted as other load. */
    Usage withClient(double seconds, int cores) {
        double percent = 100 * seconds / (wallSeconds * cores);
        return new Usage(wallSeconds, cluster, threads, clientSeconds + seconds, Math.max(0, otherPercent - percent));
    }

    boolean isSteady() {
        return cluster.total() > 0 && compilerPercent() < STEADY_COMPILER_PERCENT;
    }
}
