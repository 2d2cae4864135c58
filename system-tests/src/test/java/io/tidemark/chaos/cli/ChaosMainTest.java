package io.tidemark.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ChaosMainTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "run --scenario nope, nope is unknown",
        "run --random --scenario smoke, mutually exclusive",
        "run --scenario blackout-async --duration 1m, omit --duration",
        "run --scenario blackout-async --nemeses kill, omit --nemeses",
        "run --scenario bounce --groups, needs a random mix",
        "run --scenario bounce --queues, --queues needs a random mix",
        "run --mirror --queues, --mirror excludes",
        "run --scenario bounce --transactions, --transactions needs a random mix",
        "run --scenario bounce --other-clients, --other-clients needs a random mix",
        "run --scenario bounce --tiering, --tiering needs a random mix",
        "run --scenario bounce --secure, --secure needs a random mix",
        "run --scenario bounce --beside old, --beside needs a random mix",
        "run --nemeses store-kill, faults of the store need --tiering",
        "run --tiering --config remote.s3.endpoint=http://127.0.0.1:1, sets remote.s3.endpoint itself",
        "run --scenario smoke --mirror, --mirror needs --random",
        "run --mirror --groups, --mirror excludes",
        "run --mirror --network netns, --mirror needs --network proxy",
        "run --mirror --nemeses zookeeper-restore, takes only",
        "run --mirror --nemeses mirror-pause, needs a nemesis of the clusters",
        "run --nemeses mirror-slow, faults of a link need --mirror",
        "run --duration 10, such as 90s",
        "run --duration 7h, at most 6h",
        "run --config log.dirs=/data, sets log.dirs itself",
        "run --config a=b\\, without a backslash",
        "run --brokers 2, 3 to 9 brokers",
        "run --zookeepers 2, 3 or 5 ZooKeeper servers",
        "run --home nowhere, not an unpacked distribution",
        "replay nowhere, schedule.json is missing"
    })
    void shouldRefuseBadInputBeforeItWritesAnything(String arguments, String reason) {
        Invocation call = Invocation.of(Stream.concat(Stream.of(arguments.split(" ")), Stream.of("--out=" + directory))
                .toArray(String[]::new));

        assertThat(call.output()).contains(reason);
        assertThat(call.exitCode()).isEqualTo(64);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldLeaveAFolderAloneThatHoldsSomething() throws IOException {
        Path theirs = Files.writeString(directory.resolve("run.json"), "theirs");

        assertThat(Invocation.of("run", "--out=" + directory).output()).contains("not an empty directory");
        assertThat(theirs).hasContent("theirs");
    }

    @Test
    void shouldRefuseQueuesBesideAReleaseWithoutTheirFormat(@TempDir Path old) throws IOException {
        Files.createFile(Files.createDirectory(old.resolve("bin")).resolve("tidemark-server"));
        // A class loader takes a directory as it takes a jar.
        Path classes = Files.createDirectories(old.resolve("lib/tidemark-proto-old"));
        Path source = Files.writeString(
                old.resolve("StorageFormat.java"),
                "package io.tidemark.model; public class StorageFormat { public static final int LATEST = 3; }");
        ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-cp",
                        old.toString(),
                        "-d",
                        classes.toString(),
                        source.toString());

        Invocation call = Invocation.of("run", "--queues", "--home=" + old, "--beside=" + old, "--out=" + directory);

        assertThat(call.output()).contains("--queues needs storage format 4", "supports only 3");
        assertThat(call.exitCode()).isEqualTo(64);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldListScenariosAndNemeses() {
        Invocation call = Invocation.of("list");

        assertThat(call.exitCode()).isZero();
        assertThat(call.output()).contains("planted-acks-1", "partition-one-way");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "a\\b", "${HOME}", "100%"})
    void shouldRefuseAFolderThatAConfigurationFileWouldMisread(String name) {
        assertThat(Invocation.of("run", "--out=" + directory.resolve(name)).output())
                .contains("the path of --out");
    }
}
