package io.tidemark.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Tidemark;
import io.tidemark.cli.support.ReadsBatch;
import io.tidemark.cli.support.SelectsTopics;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Commands that ask a broker, against one that always answers the same; also what the training run relies on. */
final class RemoteCommandsTest {
    private static final String ID = "0".repeat(32);

    private final Map<String, String> environment = new HashMap<>(Map.of("TIDEMARK_PROFILE", "none"));
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private Consumer<Object> beforeRun = command -> {};

    private int run(String address, String... arguments) {
        CommandLine line = Tidemark.commandLineFor(List.of(arguments), environment, Path.of("/nonexistent"));
        CommandLine called = line;
        for (String word : arguments) {
            called = called.getSubcommands().getOrDefault(word, called);
        }
        beforeRun.accept(called.getCommand());
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-b", address));
        return line.execute(all.toArray(String[]::new));
    }

    private int ask(String... arguments) throws IOException {
        try (StubBroker broker = new StubBroker()) {
            return run(broker.address().toString(), arguments);
        }
    }

    @Test
    void shouldListTopicsForEachReader() throws IOException {
        assertThat(ask("topic", "list")).isZero();
        assertThat(ask("topic", "list", "-o", "json")).isZero();
        assertThat(ask("topic", "list", "-o", "name")).isZero();
        assertThat(out.toString().lines())
                .containsExactly(
                        "NAME    PARTITIONS  REPLICATION",
                        "orders           1            1",
                        "[{\"name\":\"orders\",\"topicId\":\"" + ID + "\",\"partitions\":1,\"replicationFactor\":1}]",
                        "orders");
        assertThat(err).hasToString("");
    }

    @Test
    void shouldDescribeATopicWithTheKeysThatScriptsRead() throws IOException {
        assertThat(ask("topic", "describe", "orders", "-o", "json")).isZero();
        assertThat(out)
                .hasToString("{\"name\":\"orders\",\"topicId\":\"" + ID + "\",\"configs\":{},\"partitions\":["
                        + "{\"partition\":0,\"leader\":1,\"leaderEpoch\":1,\"partitionEpoch\":1,"
                        + "\"replicas\":[1],\"isr\":[1],\"eligible\":[]}]}\n");
    }

    @Test
    void shouldDescribeATopicToPeople() throws IOException {
        assertThat(ask("topic", "describe", "orders", "--no-headers")).isZero();
        assertThat(out.toString().lines()).containsExactly("topic orders, id " + ID, "0  1  1  1  1  -  ok");
    }

    @Test
    void shouldListBrokersWithTheKeysThatScriptsRead() throws IOException {
        assertThat(ask("broker", "list", "-o", "jsonl")).isZero();
        assertThat(out.toString())
                .matches("\\{\"id\":1,\"address\":\"127.0.0.1:\\d+\",\"httpAddress\":null,\"rack\":\"\","
                        + "\"controller\":true,\"leaders\":1,\"drained\":false}\n");
    }

    @Test
    void shouldSayWhichTopicWasMeantAndWhoSaidSo() throws IOException {
        assertThat(ask("topic", "describe", "ordres")).isEqualTo(1);
        assertThat(err.toString())
                .containsPattern(
                        "there is no topic ordres \\(reported by broker 1 at 127\\.0\\.0\\.1:\\d+\\); did you mean orders\\?")
                .contains("next: tidemark topic list");
        assertThat(out).hasToString("");
    }

    @Test
    void shouldNotAskForConfirmationOfWhatIsNotThere() throws IOException {
        assertThat(ask("topic", "delete", "ordres")).isEqualTo(1);
        assertThat(err.toString()).contains("cannot delete topic ordres: there is no topic ordres");
    }

    // Fails if: a dry run is sent to the rpc that makes the change, with a field that an older broker would ignore
    @Test
    void shouldNotSendADryRunToAnRpcThatAnOlderBrokerHas() throws IOException {
        assertThat(ask("topic", "delete", "orders", "--dry-run")).isEqualTo(1);
        assertThat(ask("topic", "trim", "orders", "-p", "0", "--to", "5", "--dry-run"))
                .isEqualTo(1);
        assertThat(ask("user", "delete", "app", "--dry-run")).isEqualTo(1);
        assertThat(err.toString())
                .contains(
                        "/ValidateDeleteTopic",
                        "/ValidateDeleteRecords",
                        "/ValidateAlterUser",
                        "the broker runs an older version");
    }

    @Test
    void shouldStopAtAnotherClusterThanTheProfilesAndAtAChangeInReadOnlyMode(@TempDir Path home) throws IOException {
        environment.put(
                "TIDEMARK_CONFIG",
                Files.writeString(home.resolve("config.yaml"), """
                profiles:
                  right: {bootstrap: "unused:1", clusterId: training, readOnly: true}
                  wrong: {bootstrap: "unused:1", clusterId: production}
                """).toString());

        assertThat(ask("topic", "list", "--profile", "wrong")).isEqualTo(4);
        assertThat(ask("topic", "delete", "orders", "--yes", "--profile", "wrong"))
                .isEqualTo(4);
        assertThat(err.toString()).contains("is for cluster production, but this cluster is training");
        assertThat(ask("topic", "delete", "orders", "--yes", "--dry-run=false", "--profile", "right"))
                .isEqualTo(4);
        assertThat(ask("consume", "orders", "-g", "readers", "--profile", "right"))
                .isEqualTo(4);
        assertThat(ask("--read-only", "produce", "orders")).isEqualTo(4);
        assertThat(out).hasToString("");
        assertThat(ask("topic", "list", "-o", "name", "--profile", "right")).isZero();
        assertThat(out).hasToString("orders\n");
    }

    @Test
    void shouldRefuseToDeleteUnconfirmed() throws IOException {
        assertThat(ask("topic", "delete", "orders")).isEqualTo(4);
        assertThat(err.toString()).contains("not confirmed").contains("--yes");
    }

    // Fails if: Confirmation shows its question only at a terminal
    @Test
    void shouldSayWhatWasNotConfirmed() throws IOException {
        assertThat(ask("topic", "delete", "orders")).isEqualTo(4);
        assertThat(err.toString().lines().findFirst().orElseThrow())
                .startsWith("warning: ")
                .contains("orders", "records");
        assertThat(out).hasToString("");
    }

    @Test
    void shouldRefuseToDeleteRecordsUnconfirmed() throws IOException {
        assertThat(ask("topic", "trim", "orders", "-p", "0", "--to", "5")).isEqualTo(4);
        assertThat(err.toString())
                .contains("records of orders/0 were not deleted")
                .contains("--yes");
    }

    @Test
    void shouldSayThatThereIsNoSuchPartition() throws IOException {
        assertThat(ask("consume", "orders", "-p", "7")).isEqualTo(1);
        assertThat(ask("partition", "transfer-leader", "orders/7", "1")).isEqualTo(1);
        assertThat(ask("topic", "trim", "orders", "-p", "7", "--to", "5", "--yes"))
                .isEqualTo(1);
        assertThat(err.toString()).contains("topic orders has partitions 0 to 0, not 7");
    }

    @Test
    void shouldNameTheAddressesWhenNobodyAnswers() throws IOException {
        // given
        String nobody;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            nobody = "127.0.0.1:" + socket.getLocalPort();
        }

        // when
        int code = run(nobody, "topic", "list", "--timeout", "3");

        // then
        assertThat(code).isEqualTo(5);
        assertThat(err.toString())
                .contains("tried " + nobody)
                .contains("BROKER_NOT_AVAILABLE")
                .contains("next: ");
        assertThat(out).hasToString("");
    }

    @Test
    void shouldTellWhichTopicsASeekHasSelected() throws IOException {
        List<SelectsTopics> seeks = new ArrayList<>();
        beforeRun = command -> seeks.add((SelectsTopics) command);

        // It fails later, since the stub has no groups.
        ask("group", "seek", "g", "--topic", "orders/0,orders", "--to", "earliest", "--dry-run");

        assertThat(seeks.get(0).selectedTopics()).containsExactly("orders");
    }

    @Test
    void shouldDropTheBatchBeforeItTurnsToTheTargetTopic() throws IOException {
        beforeRun = command -> ((ReadsBatch) command).onBatchDropped(() -> err.append("dropped;"));

        assertThat(ask("produce", "orders", "--value", "a", "--partition", "7")).isNotZero();

        assertThat(err.toString()).startsWith("dropped;").contains("not 7");
    }

    @Test
    void shouldTrainThroughAProfile(@TempDir Path directory) throws IOException {
        try (StubBroker broker = new StubBroker()) {
            assertThat(ArchiveTraining.run("topic list -o name", broker, directory.resolve("profiles.yaml")))
                    .isZero();
        }
    }
}
