package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.client.ClientBuilder;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metrics.ClientMetrics;
import io.tidemark.client.typed.DeserializationException;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.client.typed.TypedRecord;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Header;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The typed client against a real broker. */
final class TypedClientIT {
    @RegisterExtension
    static final TidemarkExtension TIDEMARK = TidemarkExtension.withBrokers(1);

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final TidemarkCluster cluster = TIDEMARK.cluster();
    private final ClientBuilder builder =
            Tidemark.builder().bootstrap(cluster.bootstrap()).clientId("shop");

    @Test
    void shouldReadATopicFromItsStartWithNullsAndThenFollowIt() {
        cluster.createTopic("nulls", 3);
        List<Header> headers = List.of(new Header("h", ByteBuffer.wrap(new byte[] {1})));
        try (var producer = builder.producer(Serdes.string(), Serdes.string());
                var consumer = builder.set("max.poll.records", 1).consumer(Serdes.string(), Serdes.string());
                Admin admin = builder.admin()) {
            assertThat(consumer.readFromStart("nulls")).isEmpty();
            producer.send("nulls", 1, null, "deleted", "", List.of());
            producer.send("nulls", 0, 5L, null, "", headers);
            producer.send("nulls", 0, 6L, "key", null, List.of());
            producer.flush();
            admin.deleteRecords(new TopicPartition("nulls", 1), Admin.TO_HIGH_WATERMARK)
                    .join();

            assertThat(consumer.readFromStart("nulls"))
                    .extracting(TypedRecord::key, TypedRecord::value, TypedRecord::timestampMs, TypedRecord::headers)
                    .containsExactly(tuple(null, "", 5L, headers), tuple("key", null, 6L, List.of()));

            producer.send("nulls", 2, null, null, "later", List.of());
            assertThat(consumer.poll(PATIENCE)).extracting(TypedRecord::value).containsExactly("later");
            assertThatThrownBy(() -> consumer.readFromStart("absent")).hasMessageContaining("there is no topic absent");
            assertThatThrownBy(() -> consumer.subscribe(List.of("nulls"))).hasMessageContaining("group.id");
        }
    }

    @Test
    void shouldSuggestCreatingAnUnknownTopic() {
        try (var producer = builder.set("max.block.ms", 200).producer(Serdes.string(), Serdes.string())) {
            assertThatThrownBy(() -> producer.send("absent", "k", "v"))
                    .hasMessageEndingWith("topic absent is not known; check that it was created");
        }
    }

    @Test
    void shouldNotCommitPastAnUnreadableRecordWhenItEndsTheConsumer() {
        cluster.createTopic("mixed", 1);
        try (var producer = builder.producer(Serdes.bytes(), Serdes.bytes())) {
            List.of('a', '\u00e9', 'c').forEach(each -> producer.send("mixed", null, new byte[] {(byte) (char) each}));
        }
        try (var consumer = builder.group("g").consumer(Serdes.string(), Serdes.string());
                Admin admin = builder.admin()) {
            consumer.subscribe(List.of("mixed"));
            assertThat(consumer.poll(PATIENCE)).extracting(TypedRecord::value).containsExactly("a");
            assertThatThrownBy(() -> consumer.poll(PATIENCE)).isInstanceOf(DeserializationException.class);
            assertThat(admin.groups().describe("g").join().orElseThrow().members())
                    .extracting("clientId")
                    .containsExactly("shop");
        }
        try (var consumer = builder.consumer(Serdes.bytes(), Serdes.bytes())) {
            consumer.subscribe(List.of("mixed"));
            assertThat(consumer.poll(PATIENCE)).extracting(TypedRecord::offset).containsExactly(1L, 2L);
        }
    }

    @Test
    void shouldMeasureEachClientApartAndRemoveItsMetersAtClose() {
        cluster.createTopic("measured", 1);
        MeterRegistry registry = new SimpleMeterRegistry();
        builder.metrics(ClientMetrics.of(registry));
        try (var producer = builder.producer(Serdes.string(), Serdes.bytes());
                var consumer = builder.consumer(Serdes.string(), Serdes.bytes())) {
            try (var second = builder.producer(Serdes.string(), (String value) -> null)) {
                second.send("measured", "k", null).join();
                assertThatIllegalArgumentException().isThrownBy(() -> second.send("measured", "k", "no tombstone"));
                assertThat(registry.get("tidemark.producer.records")
                                .tag("client.index", "1")
                                .counter()
                                .count())
                        .isOne();
            }
            producer.send("measured", "key", new byte[4]).join();
            assertThatThrownBy(() -> producer.send("measured", null, new byte[2 << 20]))
                    .hasMessageContaining("TOO_LARGE");
            assertThat(consumer.readFromStart("measured")).hasSize(2);

            assertThat(registry.getMeters())
                    .allMatch(meter -> "shop".equals(meter.getId().getTag("client.id")))
                    .extracting(meter -> meter.getId().getName().substring("tidemark.".length()) + "="
                            + (long) meter.measure().iterator().next().getValue())
                    .containsExactlyInAnyOrder(
                            "producer.records=1",
                            "producer.bytes=7",
                            "producer.errors=1",
                            "producer.latency=1",
                            "producer.buffered.bytes=0",
                            "consumer.records=2",
                            "consumer.bytes=8",
                            "consumer.lag=0",
                            "consumer.partitions=1");
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    @SuppressWarnings("unchecked")
    void shouldRunWithoutMicrometer() throws ReflectiveOperationException {
        cluster.createTopic("plain", 1);
        ClassLoader loader = new WithoutMicrometer();
        var application = (Function<String, List<String>>)
                loader.loadClass(Application.class.getName()).getConstructor().newInstance();

        assertThat(application.apply(cluster.bootstrap())).containsExactly("value");
        // Frameworks inspect the classes of their beans.
        for (Class<?> type : List.of(ClientBuilder.class, TypedProducer.class, TypedConsumer.class)) {
            assertThat(loader.loadClass(type.getName()).getDeclaredMethods()).isNotEmpty();
        }
    }

    public static final class Application implements Function<String, List<String>> {
        @Override
        public List<String> apply(String bootstrap) {
            ClientBuilder builder = Tidemark.builder().bootstrap(bootstrap);
            try (var producer = builder.producer(Serdes.string(), Serdes.string());
                    var consumer = builder.consumer(Serdes.string(), Serdes.string())) {
                producer.send("plain", null, "value").join();
                return consumer.readFromStart("plain").map(TypedRecord::value).toList();
            }
        }
    }

    /** Loads the client and the application again, and finds no class of Micrometer for them. */
    private static final class WithoutMicrometer extends ClassLoader {
        WithoutMicrometer() {
            super(TypedClientIT.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("io.micrometer.")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("io.tidemark.client.") && !name.equals(Application.class.getName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] code = in.readAllBytes();
                return loaded != null ? loaded : defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
