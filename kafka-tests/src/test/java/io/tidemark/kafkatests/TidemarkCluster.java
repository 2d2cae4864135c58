package io.tidemark.kafkatests;

import io.tidemark.cli.dev.LocalCluster;
import java.nio.file.Path;
import java.util.Map;

/** The cluster of {@code tidemark dev start}. */
public final class TidemarkCluster implements Cluster {
    private final LocalCluster local;

    public TidemarkCluster(Path directory, int brokers, Map<String, String> settings) {
        local = LocalCluster.openOrCreate(
                directory, new LocalCluster.Plan(brokers, "256m", settings, ""), System.out::println);
        try {
            local.start();
        } catch (RuntimeException e) {
            local.killAll();
            throw e;
        }
    }

    /** For gRPC's addresses, and to stop or kill brokers. */
    public LocalCluster local() {
        return local;
    }

    @Override
    public String bootstrap() {
        return local.kafkaBootstrap();
    }

    @Override
    public void close() {
        local.killAll();
    }
}
