package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.Tidemark;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeper;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeperConfig;
import io.tidemark.coordination.zookeeper.inspect.ZkInspector;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.server.boot.Broker;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A broker and {@code tidemark zk} against a real ZooKeeper, with the right credentials, wrong ones and none. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ZooKeeperAuthenticationIT {
    private static final String PASSWORD = "open-sesame";

    private final Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();
    private Path directory;
    private EmbeddedZooKeeper zooKeeper;
    private Broker broker;
    private String connect;
    private String credentials;

    private record Printed(int exitCode, String text) {}

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        zooKeeper = EmbeddedZooKeeper.start(EmbeddedZooKeeperConfig.onLoopback(directory.resolve("zk"), 0), () -> {});
        connect = "127.0.0.1:" + zooKeeper.port() + "/tidemark";
        credentials = file("tidemark:" + PASSWORD + "\n");
        broker = startBroker(1, connect, credentials);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> zk("get", "/brokers/incarnations/1", "--digest-file", credentials)
                                .exitCode()
                        == 0);
    }

    @AfterAll
    void stop() {
        broker.stop();
        zooKeeper.close();
        Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
    }

    // Fails if: CuratorZkSession.part creates the nodes of a multi with an open ACL
    @Test
    void shouldKeepEveryNodeFromStrangers() throws Exception {
        // when
        List<String> paths = zk("tree", "--digest-file", credentials, "-o", "name")
                .text()
                .lines()
                .toList();

        // then
        assertThat(paths).contains("/", "/brokers/ids/1", "/controller", "/controller_epoch");
        try (ZkInspector stranger = ZkInspector.open(connect, Duration.ofSeconds(10), Optional.empty())) {
            paths.forEach(path -> assertThatThrownBy(() -> stranger.get(path)).hasMessageContaining("refuses access"));
        }
    }

    @Test
    void shouldPrintANodeOrSayWhyNot() {
        assertThat(zk("get", "/controller", "--digest-file", credentials).text())
                .contains("127.0.0.1");
        assertThat(zk("get", "/none", "--digest-file", credentials))
                .isEqualTo(new Printed(1, "tidemark zk get: there is no node /none in " + connect));
        assertThat(zk("get", "/controller").text()).contains("the credentials are missing or wrong");
    }

    @Test
    void shouldNotStartWithoutTheCredentialsOfTheCluster() throws Exception {
        assertRefused(connect, "", "ZooKeeper refuses access");
        assertRefused(connect, file("tidemark:not-" + PASSWORD), "ZooKeeper refuses access");
    }

    @Test
    void shouldNotStartWithCredentialsThatAreOfNoUse() throws Exception {
        assertRefused(connect, file(PASSWORD), "must hold one line, user:password");
        assertRefused(connect, file("a:" + PASSWORD + "\nb:" + PASSWORD), "must hold one line, user:password");
        assertRefused(connect, directory.resolve("missing").toString(), "cannot read");
        assertRefused("127.0.0.1:" + zooKeeper.port(), credentials, "needs a chroot");
    }

    private void assertRefused(String ensemble, String digestFile, String reason) {
        assertThatThrownBy(() -> startBroker(2, ensemble, digestFile))
                .hasMessageContainingAll("zookeeper.digest.file", reason)
                .hasMessageNotContaining(PASSWORD);
    }

    private Broker startBroker(int id, String ensemble, String digestFile) throws Exception {
        ConfigOutcome<BrokerConfig> parsed = BrokerConfig.parse(Map.of(
                "broker.id",
                Integer.toString(id),
                "log.dirs",
                directory.resolve("log-" + id).toString(),
                "zookeeper.connect",
                ensemble,
                "zookeeper.digest.file",
                digestFile,
                "listeners",
                "client://127.0.0.1:0",
                "peer.listeners",
                "peer://127.0.0.1:0",
                "http.listeners",
                "http://127.0.0.1:0"));
        return Broker.start(((ConfigOutcome.Valid<BrokerConfig>) parsed).config(), status -> {});
    }

    private String file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "digest", ""), content)
                .toString();
    }

    private Printed zk(String verb, String... arguments) {
        StringWriter text = new StringWriter();
        String[] words = Stream.concat(Stream.of("zk", verb, "-z", connect), Stream.of(arguments))
                .toArray(String[]::new);
        int exitCode = Tidemark.commandLine("zk")
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(words);
        return new Printed(exitCode, text.toString().strip());
    }
}
