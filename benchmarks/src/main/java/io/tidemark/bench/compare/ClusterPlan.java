package io.tidemark.bench.compare;

import io.tidemark.runtime.Clock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the clusters are set up.
 *
 * @param distribution of Tidemark
 * @param kafkaJars the directory with Kafka's broker and its libraries
 * @param heap of each broker, such as 1g
 * @param settings KEY=VALUE, for the brokers of both systems
 * @param jvmFlags for the brokers of both systems
 * @param certificates the directory that {@code certs.sh} has filled, for mutual TLS; null for plaintext
 */
record ClusterPlan(
        Path distribution,
        Path kafkaJars,
        String heap,
        List<String> settings,
        Tuning tuning,
        List<String> jvmFlags,
        @Nullable Path certificates) {
    /**
     * What applies to Tidemark alone.
     *
     * @param zooKeepers servers of its ensemble; one is that of {@code tidemark dev}
     * @param environment of {@code tidemark dev}
     * @param settings KEY=VALUE
     */
    record Tuning(int zooKeepers, Map<String, String> environment, List<String> settings) {
        static final Tuning NONE = new Tuning(1, Map.of(), List.of());
    }

    ClusterPlan withCertificates(Path directory) {
        return new ClusterPlan(distribution, kafkaJars, heap, settings, tuning, jvmFlags, directory);
    }

    /** The brokers size themselves as on a machine with so many processors. */
    ClusterPlan withProcessors(int count) {
        List<String> flags = List.of("-XX:ActiveProcessorCount=" + count);
        return new ClusterPlan(distribution, kafkaJars, heap, settings, tuning, flags, certificates);
    }

    /** @param directory of the cluster, which does not exist yet */
    Contender contender(String system, Path directory, Tool tool, Clock clock) {
        ProcFs proc = new ProcFs(Path.of("/proc"));
        return system.equals(Settings.KAFKA)
                ? new KafkaContender(directory, this, tool, proc, clock)
                : new TidemarkContender(system, directory, this, tool, proc);
    }
}
