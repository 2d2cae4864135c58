package io.tidemark.kafkatests.mirror;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.cli.Tidemark;
import io.tidemark.kafkatests.Program;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs {@code tidemark} commands at one cluster, in this JVM, and prints them with their output.
 *
 * @param connection the options that name the cluster
 */
public record Operator(List<String> connection) {
    public static Operator at(String bootstrap) {
        return new Operator(List.of("-b", bootstrap));
    }

    /** Writes the settings of a Kafka client to {@code NAME.properties}, for its owner alone. */
    public static Path writeSource(Path directory, String name, Map<String, ?> settings) throws IOException {
        Path file = Files.createFile(
                Files.createDirectories(directory).resolve(name + ".properties"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.write(
                file, settings.entrySet().stream().map(Object::toString).toList());
    }

    /** Spaces separate the command's words. */
    public Program run(String words) {
        List<String> command = new ArrayList<>(List.of(words.split(" ")));
        command.addAll(connection);
        command.add("--timeout=1m");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        long start = System.nanoTime();
        int status = Tidemark.commandLine(command.get(0))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(command.toArray(String[]::new));
        System.out.printf(
                "$ tidemark %s%n%s%s(status %d, %d ms)%n",
                words, err, out, status, (System.nanoTime() - start) / 1_000_000);
        return new Program(command, status, out.toString(), err.toString());
    }

    /** The result of a command that must succeed. */
    public JsonNode json(String words) throws JsonProcessingException {
        return new ObjectMapper().readTree(run(words + " -o json").succeeded());
    }
}
