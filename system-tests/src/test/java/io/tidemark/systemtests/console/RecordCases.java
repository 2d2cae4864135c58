package io.tidemark.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.registry.TestRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Decoding, exporting and sending records, on the cluster and in the browser of {@link ConsoleIT}. Kafka's clients write and read the bytes. */
abstract class RecordCases extends ConsoleCases {
    private static final String SOURCE = "production.fulfilment.warehouse_shipment_notifications.eu-central-1.v3";
    private static final String LETTERS = "dlq." + SOURCE;
    private static final String TYPE = "com.example.fulfilment.warehouse.events.ShipmentNotification";
    private static final String SCHEMA = """
            {"type": "record", "name": "%s", "fields": [
              {"name": "id", "type": "long"},
              {"name": "labels", "type": {"type": "map", "values": "string"}}]}""";
    private static final String MARKUP = "=1+1<img src=x onerror=alert(1)>{{title}}";

    private final TestRegistry registry;
    private final long anHourAgoMs;

    RecordCases(
            PageRules rules,
            ConsoleProcess console,
            Applications applications,
            Function<String[], String> commands,
            Consumer<Runnable> eventually,
            TestRegistry registry,
            long nowMs) {
        super(rules, console, applications, commands, eventually);
        this.registry = registry;
        this.anHourAgoMs = nowMs - Duration.ofHours(1).toMillis();
    }

    // Fails if: Filter ignores the field; a copy is encoded again, or keeps its timestamp; Apply runs twice
    @Test
    void shouldFindAnAvroRecordByAFieldAndSendItAgainOnce() {
        int schema = createTopic(SOURCE, TYPE);
        tidemark("topic create " + LETTERS + " -p 1 -r 3");
        List<ProducerRecord<byte[], byte[]>> letters = new ArrayList<>();
        for (int id = 0; id < 60; id++) {
            byte[] value = id == 59 ? TestRegistry.prefixed(schema, (byte) 2) : shipment(schema, id, "carrier", "DHL");
            ProducerRecord<byte[], byte[]> letter =
                    new ProducerRecord<>(LETTERS, 0, anHourAgoMs, new byte[] {-1, (byte) id}, value);
            letter.headers().add("trace", new byte[] {-2, '\r', '\n'}).add("trace", null);
            letter.headers().add("__dlq.errors.topic", SOURCE.getBytes(UTF_8));
            letters.add(letter);
        }
        send(letters);
        open("records?topic=" + LETTERS);
        browser.click("#record-0-59 summary");
        awaitText("#record-0-59", "Not decoded: schema " + schema);
        rules.check();

        browser.fill("field", "id=7");
        browser.follow("Search");
        awaitText("#search-status", "Done");
        awaitText("#search-notes", "1 record could not be decoded, so matches may be missing");
        assertThat(browser.count(".record")).isOne();
        browser.click(".record summary");
        awaitText(".record-body", "Avro " + TYPE, "\"id\": 7,");
        rules.check();
        browser.follow("Send again");
        rules.check();
        browser.follow("Show the dry run");
        awaitText("#command", "tidemark produce " + SOURCE + " --copy-from=" + LETTERS + "/0/7");
        assertThat(stored(SOURCE)).isEmpty();
        applyRepeatedly();

        assertThat(stored(SOURCE)).singleElement().satisfies(copy -> {
            ProducerRecord<byte[], byte[]> letter = letters.get(7);
            assertThat(copy.key()).isEqualTo(letter.key());
            assertThat(copy.value()).isEqualTo(letter.value());
            assertThat(copy.headers()).containsExactlyElementsOf(letter.headers());
            assertThat(copy.timestamp()).isGreaterThan(anHourAgoMs);
        });
    }

    /** As a double click and a reload do. */
    private void applyRepeatedly() {
        String action = attribute("form:has(#apply)", "action");
        browser.follow("Apply");
        awaitText("#change-status", "Done");
        assertThat(new PlainHttp(console.url()).post(action).status()).isEqualTo(303);
        browser.leaveBy(() -> browser.run("location.reload()"));
        awaitText("#change-status", "Done");
        rules.check();
    }

    // Fails if: decoded names are not escaped; CsvCell lets a formula through; Back loses what was typed
    @Test
    void shouldProduceForASubjectAndKeepMarkupAndFormulasAsText() {
        String topic = SOURCE + ".labelled";
        int schema = createTopic(topic, TYPE);
        open("records?topic=" + topic);
        browser.follow("Produce a record");
        browser.click("textarea[name=value]");
        browser.press("{\"labels\": {\"%1$s\": \"%1$s\"},".formatted(MARKUP), Keys.ENTER, "\"id\": true}");
        browser.follow("Show the dry run");
        awaitText("#dry-run", "field id");
        rules.check();
        browser.follow("Back");
        browser.click("textarea[name=value]");
        browser.press(Keys.BACK_SPACE.toString().repeat("true}".length()), "5}");
        rules.check();
        browser.follow("Show the dry run");
        apply();

        assertThat(stored(topic))
                .extracting(ConsumerRecord::value)
                .containsExactly(shipment(schema, 5, MARKUP, MARKUP));
        browser.click(".record summary");
        awaitText(".record-body", "\"%1$s\": \"%1$s\"".formatted(MARKUP));
        rules.check();
        assertThat(export("csv"))
                .contains(",\"value.labels.\"\"" + MARKUP + "\"\"\"\r\n", ",5,\"'" + MARKUP + "\"\r\n");
        assertThat(export("jsonl")).contains("\"valueDecoded\":{\"id\":5,").hasLineCount(1);
        browser.follow("Raw bytes of the Value");
        awaitText(".record-body pre.hex", "0000 00 00 00 00");
    }

    // Fails if: ProduceForm keeps the browser's CRLF, or sends an empty value for a tombstone
    @Test
    void shouldProduceTextAndATombstone() {
        tidemark("topic create notes -p 1 -r 3");
        open("records-produce?topic=notes");
        browser.click("[name=value-as] [value='']");
        browser.click("textarea[name=value]");
        browser.press("--grüße", Keys.ENTER, "b", Keys.TAB, "a=1", Keys.ENTER, "b=2");
        browser.follow("Show the dry run");
        apply();
        browser.follow("Produce a record");
        browser.click("[name=key-as] [value=int16]");
        browser.fill("key", "258");
        browser.click("[name=value-as] [value=null]");
        browser.follow("Show the dry run");
        apply();

        List<ConsumerRecord<byte[], byte[]>> stored = stored("notes");
        assertThat(stored).extracting(ConsumerRecord::key).containsExactly(null, new byte[] {1, 2});
        assertThat(stored).extracting(ConsumerRecord::value).containsExactly("--grüße\nb".getBytes(UTF_8), null);
        assertThat(stored.get(0).headers().lastHeader("a").value())
                .asString(UTF_8)
                .isEqualTo("1");
    }

    // Fails if: a search that has ended does not notice that the registry is back
    @Test
    void shouldFindTheRecordOnceTheRegistryIsBack() {
        int schema = createTopic("returns", "shop.Return");
        send(List.of(new ProducerRecord<>("returns", shipment(schema, 3, "cause", "damaged"))));
        registry.failWith(503);
        try {
            open("records?topic=returns&field=id%3D3");
            awaitText("#no-records", "1 of 1 record could not be decoded");
        } finally {
            registry.recover();
        }

        awaitText("#records", "\"cause\": \"damaged\"");
        assertThat(browser.count("#search-notes")).isZero();
    }

    /** Returns the id of its values' schema. */
    private int createTopic(String topic, String type) {
        tidemark("topic create " + topic + " -p 1 -r 3");
        return registry.register(topic + "-value", "AVRO", SCHEMA.formatted(type));
    }

    /** With one label, in ASCII. Avro writes a number or a length below 64 as one byte, doubled. */
    private static byte[] shipment(int schema, int id, String name, String text) {
        String payload = "%c\2%c%s%c%s\0".formatted(2 * id, 2 * name.length(), name, 2 * text.length(), text);
        return TestRegistry.prefixed(schema, payload.getBytes(UTF_8));
    }

    private String export(String type) {
        return new PlainHttp(console.url())
                .get(attribute("#exports a[href$='" + type + "']", "href"))
                .body();
    }

    /** An address, without its "./". */
    private String attribute(String selector, String name) {
        return browser.run(
                        "return document.querySelector(arguments[0]).getAttribute(arguments[1]).slice(2)",
                        selector,
                        name)
                .toString();
    }

    private void send(List<ProducerRecord<byte[], byte[]>> records) {
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(applications.connection(), new ByteArraySerializer(), new ByteArraySerializer())) {
            assertThat(records.stream().map(producer::send).toList())
                    .allSatisfy(sent -> assertThat(sent).succeedsWithin(Duration.ofMinutes(1)));
        }
    }

    private List<ConsumerRecord<byte[], byte[]>> stored(String topic) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        TopicPartition partition = new TopicPartition(topic, 0);
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                applications.connection(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            int count = consumer.endOffsets(List.of(partition)).get(partition).intValue();
            eventually.accept(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                assertThat(records).hasSize(count);
            });
        }
        return records;
    }
}
