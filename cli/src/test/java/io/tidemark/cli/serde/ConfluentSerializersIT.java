package io.tidemark.cli.serde;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.record.LogRecord;
import io.tidemark.registry.TestRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Exchanges the values of serializers/cases.js with npm's {@code @confluentinc/schemaregistry}, whose installation takes 170 MB. */
@Tag("slow")
final class ConfluentSerializersIT {
    private static final Path SOURCES =
            Path.of("src/test/resources/serializers").toAbsolutePath();
    private static final Path MODULES = Path.of(
            System.getenv().getOrDefault("TIDEMARK_KAFKA_CLIENTS", ""), "schemaregistry-1.10.1", "node_modules");

    @Test
    void shouldReadTheirRecordsAndWriteRecordsThatTheyRead(@TempDir Path directory) throws Exception {
        assumeTrue(
                System.getenv("CI") != null || (Files.isDirectory(MODULES) && System.getenv("TIDEMARK_BUF") != null),
                "skipped: the serializers or buf are missing; ./test --long ConfluentSerializersIT installs them");
        try (TestRegistry registry = new TestRegistry()) {
            Path theirs = directory.resolve("theirs.json");
            drive("write", registry, theirs);
            List<String> ours = new ArrayList<>();
            for (JsonElement each : StrictJson.parse(Files.readString(theirs)).getAsJsonArray()) {
                ours.add(HexFormat.of().formatHex(convert(each.getAsJsonObject(), "--registry=" + registry.url())));
            }
            assertThat(ours).isNotEmpty();
            drive("read", registry, Files.write(directory.resolve("ours.hex"), ours));
        }
    }

    private static byte[] convert(JsonObject sample, String registry) throws SchemaException {
        byte[] theirs = HexFormat.of().parseHex(sample.get("hex").getAsString());
        JsonElement json = sample.get("json");
        int version = sample.get("version").getAsInt();
        String subject = "--value-subject=" + sample.get("subject").getAsString() + "-value";
        String message = "--value-message="
                + (sample.has("message") ? sample.get("message").getAsString() : "");

        assertDecodes(theirs, json, registry);
        byte[] ours = encode(json, registry, subject, "--value-version=" + version, message);
        if (sample.has("message") && version == 1) {
            // This registry returns the serializer's descriptor, where Confluent's returns text.
            String text = "--value-schema=" + SOURCES.resolve("shop.proto");
            assertDecodes(theirs, json, text);
            assertThat(encode(
                            json,
                            text,
                            "--value-schema-id=" + ByteBuffer.wrap(theirs).getInt(1),
                            message))
                    .isEqualTo(ours);
        }
        return ours;
    }

    private static void assertDecodes(byte[] bytes, JsonElement expected, String option) {
        Decoder decoder =
                CommandLine.populateCommand(new SchemaOptions(), option).open().values(Serdes.AUTO);
        assertThat(decoder.decode(new LogRecord(0, 0, null, ByteBuffer.wrap(bytes), List.of())))
                .isInstanceOfSatisfying(
                        Decoded.Value.class, value -> assertThat(value.json()).isEqualTo(expected));
    }

    private static byte[] encode(JsonElement json, String... options) throws SchemaException {
        Encoder encoder =
                CommandLine.populateCommand(new EncodeOptions(), options).encoder(Part.VALUE);
        return requireNonNull(encoder).encode(json.toString());
    }

    private static void drive(String mode, TestRegistry registry, Path file) throws IOException, InterruptedException {
        Path log = file.resolveSibling(mode + ".log");
        ProcessBuilder builder = new ProcessBuilder(
                "node", SOURCES.resolve("driver.js").toString(), mode, registry.url(), file.toString());
        builder.environment().put("NODE_PATH", MODULES.toString());
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            boolean passed = process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(passed).as("%s", Files.readString(log)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}
