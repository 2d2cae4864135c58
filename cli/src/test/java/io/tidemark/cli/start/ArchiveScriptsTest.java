package io.tidemark.cli.start;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which class-data archive the distribution's scripts give to Java; here a script that prints its arguments. */
final class ArchiveScriptsTest {
    private static final Path SCRIPTS = Path.of("../deploy/src/main/dist");
    private static final String JAVA = """
            #!/usr/bin/env bash
            echo "$@"
            if [[ $* =~ -Xshare:dump|AOTMode=create && $* =~ (SharedArchiveFile|AOTCache)=([^ ]+) ]]; then
              printf classes >"${BASH_REMATCH[2]}"
              echo "$@" >"$JAVA_HOME/dumped"
            fi
            """;

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        for (String directory : List.of("bin", "libexec", "lib", "jdk/bin")) {
            Files.createDirectories(home.resolve(directory));
        }
        for (String script : List.of(
                "bin/tidemark",
                "bin/tidemark-server",
                "bin/tidemark-zookeeper",
                "libexec/launch.sh",
                "libexec/jvm-flags.sh",
                "libexec/archive-classes.sh")) {
            Files.copy(SCRIPTS.resolve(script), home.resolve(script));
        }
        Path java = Files.writeString(home.resolve("jdk/bin/java"), JAVA);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        useJava(25);
        writeJar("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"class", "clXsses"})
    void shouldStartAServerWithoutADamagedArchiveUntilItIsReplaced(String damaged) throws Exception {
        // given
        run("libexec/archive-classes.sh", "--server");
        Path archive = archive();

        // when
        Files.writeString(archive, damaged);

        // then
        assertThat(run("bin/tidemark-server", "--help"))
                .contains(archive + " is damaged")
                .doesNotContain("=" + archive);
        run("libexec/archive-classes.sh", "--server");
        assertThat(archive).hasContent("classes");
        assertThat(run("bin/tidemark-server", "--help")).contains("=" + archive);
    }

    @Test
    void shouldStartACommandWithoutATruncatedArchive() throws Exception {
        // given
        run("libexec/archive-classes.sh", "");
        Path archive = archive();
        assertThat(run("bin/tidemark", "version")).contains("=" + archive);
        // So that no process is left to replace it in the background.
        Files.createFile(Path.of(archive + ".failed"));

        // when
        Files.writeString(archive, "class");

        // then
        assertThat(run("bin/tidemark", "version")).doesNotContain("SharedArchiveFile");
    }

    @Test
    void shouldNotUseTheArchiveOfAnotherJarWithTheSameSizeAndTime() throws Exception {
        // given
        run("libexec/archive-classes.sh", "--server");
        assertThat(run("bin/tidemark-server", "--help")).contains("=" + archive());

        // when
        writeJar("other");

        // then
        assertThat(run("bin/tidemark-server", "--help")).doesNotContain("AOTCache");
    }

    @ParameterizedTest
    @CsvSource({
        "tidemark, version, '', LIB/*:LIB/cli/*",
        "tidemark-server, --help, --server, LIB/*",
        "tidemark-server, --check-config, --server, LIB/*",
        "tidemark-zookeeper, --help, --server, LIB/*"
    })
    void shouldGiveTheLibrariesForSchemasOnlyToTheCommandLineAndItsArchive(
            String program, String argument, String kind, String classPath) throws Exception {
        // given
        String option = " -cp " + classPath.replace("LIB", home.toRealPath() + "/lib") + " ";

        // when
        run("libexec/archive-classes.sh", kind);

        // then
        assertThat(home.resolve("jdk/dumped")).content().contains(option);
        assertThat(run("bin/" + program, argument)).contains(option);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tidemark", "tidemark-server", "tidemark-zookeeper"})
    void shouldRefuseAJavaThatIsTooOld(String program) throws Exception {
        // given
        useJava(24);

        // when
        Process process = command("bin/" + program, "--help").start();

        // then
        assertThat(process.getInputStream()).asString(UTF_8).contains("needs Java 25 or newer", "is Java 24");
        assertThat(process.waitFor()).isEqualTo(69);
    }

    @Test
    void shouldNotRecordAnInterruptionAsAFailure() throws Exception {
        // given a Java that ends by itself on Ctrl-C, which the script gets too
        Files.writeString(home.resolve("jdk/bin/java"), "#!/usr/bin/env bash\nkill -INT 0\nexit 130\n");

        // when
        Process process = command("libexec/archive-classes.sh", "").start();

        // then
        assertThat(process.waitFor()).isEqualTo(130);
        assertThat(home.resolve("lib")).isDirectoryNotContaining("glob:**.failed");
    }

    @Test
    void shouldKillAJavaThatHangs() throws Exception {
        // given
        Files.writeString(home.resolve("jdk/bin/java"), "#!/usr/bin/env bash\ntrap '' TERM\nexec sleep 60\n");
        ProcessBuilder script = command("libexec/archive-classes.sh", "--server");
        script.environment().put("TIDEMARK_ARCHIVE_TIMEOUT", "0.2");

        // when
        Process process = script.start();

        // then
        assertThat(process.getInputStream()).asString(UTF_8).contains("its time limit is 0.2 s");
        assertThat(process.waitFor()).isEqualTo(1);
    }

    @Test
    void shouldNameADirectoryThatItCannotWrite() throws Exception {
        // given
        Path lib = home.toRealPath().resolve("lib");
        assertThat(lib.toFile().setReadOnly()).isTrue();
        ProcessBuilder script = command("libexec/archive-classes.sh", "--server");
        if (Files.isWritable(lib)) {
            // Root ignores a file's mode until it gives up that capability.
            script.command().addAll(0, List.of("setpriv", "--inh-caps=-dac_override", "--bounding-set=-dac_override"));
        }

        // when
        Process process = script.start();

        // then
        assertThat(process.getInputStream())
                .hasContent("archive-classes.sh: cannot write to " + lib + ": run this as a user who can\n");
        assertThat(process.waitFor()).isEqualTo(1);
    }

    private void useJava(int version) throws IOException {
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"" + version + "\"\n");
    }

    private void writeJar(String content) throws IOException {
        Path jar = Files.writeString(home.resolve("lib/tidemark-server-1.jar"), content);
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    }

    private Path archive() throws IOException {
        try (Stream<Path> files = Files.list(home.toRealPath().resolve("lib"))) {
            return files.filter(file -> file.toString().matches(".*\\.(jsa|aot)"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private String run(String script, String argument) throws IOException, InterruptedException {
        Process process = command(script, argument).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** A build in the background ignores SIGINT, and so would the script. It gets a process group, as from a terminal. */
    private ProcessBuilder command(String script, String argument) {
        String path = home.resolve(script).toString();
        ProcessBuilder builder = new ProcessBuilder("setsid", "env", "--default-signal=INT", "bash", path, argument);
        builder.environment().keySet().removeIf(name -> name.startsWith("TIDEMARK_"));
        builder.environment().put("JAVA_HOME", home.resolve("jdk").toString());
        return builder.redirectErrorStream(true);
    }
}
