package io.tidemark.cli.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.ReportOption.Choice;
import io.tidemark.cli.support.Terminals;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options of {@code consume} that say how records are printed, and which. */
final class PrintOptions {
    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "%v\\n",
            description = {
                "%%t topic, %%p partition, %%o offset, %%k key, %%v or %%s value, %%h headers, %%d date, %%T milliseconds,",
                "%%K and %%S key and value size (-1 for null), \\n \\t \\r \\\\ \\xNN; default: the value and a line feed"
            })
    private String format = "%v\\n";

    @Option(
            names = {"-K", "--key-delimiter"},
            paramLabel = "TEXT",
            description = "print the key and TEXT before each value; default: no key")
    private @Nullable String delimiter;

    @Option(
            names = {"-Z", "--null"},
            description = "print null keys and values as NULL; default: as nothing")
    private boolean showNull;

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            defaultValue = "table",
            description =
                    "table (uses --format), or json or jsonl (one lossless object per record); default ${DEFAULT-VALUE}")
    private Choice choice = Choice.table;

    @Mixin
    private DecodeOptions decoding = new DecodeOptions();

    Output.Format form() {
        return choice == Choice.table ? Output.Format.table : Output.Format.jsonl;
    }

    /** @throws CommandFailure if the options are wrong */
    RecordPrinter printer(ParseResult parsed) {
        return new RecordPrinter(
                decoding.decoder(parsed), decoding.filter(parsed), layout(parsed), parsed.hasMatchedOption("--group"));
    }

    private RecordPrinter.Layout layout(ParseResult parsed) {
        boolean terminal = Terminals.current().output();
        if (delimiter != null && (choice != Choice.table || parsed.hasMatchedOption("--format"))) {
            throw new CommandFailure(ExitCode.USAGE, "-K cannot be combined with --format or --output json");
        }
        try {
            RecordFormat text = new RecordFormat(
                    delimiter == null ? format : FormatString.keyAndValue(delimiter), showNull ? "NULL" : "", terminal);
            if (choice == Choice.table) {
                return text::write;
            }
            return terminal ? RecordJson::writeToTerminal : RecordJson::write;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    (delimiter == null ? "--format: " : "-K: ") + e.getMessage(),
                    "tidemark consume --help lists the placeholders");
        }
    }
}
