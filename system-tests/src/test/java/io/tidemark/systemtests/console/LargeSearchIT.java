package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.cli.support.Units;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.record.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A console with a heap of 256 MiB reads records of 50 MiB, and searches {@code -Dtidemark.console.bytes} (5 GB) for a text that is not
 * there. Prints the time of the slowest page.
 */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class LargeSearchIT {
    private static final long TOPIC_BYTES = Long.getLong("tidemark.console.bytes", 5_000_000_000L);
    private static final long SEED = Long.getLong("tidemark.seed", 45);
    private static final int SMALL_BYTES = 1_000;
    private static final int LARGE_BYTES = 50 << 20;
    private static final int MAX_BATCH_BYTES = 60 << 20;
    private static final int LARGE_RECORDS = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration MAX_PAGE_TIME = Duration.ofSeconds(3);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static LocalCluster cluster;
    private static ConsoleProcess console;
    private static URI url;

    private Duration slowest = Duration.ZERO;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        System.out.println("seed " + SEED);
        cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"), new LocalCluster.Plan(1, "1g", Map.of(), ""), line -> {});
        cluster.start();
        console = new ConsoleProcess(
                directory, List.of("-b", cluster.bootstrap()), Map.of("TIDEMARK_HEAP_OPTS", "-Xmx256m"));
        url = console.url();
    }

    @AfterAll
    static void stop() {
        try (ConsoleProcess ended = console) {
            cluster.killAll();
        }
    }

    @AfterEach
    void judge(TestInfo test) {
        System.out.println(test.getDisplayName() + ": the slowest page took " + slowest.toMillis() + " ms");
        assertThat(slowest).isLessThan(MAX_PAGE_TIME);
    }

    @Test
    void shouldSearchAndDownloadRecordsOf50MiB() {
        byte[] random = letters(LARGE_BYTES);
        byte[] uniform = new byte[LARGE_BYTES];
        Arrays.fill(uniform, (byte) 'u');
        // One fetch returns all of the uniform ones; the random ones are large even when compressed.
        produce("plain", 2, Codec.NONE, LARGE_RECORDS, random);
        produce("packed", 1, Codec.ZSTD, LARGE_RECORDS, random);
        produce("tiny", 1, Codec.ZSTD, LARGE_RECORDS, uniform);

        List<String> searches = Stream.of("plain", "packed", "tiny")
                .flatMap(topic -> Stream.of("records?topic=" + topic, "records?from=start&text=1&topic=" + topic))
                .map(this::begin)
                .toList();
        await().atMost(PATIENCE)
                .until(() -> searches.stream()
                        .filter(search -> isReading(get(search)))
                        .toList()
                        .isEmpty());
        for (String search : searches) {
            assertThat(get(search))
                    .contains("Done", "Read " + LARGE_RECORDS + " records", "52.4 MB")
                    .hasSizeLessThan(100_000);
        }

        List<CompletableFuture<HttpResponse<InputStream>>> downloads = Stream.of(
                        "plain", "packed", "plain", "packed", "plain")
                .map(topic -> request("records-download?from=record&partition=0&offset=1&part=value&topic=" + topic)
                        .build())
                .map(request -> HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream()))
                .toList();
        // No body is read before the console holds them all.
        await().atMost(PATIENCE)
                .until(() -> get("").contains("Cluster") && downloads.stream().allMatch(CompletableFuture::isDone));
        assertThat(downloads)
                .allSatisfy(download -> assertThat(
                                Arrays.mismatch(download.join().body().readAllBytes(), random))
                        .isEqualTo(-1));
    }

    @Test
    void shouldShowProgressAndStopInASearchThatFindsNothing() {
        long records = TOPIC_BYTES / SMALL_BYTES;
        produce("many", 4, Codec.NONE, records, letters(SMALL_BYTES));
        long startNs = System.nanoTime();
        String search = begin("records?topic=many&text=not-there");
        await().atMost(PATIENCE).until(() -> percent(get(search)) > 0);

        post(search.replace("records?", "records-stop?"));
        assertThat(get(search)).contains("Stopped");
        // Its last turn may end after the request.
        AtomicInteger stoppedAt = new AtomicInteger();
        await().during(Duration.ofSeconds(2)).atMost(PATIENCE).until(() -> {
            int percent = percent(get(search));
            return stoppedAt.getAndSet(percent) == percent;
        });
        assertThat(stoppedAt.get()).isBetween(1, 99);

        post(search.replace("records?", "records-resume?"));
        await().atMost(PATIENCE).until(() -> get("").contains("Cluster") && !isReading(get(search)));
        assertThat(get(search)).contains("Done", "No record matches.", "Read " + Units.count(records) + " records");
        System.out.println("searched " + Units.bytes(TOPIC_BYTES) + " in "
                + Duration.ofNanos(System.nanoTime() - startNs).toSeconds() + " s, with the stop");
    }

    private static byte[] letters(int size) {
        byte[] bytes = new byte[size];
        new Random(SEED).nextBytes(bytes);
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) ('a' + (bytes[i] & 0xff) % 26);
        }
        return bytes;
    }

    private static void produce(String topic, int partitions, Codec codec, long records, byte[] value) {
        try (Admin admin = Tidemark.admin(new Admin.Settings(cluster.bootstrapEndpoints(), PATIENCE))) {
            SortedMap<String, String> config =
                    new TreeMap<>(Map.of("max.message.bytes", String.valueOf(MAX_BATCH_BYTES)));
            admin.createTopic(new Wire.TopicCreation(topic, partitions, 1, config))
                    .join();
        }
        ProducerConfig config = ProducerConfig.of(cluster.bootstrapEndpoints())
                .withCodec(codec)
                .withLimits(new ProducerConfig.Limits(256 << 10, MAX_BATCH_BYTES, MAX_BATCH_BYTES, 5));
        try (Producer producer = Tidemark.producer(config)) {
            List<CompletableFuture<?>> sends = new ArrayList<>();
            for (long i = 0; i < records; i++) {
                ByteBuffer key = StandardCharsets.UTF_8.encode("key-1-" + i);
                sends.add(producer.send(new ProducerRecord(
                        topic, (int) (i % partitions), null, key, ByteBuffer.wrap(value), List.of())));
                if ((long) sends.size() * value.length >= LARGE_BYTES || i == records - 1) {
                    sends.forEach(CompletableFuture::join);
                    sends.clear();
                }
            }
        }
    }

    private static boolean isReading(String page) {
        return page.contains(">Stop</button>");
    }

    private static int percent(String page) {
        Matcher progress =
                Pattern.compile("<progress max=\"100\" value=\"(\\d+)\"").matcher(page);
        assertThat(progress.find()).as(page).isTrue();
        return Integer.parseInt(progress.group(1));
    }

    /** Returns the address of the search. */
    private String begin(String address) {
        return send(request(address), 303).headers().firstValue("Location").orElseThrow();
    }

    private String get(String address) {
        return send(request(address), 200).body();
    }

    private void post(String address) {
        send(request(address).POST(HttpRequest.BodyPublishers.noBody()), 303);
    }

    private static HttpRequest.Builder request(String address) {
        return HttpRequest.newBuilder(url.resolve(address)).timeout(PATIENCE);
    }

    private synchronized HttpResponse<String> send(HttpRequest.Builder request, int status) {
        long startNs = System.nanoTime();
        HttpResponse<String> response = HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        slowest = Collections.max(List.of(slowest, Duration.ofNanos(System.nanoTime() - startNs)));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return response;
    }
}
