package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.tidemark.kafkatests.GreedyClients.Greedy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Eight clients with byte quotas, for a minute. {@link QuotasIT} has a short form. */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class QuotaRatesIT {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Test
    void shouldKeepEachClientWithinATenthOfItsQuota(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (QuotaCluster cluster = new QuotaCluster(directory.resolve("cluster"));
                GreedyClients clients = new GreedyClients(cluster.brokers, directory)) {
            cluster.prepareForGreedyClients(70_000_000);
            clients.start();
            for (Greedy client : Greedy.values()) {
                await(client + " to use up its burst")
                        .atMost(MINUTE)
                        .until(() -> clients.bytes(client) > 2 * client.bytesPerSecond);
            }

            long startNs = System.nanoTime();
            Map<Greedy, Long> before = bytes(clients);
            await().pollDelay(MINUTE).atMost(MINUTE.multipliedBy(2)).until(() -> true);
            double seconds = (System.nanoTime() - startNs) / 1e9;
            Map<Greedy, Double> rates = new EnumMap<>(Greedy.class);
            bytes(clients).forEach((client, bytes) -> rates.put(client, (bytes - before.get(client)) / seconds));

            rates.forEach((client, rate) -> System.out.printf(
                    "%s: %,.0f bytes/s, %.1f %% of its quota%n", client, rate, 100 * rate / client.bytesPerSecond));
            clients.stop();
            rates.forEach((client, rate) ->
                    assertThat(rate).as(client.name()).isCloseTo(client.bytesPerSecond, withinPercentage(10)));
        }
    }

    private static Map<Greedy, Long> bytes(GreedyClients clients) throws Exception {
        Map<Greedy, Long> bytes = new EnumMap<>(Greedy.class);
        for (Greedy client : Greedy.values()) {
            bytes.put(client, clients.bytes(client));
        }
        return bytes;
    }
}
