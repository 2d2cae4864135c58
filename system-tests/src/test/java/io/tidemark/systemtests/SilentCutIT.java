package io.tidemark.systemtests;

import static org.awaitility.Awaitility.await;

import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A leader's host drops every packet: nothing is refused, so only timeouts tell. The host is a network namespace, joined to
 * this one by a pair of virtual interfaces. Needs root, {@code ip} and {@code nft}; all timeouts are the defaults.
 */
@Tag("netns")
final class SilentCutIT {
    private static final long PID = ProcessHandle.current().pid();

    /** Of the range that is reserved for tests of networks (RFC 2544). The addresses are new, so all their ports are free. */
    private static final String NEAR = "198.18." + (PID % 256) + ".1";

    private static final String FAR = "198.18." + (PID % 256) + ".2";
    private static final FarHost HOST = new FarHost("tm" + PID, NEAR, FAR);
    private static final List<Endpoint> BROKERS =
            List.of(new Endpoint(NEAR, 9001), new Endpoint(NEAR, 9002), new Endpoint(FAR, 9003));
    private static final Path BIN = Path.of(System.getProperty("tidemark.home"), "bin");

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void start() throws Exception {
        HOST.create();
        launch("zookeeper", "tidemark-zookeeper --data-dir data --port 9000 --host " + NEAR);
        for (int id = 1; id <= BROKERS.size(); id++) {
            Endpoint address = BROKERS.get(id - 1);
            Files.write(
                    directory.resolve(id + ".properties"),
                    List.of(
                            "broker.id=" + id,
                            "log.dirs=" + directory.resolve("data-" + id),
                            "zookeeper.connect=" + NEAR + ":9000",
                            "security.protocol=plaintext",
                            "listeners=client://" + address,
                            "peer.listeners=peer://" + address.host() + ":0",
                            "http.listeners=http://" + address.host() + ":0"));
            launch(
                    "broker-" + id,
                    (address.host().equals(FAR) ? HOST.inside() : "") + "tidemark-server --config ../" + id
                            + ".properties");
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        HOST.delete();
    }

    // I20. Fails if: BrokerChange waits for a refused connection before it takes a broker without a node for lost
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void shouldLoseNothingWhenTheLeadersHostFallsSilent() throws Exception {
        try (LoadedTopic topic = new LoadedTopic(BROKERS, System::nanoTime, patiently()::until)) {
            // given
            topic.leadBy(3);
            HOST.nft("add table inet cut");

            // when
            long cutNs = System.nanoTime();
            HOST.nft(dropAll("input") + " ; " + dropAll("output"));
            patiently().until(() -> List.of(1, 2).contains(topic.stateAt(1).leader()));
            long electedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - cutNs);
            topic.awaitAcks();
            System.out.println("after a silent cut: a new leader in " + electedMs + " ms, the next acknowledgement in "
                    + topic.longestPauseSince(cutNs).toMillis() + " ms");
            HOST.nft("delete table inet cut");

            // then
            patiently()
                    .until(() -> topic.stateAt(3).leader() != 3
                            && topic.stateAt(3).isr().size() == 3);
            topic.leadBy(3);
            topic.requireWhole();
        }
    }

    private static String dropAll(String hook) {
        return "add chain inet cut " + hook + " { type filter hook " + hook + " priority 0 ; policy drop ; }";
    }

    private void launch(String name, String command) throws IOException {
        Path own = Files.createDirectory(directory.resolve(name));
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(own.toFile())
                .redirectErrorStream(true)
                .redirectOutput(own.resolve("out.log").toFile());
        builder.environment().put("PATH", BIN + ":" + System.getenv("PATH"));
        builder.environment().put("TIDEMARK_LOG_DIR", own.toString());
        builder.environment().put("TIDEMARK_HEAP_OPTS", "-Xmx512m");
        processes.add(builder.start());
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90)).ignoreExceptions();
    }
}
