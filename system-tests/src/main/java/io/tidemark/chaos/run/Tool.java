package io.tidemark.chaos.run;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.chaos.cluster.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs the {@code tidemark} of the distribution in {@code home} against a cluster, over links that no fault strikes. */
record Tool(Path home, Cluster cluster) {
    /** @param result empty if the command printed none */
    record Ended(int exitCode, Optional<JsonObject> result) {}

    /** Blocks until the command ends. */
    Ended run(String group, String command, String... arguments) {
        String bootstrap = cluster.brokers().stream()
                .map(broker -> cluster.client(broker).toString())
                .collect(Collectors.joining(","));
        List<String> words =
                new ArrayList<>(List.of(home.resolve("bin/tidemark").toString(), group, command));
        words.addAll(List.of(arguments));
        words.addAll(List.of("-o", "json", "--bootstrap", bootstrap));
        cluster.operator()
                .tls()
                .ifPresent(tls -> words.addAll(List.of(
                        "--tls-ca=" + tls.ca(),
                        "--tls-cert=" + tls.certificate().orElseThrow())));
        Path printed = output(group, command, "json");
        ProcessBuilder process = new ProcessBuilder(words)
                .redirectOutput(printed.toFile())
                .redirectError(output(group, command, "err").toFile());
        process.environment().put("TIDEMARK_PROFILE", "none");
        try {
            Process started = process.start();
            cluster.testbed().journal().adopt(started);
            int exitCode = started.onExit().join().exitValue();
            return new Ended(
                    exitCode,
                    Optional.of(JsonParser.parseString(Files.readString(printed)))
                            .filter(JsonElement::isJsonObject)
                            .map(JsonElement::getAsJsonObject));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + group + " " + command, e);
        }
    }

    /** What the command last printed: {@code json} is its output, {@code err} its errors. */
    Path output(String group, String command, String suffix) {
        return cluster.testbed().folder().logs().resolve(group + "-" + command + "." + suffix);
    }
}
