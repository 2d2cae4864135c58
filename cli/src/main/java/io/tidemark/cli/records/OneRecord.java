package io.tidemark.cli.records;

import io.tidemark.cli.support.AttachedText;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options of {@code produce} that give one record in place of input lines. */
final class OneRecord {
    private static final List<String> ONLY_FOR_LINES = List.of(
            "--from-file",
            "--input",
            "--key-delimiter",
            "--format",
            "--null",
            "--ignore",
            "--skip-blank-lines",
            "--encoding",
            "--stream");

    @Option(
            names = "--value",
            paramLabel = "TEXT",
            preprocessor = AttachedText.class,
            description = "send one record with this value; default: read lines")
    private @Nullable String value;

    @Option(names = "--tombstone", description = "send one record with a null value; default: read lines")
    private boolean tombstone;

    @Option(
            names = "--copy-from",
            paramLabel = "TOPIC/P/OFFSET",
            description =
                    "send this stored record's key, value and headers again, with a new timestamp; default: read lines")
    private @Nullable String source;

    boolean isGiven() {
        return value != null || tombstone || source != null;
    }

    /** Refuses the options that would have no effect, or would change a copy. */
    void check(ParseResult parsed, InputOptions input) {
        if (Collections.frequency(List.of(value != null, tombstone, source != null), true) > 1) {
            throw new CommandFailure(ExitCode.USAGE, "--value, --tombstone and --copy-from exclude each other");
        } else if (source != null && input.addsToRecords()) {
            throw new CommandFailure(ExitCode.USAGE, "--key and --header cannot be combined with --copy-from");
        }
        for (OptionSpec option : parsed.matchedOptions()) {
            String name = option.longestName();
            if (isGiven() && ONLY_FOR_LINES.contains(name)) {
                throw new CommandFailure(
                        ExitCode.USAGE, name + " cannot be combined with --value, --tombstone or --copy-from");
            } else if (source != null && name.matches("--(key|value)-.*")) {
                throw new CommandFailure(ExitCode.USAGE, name + " cannot be combined with --copy-from");
            }
        }
    }

    /** @throws IllegalArgumentException if the value is not valid text */
    InputRecord read(ClusterOptions cluster) {
        InputRecord record = new InputRecord();
        if (source != null) {
            LogRecord stored = StoredRecord.parse(source).read(cluster);
            record.key = stored.key();
            record.value = stored.value();
            record.headers.addAll(stored.headers());
        } else if (value != null) {
            record.value = ByteBuffer.wrap(Bytes.ofArgument(value));
        }
        return record;
    }
}
