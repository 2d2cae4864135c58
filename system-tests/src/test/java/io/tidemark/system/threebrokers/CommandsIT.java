package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.TopicPartition;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What the tests of the command line on three brokers of this process have in common. Broker 1 is asked, and stays up. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CommandsIT {
    static final long HOUR_MS = 3_600_000;
    private static final String TERMINALS = "tidemark.terminals";

    final long beginMs = System.currentTimeMillis();
    ThreeBrokers brokers;
    Admin admin;

    record Result(int code, String out, String err) {}

    @BeforeAll
    final void start(@TempDir Path directory) throws Exception {
        brokers = newCluster(directory);
        admin = Tidemark.admin(new Admin.Settings(List.of(brokers.listenerOf(1)), ThreeBrokersIT.PATIENCE));
        awaitLive(1, 2, 3);
    }

    ThreeBrokers newCluster(Path directory) throws Exception {
        return new ThreeBrokers(directory, Map.of());
    }

    @AfterAll
    final void stop() {
        admin.close();
        brokers.close();
    }

    /** One record for each of the last hours; answers the last offset. */
    final long write(String topic, int partition, int hours) {
        long offset = -1;
        try (Producer producer = Tidemark.producer(ProducerConfig.of(List.of(brokers.listenerOf(1))))) {
            for (int ago = hours; ago > 0; ago--) {
                offset = producer.send(new ProducerRecord(
                                topic, partition, beginMs - ago * HOUR_MS, null, ByteBuffer.allocate(1), List.of()))
                        .join()
                        .offset();
            }
        }
        return offset;
    }

    /** Joins the group, commits an offset for each partition of the topic, and leaves. */
    final void commit(String group, String topic, long... offsets) {
        SortedMap<TopicPartition, Long> all = new TreeMap<>();
        for (int i = 0; i < offsets.length; i++) {
            all.put(new TopicPartition(topic, i), offsets[i]);
        }
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(List.of(brokers.listenerOf(1))))) {
            consumer.subscribe(GroupConfig.of(group).withoutAutoCommit(), List.of(topic));
            patiently().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(10));
                return consumer.assignment().equals(all.keySet());
            });
            consumer.commit(all);
        }
    }

    final void awaitLive(Integer... ids) {
        patiently().until(() -> admin.describeCluster().get().brokers().keySet().equals(Set.of(ids)));
    }

    final void awaitOutput(String command, String expected) {
        patiently().untilAsserted(() -> assertThat(ok(command)).isEqualTo(expected));
    }

    /** Neither without a terminal, nor when it is declined, nor in a dry run, which has the warnings of the prompt. */
    final void assertChangesNothingUnlessConfirmed(String command, Supplier<String> state) {
        String before = state.get();

        Result piped = run(command, "", "y\n");
        assertThat(piped.code()).as("without a terminal: %s", piped).isEqualTo(4);
        assertThat(piped.err()).contains("not confirmed");
        Result dryRun = run(command + " --dry-run");
        assertThat(dryRun.code()).as("%s", dryRun).isZero();
        for (String typed : List.of("n\n", "\n")) {
            Result declined = run(command, "012", typed);
            assertThat(declined.code()).as("%s", declined).isEqualTo(4);
            assertThat(declined.err()).containsIgnoringCase("continue");
            String question = declined.err().split(" Continue\\? | Type .* to continue: ", -1)[0];
            assertThat(dryRun.err()).contains("warning: " + question.substring(question.lastIndexOf('\n') + 1));
        }

        assertThat(state.get()).isEqualTo(before);
    }

    final String ok(String command) {
        Result result = run(command);
        assertThat(result.code()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    final Result run(String command) {
        return run(command, "", "");
    }

    final Result run(String command, String terminals, String typed) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        InputStream before = System.in;
        System.setProperty(TERMINALS, terminals);
        System.setIn(new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)));
        try {
            int code = io.tidemark.cli.Tidemark.commandLine(command.substring(0, command.indexOf(' ')))
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute((command + " -b " + brokers.listenerOf(1)).split(" ", -1));
            return new Result(code, out.toString(), err.toString());
        } finally {
            System.setIn(before);
            System.clearProperty(TERMINALS);
        }
    }
}
