package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.Tidemark;
import io.tidemark.cli.dev.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The installed {@code tidemark} command, as a person would call it. */
public final class CommandLine {
    private static final int CHECK_FAILED = 2;

    /** The first release's launcher lacks these, so Java 25 would print warnings (docs/UPGRADING.md). */
    private static final String ACCESS_FLAGS =
            "--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow";

    private final Path command;
    private final Path scratch;
    private final boolean inThisJvm;

    /** @param scratch an existing directory for what commands print */
    CommandLine(Path scratch) {
        this(Path.of(System.getProperty("tidemark.home")), scratch);
    }

    /** The command of another distribution. */
    CommandLine(Path home, Path scratch) {
        this(home, scratch, false);
    }

    private CommandLine(Path home, Path scratch, boolean inThisJvm) {
        this.command = home.resolve("bin/tidemark");
        this.scratch = scratch;
        this.inThisJvm = inThisJvm;
    }

    /**
     * Runs commands in this JVM, which saves a second for each. Brokers and ZooKeeper are still processes of the distribution, and so is
     * {@code consume}, which closes the standard output of its process.
     */
    public static CommandLine inThisJvm(Path scratch) {
        return new CommandLine(Path.of(System.getProperty("tidemark.home")), scratch, true);
    }

    /** A command for the caller to redirect and start. */
    public ProcessBuilder process(String... arguments) {
        List<String> line = new ArrayList<>(List.of(command.toString()));
        line.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(line);
        if (!Files.exists(command.resolveSibling("../libexec/jvm-flags.sh"))) {
            builder.environment().merge("TIDEMARK_OPTS", ACCESS_FLAGS, (given, added) -> given + " " + added);
            // Java complains of an archive that was made without the flags.
            builder.environment().put("TIDEMARK_ARCHIVE", "off");
        }
        return builder;
    }

    Path executable() {
        return command;
    }

    /** Runs a command that has to succeed; answers what it printed. */
    public String run(String... arguments) {
        return run(List.of(0), arguments);
    }

    /** Runs a command that may answer no; answers what it printed. */
    String print(String... arguments) {
        return run(List.of(0, CHECK_FAILED), arguments);
    }

    private String run(List<Integer> expected, String... arguments) {
        Result result = execute(arguments);
        assertThat(result.status())
                .as("%s: %s", List.of(arguments), result.err())
                .isIn(expected);
        return result.out();
    }

    /** How a command ended, and what it printed. */
    public record Result(int status, String out, String err) {}

    /** Runs a command, however it ends. */
    public Result execute(String... arguments) {
        return inThisJvm && !arguments[0].equals("consume") ? executeHere(arguments) : executeAsProcess(arguments);
    }

    private static Result executeHere(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = Tidemark.commandLine(arguments[0])
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new Result(status, out.toString(), err.toString());
    }

    private Result executeAsProcess(String... arguments) {
        try {
            Path out = Files.createTempFile(scratch, "command", ".out");
            Path err = Files.createTempFile(scratch, "command", ".err");
            int status = process(arguments)
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile())
                    .start()
                    .waitFor();
            return new Result(status, Files.readString(out), Files.readString(err));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(List.of(arguments) + " was interrupted", e);
        }
    }

    /** As {@link #run}, of a command that prints an object as JSON. */
    JsonObject json(String... arguments) {
        return JsonParser.parseString(run(arguments)).getAsJsonObject();
    }

    /**
     * Restarts the brokers of the cluster in {@code directory} one at a time, then its ZooKeeper, from this distribution.
     *
     * @param options further ones of {@code broker rolling-restart}
     */
    void takeOver(Path directory, String... options) throws IOException {
        String bootstrap = "--bootstrap=" + bootstrapOf(directory);
        List<String> restart = new ArrayList<>(List.of(
                "broker",
                "rolling-restart",
                "--exec=" + command + " dev restart {id} --dir " + directory,
                "--yes",
                "--journal=" + scratch.resolve("journal"),
                bootstrap));
        restart.addAll(List.of(options));
        run(restart.toArray(String[]::new));
        run("dev", "restart", "zookeeper", "--dir", directory.toString());
        run("cluster", "health", "--wait-healthy", "--timeout=60s", bootstrap);

        Path home = command.getParent().getParent().toRealPath();
        for (JsonElement broker : clusterFile(directory).getAsJsonArray("brokers")) {
            String pid = broker.getAsJsonObject().get("pid").getAsString();
            assertThat(Files.readString(Path.of("/proc", pid, "cmdline"))).contains("-Dtidemark.home=" + home);
        }
    }

    /** Ends all processes of the cluster in {@code directory}, which takes seconds less than {@code dev stop}. */
    static void killCluster(Path directory) {
        LocalCluster.open(directory, line -> {}).killAll();
    }

    /** Where the clients of the cluster in {@code directory} begin. */
    static String bootstrapOf(Path directory) {
        return clusterFile(directory).get("bootstrap").getAsString();
    }

    static String zooKeeperOf(Path directory) {
        return clusterFile(directory).get("zookeeper").getAsString();
    }

    static String kafkaBootstrapOf(Path directory) {
        return clusterFile(directory).get("kafkaBootstrap").getAsString();
    }

    private static JsonObject clusterFile(Path directory) {
        try {
            return JsonParser.parseString(Files.readString(directory.resolve("cluster.json"), StandardCharsets.UTF_8))
                    .getAsJsonObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
