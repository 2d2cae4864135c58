package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.producer.Murmur2;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Header;
import io.tidemark.registry.TestRegistry;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tidemark produce} and {@code consume}. */
final class RecordCommandsIT extends CommandsIT {
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");

    @TempDir
    private Path files;

    @Test
    void shouldCopyACompactedTopicThroughJson() throws Exception {
        brokers.createTopic("source", 2, COMPACTED);
        brokers.createTopic("copy", 2, COMPACTED);
        List<ProducerRecord> records = new ArrayList<>();
        try (Producer producer = Tidemark.producer(ProducerConfig.of(List.of(brokers.listenerOf(1))))) {
            for (int i = 0; i < 256; i++) {
                ByteBuffer binary = ByteBuffer.wrap((i + "\n" + (char) i).getBytes(ISO_8859_1));
                ByteBuffer[] values = {binary, null, ByteBuffer.allocate(0), utf8("\ufeff\ufffd😀\r\n\"\\")};
                List<Header> headers =
                        List.of(new Header("z", binary), new Header("ü", values[i % 3]), new Header("z", null));
                records.add(new ProducerRecord(
                        "source", i / 128, beginMs - i, binary, values[i % 4], headers.subList(0, i % 5 % 4)));
                var unused = producer.send(records.get(i));
            }
        }

        ok("produce copy --input json", shell("tidemark consume source -o start -e --output json"));

        assertThat(read("copy", 2, records.size())).containsExactlyElementsOf(records);
    }

    /** The script is a file, so that the locale of this JVM cannot change it. */
    @Test
    void shouldKeepArgumentsAndFileNamesInAnAsciiLocale() throws Exception {
        brokers.createTopic("text", 1, Map.of());

        String printed = shell("""
                printf 'eins\\n\\nü→drei\\n' > größe.txt
                LC_ALL=POSIX tidemark produce text --from-file größe.txt -K → -Z -k clé -H név=日本
                rm größe.txt
                LANG=C tidemark consume text -o start --until 2 -Z -f '%k·%v·%h\\n'
                """);

        assertThat(printed).isEqualTo("sent 3, acknowledged 3\nclé·eins·név=日本\nclé·NULL·név=日本\n");
    }

    @Test
    void shouldTakeLinesAsLargeAsTheTopicAllowsAndCountTheRest() throws Exception {
        brokers.createTopic("large", 1, Map.of("max.message.bytes", "3000000"));
        brokers.createTopic("usual", 1, Map.of());
        String lines = "a\n" + "x".repeat(2_999_900) + "\nb\nc";

        assertThat(ok("produce large", lines)).isEqualTo("sent 4, acknowledged 4\n");
        Result stopped = run("produce usual", "", lines);

        assertThat(stopped.code()).isOne();
        assertThat(stopped.out()).isEqualTo("sent 1, acknowledged 1, rejected 0, in doubt 0, never sent 3\n");
        assertThat(stopped.err()).contains("stopped at line 2: it is longer than 1048588 bytes", "max.message.bytes");
        assertThat(run("produce usual --input json -o json", "", "\ufeff{\"value\":\"\"}\r\n\r\n{}\r\n{}")
                        .out())
                .contains("\"acknowledged\":1,", "\"neverSent\":2,\"neverSentIsExact\":true,\"stoppedAtLine\":3,");
        assertThat(run("produce usual -f %p:%v", "", "1:a").err()).contains("stopped at line 1", "--ignore partition");
    }

    @Test
    void shouldEncodeDecodeAndFilterByARegistry() throws Exception {
        brokers.createTopic("avro", 1, Map.of());
        brokers.createTopic("again", 1, Map.of());
        try (TestRegistry registry = new TestRegistry()) {
            registry.register("s", "AVRO", """
                    {"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""");
            String encode = " --key-format int64 --value-subject s --registry " + registry.url();
            String lines = "1={\"id\":1}\n2={\"id\":2}\n3=\n4={\"id\":4}\n";

            Result refused = run("produce avro -K = -Z" + encode, "", lines + "5={\"id\":true}");
            assertThat(refused.code()).isOne();
            assertThat(refused.err()).contains("nothing was sent: line 5: value: field id");
            assertThat(ok("produce avro -K = -Z --dry-run --read-only" + encode, lines))
                    .contains("would send 4 records", "subject s version 1", "6 bytes, hex 000000000102");
            ok("produce avro -K = -Z" + encode, lines);

            String consume = "tidemark consume avro --key-format int64 --registry " + registry.url();
            registry.failWith(503);
            assertThat(shell(consume + " -g filtered -e --where 'id>1' 2>&1 || echo exit $?"))
                    .contains("stopped before the record in partition 0 at offset 0", "exit 1");
            registry.recover();
            assertThat(shell(consume + " --queue decoded -n 1")).isEqualTo("{\"id\":1}\n");
            assertThat(shell(consume + " -g filtered -n 2 --where 'id>1' -f '%o %k %v\\n'"))
                    .isEqualTo("1 2 {\"id\":2}\n3 4 {\"id\":4}\n");
            ok("produce again --input json" + encode, shell(consume + " -o start -e --output json"));
            assertThat(read("again", 1, 4)).containsExactlyElementsOf(read("avro", 1, 4));
            assertThat(registry.requests()).allMatch(request -> request.startsWith("GET "));
        }
    }

    @Test
    void shouldSendAStoredRecordAgainByteForByte() throws Exception {
        brokers.createTopic("dead", 1, Map.of());
        brokers.createTopic("revived", 3, Map.of());
        ByteBuffer binary = ByteBuffer.wrap(new byte[] {0, (byte) 0xff});
        List<Header> headers = List.of(new Header("\0ü", binary), new Header("", null));
        ProducerConfig config = ProducerConfig.of(List.of(brokers.listenerOf(1)));
        try (Producer producer = Tidemark.producer(config.withTransactions("dead", ThreeBrokersIT.PATIENCE))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord("dead", 0, beginMs - HOUR_MS, binary, binary, headers))
                    .join();
            producer.commitTransaction();
        }
        int partition = Murmur2.partition(binary, 3);

        assertThat(run("produce revived --copy-from dead/0/0 --read-only").code())
                .isEqualTo(4);
        assertThat(ok("produce revived --copy-from dead/0/0 --dry-run")).contains("to partition " + partition);
        assertThat(ok("produce revived --copy-from dead/0/0")).endsWith("partition " + partition + ", offset 0\n");

        ProducerRecord copy = read("revived", 3, 1).get(0);
        assertThat(List.of(copy.key(), copy.value())).containsOnly(binary);
        assertThat(copy.headers()).isEqualTo(headers);
        assertThat(copy.timestampMs()).isGreaterThanOrEqualTo(beginMs);
        patiently()
                .until(() -> run("produce revived --copy-from dead/0/1").err().contains("marker"));
        ok("produce dead --input json", "{\"value\":\"\",\"headers\":[{\"key\":\"\ufffd\",\"value\":null}]}");
        assertThat(run("produce revived --copy-from dead/0/2").err()).contains("a header's name is not UTF-8");
        assertThat(run("produce revived --copy-from dead/0/1").err()).contains("marker");
        assertThat(run("produce revived --copy-from dead/0/3").err()).contains("the log ends before offset 3");
    }

    @Test
    void shouldSendOneRecordFromOptions() throws Exception {
        brokers.createTopic("single", 1, COMPACTED);

        assertThat(run("produce single --value v --dry-run").err()).contains("no key, and the topic is compacted");
        for (String value : List.of("--value=--dry-run", "--value=", "--value=@x", "--tombstone")) {
            ok("produce single --key=-p1 " + value, "not read");
        }

        assertThat(read("single", 1, 4))
                .allMatch(record -> utf8("-p1").equals(record.key()))
                .extracting(ProducerRecord::value)
                .containsExactly(utf8("--dry-run"), utf8(""), utf8("@x"), null);
    }

    private String ok(String command, String input) {
        Result result = run(command, "", input);
        assertThat(result.code()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private String shell(String script) throws Exception {
        Path out = files.resolve("out");
        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        "-e",
                        Files.writeString(files.resolve("script"), script).toString())
                .directory(files.toFile())
                .redirectOutput(out.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_"));
        builder.environment().put("PATH", System.getProperty("tidemark.home") + "/bin:" + System.getenv("PATH"));
        builder.environment().put("TIDEMARK_BOOTSTRAP", brokers.listenerOf(1).toString());
        Process process = builder.start();
        try {
            assertThat(process.onExit()).succeedsWithin(ThreeBrokersIT.PATIENCE).returns(0, Process::exitValue);
        } finally {
            process.destroy();
        }
        return Files.readString(out);
    }

    /** The records by partition and offset, as they would be sent to the source. */
    private List<ProducerRecord> read(String topic, int partitions, int count) {
        List<ProducerRecord> records = new ArrayList<>();
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(List.of(brokers.listenerOf(1))))) {
            SortedMap<TopicPartition, Long> starts = new TreeMap<>();
            IntStream.range(0, partitions).forEach(each -> starts.put(new TopicPartition(topic, each), 0L));
            consumer.assign(starts);
            patiently().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(each -> records.add(new ProducerRecord(
                                "source",
                                each.partition().partition(),
                                each.record().timestampMs(),
                                each.record().key(),
                                each.record().value(),
                                each.record().headers())));
                return records.size() >= count;
            });
        }
        records.sort(Comparator.comparing(ProducerRecord::partition));
        return records;
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
