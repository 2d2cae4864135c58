package io.tidemark.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ZkClientConfigsIT {
    /** An address that was looked up keeps the name, and prints it before the slash. */
    @Test
    void shouldConnectWithoutAReverseLookUp(@TempDir Path directory) throws Exception {
        Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();
        try (EmbeddedZooKeeper server =
                EmbeddedZooKeeper.start(EmbeddedZooKeeperConfig.onLoopback(directory, 0), () -> {})) {
            ZkSettings settings = ZkSettings.plain("127.0.0.1:" + server.port(), Duration.ofSeconds(30));

            assertThat(connected(settings, new ZKClientConfig())).doesNotContain("remoteserver:/127.0.0.1");
            assertThat(connected(settings, ZkClientConfigs.of(settings))).contains("remoteserver:/127.0.0.1");
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
        }
    }

    private static String connected(ZkSettings settings, ZKClientConfig config) throws Exception {
        // ZooKeeper looks up an IP address only if this allows it.
        config.setProperty(ZKClientConfig.ZK_SASL_CLIENT_ALLOW_REVERSE_DNS, "true");
        try (ZooKeeper client = new ZooKeeper(settings.connect(), 30_000, event -> {}, config)) {
            await().atMost(settings.sessionTimeout())
                    .until(() -> client.getState().isConnected());
            return client.toString();
        }
    }
}
