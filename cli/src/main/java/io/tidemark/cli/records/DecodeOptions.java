package io.tidemark.cli.records;

import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.Decoder;
import io.tidemark.cli.serde.FieldFilter;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.serde.SchemaOptions;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.cli.serde.TextFilter;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.consumer.ConsumerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options of {@code consume} that decode and filter records. */
final class DecodeOptions {
    @Option(
            names = "--decode",
            description = "print keys and values that name a schema of the registry as JSON; default: off")
    private boolean decode;

    @Option(
            names = "--value-format",
            paramLabel = "FORMAT",
            description = "auto, raw, registry, bare or prefixed (by --value-schema), " + Serdes.SIMPLE_FORMATS
                    + "; default: auto with --decode, --registry, --where or --value-schema, else raw")
    private @Nullable String valueFormat;

    @Option(
            names = "--key-format",
            paramLabel = "FORMAT",
            description = "as --value-format, for keys, with the same default")
    private @Nullable String keyFormat;

    @Option(
            names = "--grep",
            paramLabel = "TEXT",
            description =
                    "print only records that have TEXT, in any case, in the decoded key or value or a header's value; default: all")
    private @Nullable String text;

    @Option(
            names = "--where",
            paramLabel = "FILTER",
            description =
                    "print only records with such a field, as in customer.id=42 or key.region!=eu; repeatable; default: all")
    private List<String> conditions = new ArrayList<>();

    @Mixin
    private SchemaOptions schemas = new SchemaOptions();

    /** Without these options, a profile's registry and its files are not touched. */
    Function<ConsumerRecord, DecodedRecord> decoder(ParseResult parsed) {
        boolean both = decode || parsed.hasMatchedOption("--registry") || !conditions.isEmpty();
        if (Stream.of(Part.values()).allMatch(part -> format(part, both).equals(Serdes.RAW))) {
            return DecodedRecord::raw;
        }
        Serdes serdes = schemas.open();
        if (decode && !serdes.hasRegistry() && Stream.of(Part.values()).noneMatch(serdes::hasFile)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--decode needs schemas",
                    "give --registry or --value-schema, or add a registry to the profile");
        }
        Decoder keys = decoderOf(Part.KEY, serdes, both);
        Decoder values = decoderOf(Part.VALUE, serdes, both);
        return record -> DecodedRecord.of(record, keys, values);
    }

    private String format(Part part, boolean both) {
        return Objects.requireNonNullElse(
                part == Part.KEY ? keyFormat : valueFormat, both || schemas.concerns(part) ? Serdes.AUTO : Serdes.RAW);
    }

    private Decoder decoderOf(Part part, Serdes serdes, boolean both) {
        try {
            return serdes.decoder(part, format(part, both));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, part.option("format") + ": " + e.getMessage());
        }
    }

    RecordFilter filter(ParseResult parsed) {
        if ((text != null || !conditions.isEmpty()) && parsed.hasMatchedOption("--queue")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--grep and --where cannot be combined with --queue: the other records would be accepted unseen, or use up their attempts",
                    "search the topic without --queue, which leaves the queue as it is");
        }
        try {
            return new RecordFilter(
                    text == null || text.isEmpty() ? null : new TextFilter(text),
                    conditions.stream().map(FieldFilter::parse).toList());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--where: " + e.getMessage());
        }
    }
}
