package io.tidemark.cli.topic;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --replica-assignment} of the commands that make partitions. */
final class AssignmentOption {
    @Option(
            names = "--replica-assignment",
            paramLabel = "1:2,2:3,..",
            description =
                    "replicas of each new partition, preferred leader first; default: spread across racks and brokers")
    private @Nullable String text;

    /** For each partition its brokers; empty without the option. */
    List<List<Integer>> parse() {
        if (text == null) {
            return List.of();
        }
        try {
            return Arrays.stream(text.split(",", -1))
                    .map(replicas -> Arrays.stream(replicas.split(":", -1))
                            .map(id -> Integer.valueOf(id.strip()))
                            .toList())
                    .toList();
        } catch (NumberFormatException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--replica-assignment needs colons between broker ids and commas between partitions, not \"" + text
                            + "\"",
                    "for example, 1:2,2:3 gives two partitions with two replicas each");
        }
    }
}
