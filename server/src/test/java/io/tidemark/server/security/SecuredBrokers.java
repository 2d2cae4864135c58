package io.tidemark.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.coordination.zookeeper.CuratorZkSession;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeper;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeperConfig;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSettings;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.coordination.zookeeper.inspect.ZkInspector;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.runtime.SystemEventLoops;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TlsFiles;
import io.tidemark.runtime.SystemClock;
import io.tidemark.server.boot.Broker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Two whole brokers in this process, with mutual TLS and ACLs; {@code admin} is a super user. */
final class SecuredBrokers implements AutoCloseable {
    final TestAuthority authority;
    final Admin admin;

    private final Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();
    private final EmbeddedZooKeeper zooKeeper;
    private final Path digest;
    private final List<Broker> brokers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    SecuredBrokers(Path directory) throws Exception {
        this(directory, Map.of("acl.enable", "true", "acl.super.users", "admin"));
    }

    SecuredBrokers(Path directory, Map<String, String> settings) throws Exception {
        authority = TestAuthority.in(directory);
        zooKeeper = EmbeddedZooKeeper.start(EmbeddedZooKeeperConfig.onLoopback(directory.resolve("zk"), 0), () -> {});
        digest = Files.writeString(directory.resolve("digest"), "tidemark:sesame");
        for (int id = 1; id <= 2; id++) {
            start(id, settings);
        }
        admin = admin(clients(1), as("admin"));
    }

    void start(int id, Map<String, String> more) throws Exception {
        Map<String, String> settings = new TreeMap<>();
        settings.put("broker.id", Integer.toString(id));
        settings.put("log.dirs", authority.directory().resolve("log-" + id).toString());
        settings.put("zookeeper.connect", connect());
        settings.put("zookeeper.digest.file", digest.toString());
        settings.put("listeners", "client://127.0.0.1:0");
        settings.put("peer.listeners", "peer://127.0.0.1:0");
        settings.put("http.listeners", "http://127.0.0.1:0");
        settings.put("controlled.shutdown.enable", "false");
        settings.put("tls.ca.file", authority.ca().toString());
        settings.put("tls.cert.file", authority.broker(id).toString());
        settings.put("tls.reload.interval.ms", "100");
        settings.putAll(more);
        brokers.add(Broker.start(
                ((ConfigOutcome.Valid<BrokerConfig>) BrokerConfig.parse(settings)).config(), status -> {}));
    }

    String connect() {
        return "127.0.0.1:" + zooKeeper.port() + "/tidemark";
    }

    Endpoint clients(int id) {
        return new Endpoint("127.0.0.1", brokers.get(id - 1).clientPort());
    }

    BrokerRegistration registration(int id) throws Exception {
        try (ZkInspector inspector = ZkInspector.open(connect(), Duration.ofSeconds(20), Optional.of(digest))) {
            return ZkCodec.decodeBroker(
                            id,
                            new ZkNode(
                                    inspector
                                            .get(ZkPaths.broker(id))
                                            .orElseThrow()
                                            .content(),
                                    ZkStat.NONE))
                    .orThrow();
        }
    }

    /** Replaces a node's content, as an operator could in ZooKeeper's shell. */
    void overwrite(String path, String data) throws Exception {
        try (SystemEventLoops loops = new SystemEventLoops(
                new SystemClock(), (runner, failure) -> {}, new LoopMetrics(new SimpleMeterRegistry()))) {
            CuratorZkSession session = CuratorZkSession.open(
                    ZkSettings.of(connect(), Duration.ofSeconds(20), Optional.of(digest)), loops.open("zookeeper"));
            CompletableFuture<Boolean> written = new CompletableFuture<>();
            session.onState(state -> {
                if (state == ZkSession.State.CONNECTED) {
                    session.set(
                            path,
                            data,
                            ZkSession.ANY_VERSION,
                            result -> written.complete(result.kind() == ZkResult.Kind.OK));
                }
            });
            assertThat(written.get(20, TimeUnit.SECONDS)).isTrue();
            session.close();
            assertThat(session.awaitClosed(Duration.ofSeconds(20))).isTrue();
        }
    }

    TlsFiles as(String principal) {
        return with(authority.client(principal));
    }

    /** @param certificate null for none */
    TlsFiles with(Path certificate) {
        return new TlsFiles(authority.ca(), Optional.ofNullable(certificate), Optional.empty());
    }

    static Admin admin(Endpoint at, TlsFiles files) {
        return Tidemark.admin(new Admin.Settings(List.of(at), Duration.ofSeconds(20)), Optional.of(files));
    }

    /** Of stock gRPC, with nothing of the client's own TLS. */
    ManagedChannel channel(Endpoint at, TlsFiles files) throws IOException {
        TlsChannelCredentials.Builder tls =
                TlsChannelCredentials.newBuilder().trustManager(files.ca().toFile());
        if (files.certificate().isPresent()) {
            tls.keyManager(
                    files.certificate().get().toFile(),
                    files.certificate().get().toFile());
        }
        ManagedChannel channel = Grpc.newChannelBuilder(at.toString(), tls.build())
                .proxyDetector(address -> null)
                .build();
        channels.add(channel);
        return channel;
    }

    @Override
    public void close() {
        admin.close();
        channels.forEach(ManagedChannel::shutdownNow);
        brokers.forEach(Broker::kill);
        zooKeeper.close();
        Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
    }
}
