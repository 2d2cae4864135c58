package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Address;
import io.tidemark.runtime.Clock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the clusters are set up.
 *
 * @param distribution of Tidemark
 * @param kafkaJars the directory with Kafka's broker and its libraries
 * @param heap of each broker, such as 1g
 * @param settings KEY=VALUE, for the brokers of both systems
 * @param jvmFlags for the brokers of both systems
 * @param tls null for plaintext
 */
record ClusterPlan(
        Path distribution,
        Path kafkaJars,
        String heap,
        List<String> settings,
        Tuning tuning,
        List<String> jvmFlags,
        @Nullable Tls tls) {
    /**
     * Mutual TLS between the brokers, and TLS for clients.
     *
     * @param certificates the directory that {@code certs.sh} has filled
     * @param sasl whether Kafka's clients log in with a password instead of a certificate
     */
    record Tls(Path certificates, boolean sasl) {}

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

    ClusterPlan withTls(Tls other) {
        return new ClusterPlan(distribution, kafkaJars, heap, settings, tuning, jvmFlags, other);
    }

    ClusterPlan withSettings(List<String> more) {
        List<String> all = Stream.concat(settings.stream(), more.stream()).toList();
        return new ClusterPlan(distribution, kafkaJars, heap, all, tuning, jvmFlags, tls);
    }

    boolean usesSasl() {
        return tls != null && tls.sasl();
    }

    Address address(boolean grpc, String bootstrap) {
        return new Address(
                grpc, bootstrap, tls == null ? null : tls.certificates().toString(), usesSasl());
    }

    /** The brokers size themselves as on a machine with so many processors. */
    ClusterPlan withProcessors(int count) {
        List<String> flags = Stream.concat(jvmFlags.stream(), Stream.of("-XX:ActiveProcessorCount=" + count))
                .toList();
        return new ClusterPlan(distribution, kafkaJars, heap, settings, tuning, flags, tls);
    }

    /** @param directory of the cluster, which does not exist yet */
    Contender contender(String system, Path directory, Tool tool, Clock clock) {
        ProcFs proc = new ProcFs(Path.of("/proc"));
        return system.equals(Settings.KAFKA)
                ? new KafkaContender(directory, this, tool, proc, clock)
                : new TidemarkContender(system, directory, this, tool, proc);
    }
}
