package io.tidemark.cli.debug;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ConfigEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BundleTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private static Map<String, String> entries(Duration timeout, int maxBytes, List<Part> parts) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Bundle bundle = new Bundle(out, timeout, maxBytes)) {
            bundle.add(parts);
        }
        Map<String, String> entries = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(out.toByteArray()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                entries.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
            }
        }
        return entries;
    }

    @Test
    void shouldNamePartsThatFailOrOverflowAndKeepTheRest() throws Exception {
        Map<String, String> entries = entries(
                PATIENCE,
                10,
                List.of(
                        new Part("fails", lines -> {
                            throw new IOException("no route to admin:s3cr3t@zk");
                        }),
                        new Part(
                                "endless", lines -> Stream.generate(() -> "abc").forEach(lines)),
                        new Part("fine", lines -> lines.accept("ok"))));

        assertThat(entries)
                .containsOnlyKeys("endless", "fine", "manifest.json")
                .containsEntry("endless", "abc\nabc\n")
                .containsEntry("fine", "ok\n");
        assertThat(entries.get("manifest.json")).contains("no route to <redacted>@zk", "truncated at 10 B");
    }

    @Test
    void shouldGiveUpOnAPartThatHangs() throws Exception {
        Part hangs = new Part("hangs", lines -> new CountDownLatch(1).await());
        assertThat(entries(Duration.ofMillis(20), 10, List.of(hangs)).get("manifest.json"))
                .contains("not finished within 20 ms");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.key.password = two words s3cr3t",
                "{\"clientSecret\": \"s3cr3t\"}",
                "PlainLoginModule required username=\"a\" x=\"s3cr3t\";",
                "    user_alice=\"s3cr3t\"",
                "connecting to admin:s3cr3t@zk1:2181/tidemark",
                "GET https://admin:p@s3cr3t/x@example.org/",
                "GET https://s3cr3t@example.org/",
                "GET https://example.org/a?sig=s3cr3t",
                "Picked up JAVA_TOOL_OPTIONS: -Xmx1g -Dpin=s3cr3t",
                "environment: DB_PIN=s3cr3t",
                "tool --key-password s3cr3t",
                "Authorization: s3cr3t",
                "addauth digest:admin:s3cr3t",
                "SCRAM-SHA-256=[salt=s3cr3t,stored_key=s3cr3t]",
                "verifier for a is s3cr3tAbCdEfGhIjKlMnOpQrStUvWxYz0123456789+=",
                "key -----BEGIN PRIVATE KEY-----\\ns3cr3t",
                "s3cr3t=="
            })
    void shouldRemoveSecretsFromLogs(String line) {
        assertThat(Redaction.logLine(line)).doesNotContain("s3cr3t").contains(Redaction.REDACTED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2025-01-06 10:00:00.123 INFO [tidemark-agreement] orders-0 has leader 2 at 10.0.0.2:9092, epoch=3",
                "loaded /var/lib/tidemark/data/orders/0123456789abcdef0123456789abcdef/00000000000000000000.log",
                "\tat java.lang.Thread.run(java.base@17.0.9/Thread.java:840)",
                "tidemark_requests_total{error=\"AUTHORIZATION_FAILED\",topic=\"password-resets\"} 1.0"
            })
    void shouldKeepOrdinaryLines(String line) {
        assertThat(Redaction.logLine(line)).isEqualTo(line);
    }

    @Test
    void shouldRemoveSecretsFromWhatBrokersReport() {
        for (String key : List.of("zookeeper.connect", "future.password")) {
            Map<ConfigEntry.Source, String> values = Map.of(ConfigEntry.Source.FILE, "a:s3cr3t@zk:2181");
            assertThat(JsonLines.of(new ConfigEntry(key, ConfigEntry.Source.FILE, new TreeMap<>(values), "")))
                    .startsWith("{\"" + key + "\":{\"FILE\":\"<redacted>")
                    .doesNotContain("s3cr3t");
        }
    }

    @Test
    void shouldTakeOnlySettingsAndTheEndOfLogsFromThisMachine() throws Exception {
        Path settings = Files.writeString(directory.resolve("server.properties"), """
                # the old password was s3cr3t
                broker.id=7 # s3cr3t
                log.retention.hours=168
                zookeeper.connect=admin:s3cr3t@zk:2181
                zookeeper.digest.file=admin:s3cr3t
                ssl.keystore.password=123456
                custom.pin=s3cr3t
                sasl.jaas.config=PlainLoginModule required \\
                    pin="s3cr3t";
                s3cr3t
                s3cr3t and more
                """);
        String filler = "x ".repeat(LocalParts.LOG_TAIL_BYTES / 2 - 10);
        Files.writeString(
                directory.resolve("server.log"), "old line\npassword=" + filler + "s3cr3t, s3cr3t\nthe last line");
        Files.writeString(directory.resolve("server-gc.log"), filler + "s3cr3t\n");
        Files.writeString(directory.resolve("server-hs_err.log"), "a s3cr3t");
        Files.writeString(directory.resolve("00000000000000000000.log"), "a s3cr3t");
        Files.createSymbolicLink(directory.resolve("link.log"), settings);
        List<Part> parts = new ArrayList<>(LocalParts.logs(directory));
        parts.add(LocalParts.settings(settings));
        parts.add(LocalParts.threads(ProcessHandle.current().pid(), PATIENCE));

        Map<String, String> entries = entries(PATIENCE, 1 << 20, parts);

        assertThat(entries.toString()).doesNotContain("s3cr3t", "123456");
        assertThat(entries).hasSize(4).containsEntry("local/logs/server.log", "the last line\n");
        assertThat(entries.get("local/settings.properties"))
                .contains("broker.id=7\n", "log.retention.hours=168", "custom.pin=<redacted>", "@zk:2181");
        assertThat(entries.get("manifest.json")).contains("is not a Tidemark broker");
    }

    @Test
    void shouldKeepTheReasonOfADenialButNotAnAuthorizationHeader() {
        String denial = "AUTHORIZATION_FAILED: no ACL allows principal app DESCRIBE on cluster";

        assertThat(Redaction.logLine(denial)).isEqualTo(denial);
        assertThat(Redaction.logLine("Authorization: s3cr3t")).isEqualTo("Authorization:<redacted>");
        assertThat(Redaction.logLine("got eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2ln-x_y here"))
                .isEqualTo("got <redacted> here");
    }
}
