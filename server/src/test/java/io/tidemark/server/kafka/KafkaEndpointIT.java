package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeper;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeperConfig;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.coordination.zookeeper.inspect.ZkInspector;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.model.Endpoint;
import io.tidemark.server.boot.Broker;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Kafka listener of a whole broker with mutual TLS. */
final class KafkaEndpointIT {
    private final Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();
    private final Map<String, String> settings = new TreeMap<>();
    private TestAuthority authority;
    private EmbeddedZooKeeper zooKeeper;

    @BeforeEach
    void configure(@TempDir Path directory) throws Exception {
        authority = TestAuthority.in(directory);
        zooKeeper = EmbeddedZooKeeper.start(EmbeddedZooKeeperConfig.onLoopback(directory.resolve("zk"), 0), () -> {});
        settings.putAll(Map.of(
                "broker.id", "1",
                "log.dirs", directory.resolve("log").toString(),
                "zookeeper.connect", "127.0.0.1:" + zooKeeper.port(),
                "listeners", "client://127.0.0.1:0",
                "peer.listeners", "peer://127.0.0.1:0",
                "http.listeners", "http://127.0.0.1:0",
                "kafka.listeners", "127.0.0.1:0",
                "tls.ca.file", authority.ca().toString(),
                "tls.cert.file", authority.broker(1).toString()));
    }

    @AfterEach
    void stopZooKeeper() {
        zooKeeper.close();
        Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
    }

    private Broker start() throws Exception {
        return Broker.start(((ConfigOutcome.Valid<BrokerConfig>) BrokerConfig.parse(settings)).config(), status -> {});
    }

    private Endpoint registeredAddress() throws Exception {
        try (ZkInspector inspector =
                ZkInspector.open(settings.get("zookeeper.connect"), Duration.ofSeconds(20), Optional.empty())) {
            String node = Awaitility.await()
                    .until(() -> inspector.get(ZkPaths.broker(1)), Optional::isPresent)
                    .orElseThrow()
                    .content();
            return ZkCodec.decodeBroker(1, new ZkNode(node, ZkStat.NONE))
                    .orThrow()
                    .kafka()
                    .orElseThrow();
        }
    }

    /** Returns the correlation id of the response. */
    private int apiVersions(Endpoint address, Optional<Path> identity) throws Exception {
        try (Socket socket = JdkTls.over(new Socket(address.host(), address.port()), authority, identity)) {
            return apiVersions(socket);
        }
    }

    private static int apiVersions(Socket socket) throws IOException {
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(Frames.apiVersions(0, 42));
        return (int) new DataInputStream(socket.getInputStream()).readLong();
    }

    @Test
    void shouldRegisterItsAddressAndAskForCertificatesAsGrpcDoes() throws Exception {
        Optional<Path> alice = Optional.of(authority.client("alice"));
        Broker broker = start();
        try {
            Endpoint address = registeredAddress();

            // A connection is closed if the broker's first metadata takes too long.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> apiVersions(address, alice) == 42);
            assertThatThrownBy(() -> apiVersions(address, Optional.empty())).isInstanceOf(IOException.class);
        } finally {
            broker.stop();
        }
    }

    @Test
    void shouldServeKafkasClientsAtListenersInKafkasForm() throws Exception {
        settings.keySet().removeIf(key -> key.endsWith("listeners") || key.startsWith("tls."));
        settings.putAll(Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "num.io.threads", "8"));
        Broker broker = start();
        try {
            Endpoint address = registeredAddress();

            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> {
                        try (Socket socket = new Socket(address.host(), address.port())) {
                            return apiVersions(socket) == 42;
                        }
                    });
        } finally {
            broker.stop();
        }
    }

    @Test
    void shouldNotStartWithACertificateThatLacksTheAdvertisedHost() {
        settings.put("kafka.advertised.listeners", "127.0.0.9:9095");

        assertThatThrownBy(this::start).hasMessageContaining("not valid for the advertised host 127.0.0.9");
    }
}
