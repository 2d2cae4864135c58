package io.tidemark.kafkatests;

import io.tidemark.cli.dev.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The cluster of {@code tidemark dev start}. */
public final class TidemarkCluster implements Cluster {
    private final LocalCluster local;

    public TidemarkCluster(Path directory, int brokers, Map<String, String> settings) {
        local = LocalCluster.openOrCreate(
                directory, new LocalCluster.Plan(brokers, "256m", settings, ""), System.out::println);
        try {
            start(brokers);
        } catch (RuntimeException e) {
            local.killAll();
            throw e;
        }
    }

    /** As {@link LocalCluster#start}, whose minute is too short for several brokers on a busy machine. */
    private void start(int brokers) {
        local.startZooKeeper();
        IntStream.rangeClosed(1, brokers).forEach(local::launch);
        Patience.until("the brokers are ready, or one has exited", () -> {
            List<LocalCluster.Status> all = local.status();
            return all.stream().anyMatch(each -> !each.alive())
                    || all.stream().allMatch(each -> each.readiness().equals("ready"));
        });
        IntStream.rangeClosed(1, brokers).forEach(local::awaitReady);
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
