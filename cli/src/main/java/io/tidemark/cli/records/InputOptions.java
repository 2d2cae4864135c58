package io.tidemark.cli.records;

import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.serde.EncodeOptions;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.support.AttachedText;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.record.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code produce} that say how a line becomes a record. */
final class InputOptions {
    /** JSON grows most for an empty header, from 2 bytes to 24. */
    private static final int JSON_GROWTH = 12;

    /** Room in a line for what a record does not store: the topic, the offset, names and separators. */
    private static final int FRAME_BYTES = 4 << 10;

    @Option(
            names = "--input",
            paramLabel = "FORMAT",
            defaultValue = "lines",
            description =
                    "lines, or json or jsonl (one object per line, as consume writes it); default ${DEFAULT-VALUE}")
    private Form form = Form.lines;

    @Option(
            names = {"-K", "--key-delimiter"},
            paramLabel = "TEXT",
            description = "split each line into key and value at the first TEXT, such as : or \\t; default: no split")
    private @Nullable String delimiter;

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            description =
                    "layout of a line: %%k key, %%v value, %%h headers, %%p partition, %%T milliseconds, %%d date;"
                            + " default: the value")
    private @Nullable String format;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            preprocessor = AttachedText.class,
            description = "key of every record that has none of its own; default: none")
    private @Nullable String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "add a header to every record; repeatable; NAME alone has a null value; default: none")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = {"-Z", "--null"},
            description = "send empty keys and values as null, which makes tombstones; default: off")
    private boolean emptyIsNull;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "P",
            description = "partition to write to; default: the line's, else chosen by key, or spread across partitions")
    private @Nullable Integer partition;

    @Option(
            names = "--ignore",
            paramLabel = "partition|timestamp",
            split = ",",
            description = "do not use this field of the input; default: use all")
    private List<Field> ignored = new ArrayList<>();

    @Option(
            names = "--skip-blank-lines",
            description = "send no record for a line that is empty or only white space; default: send it")
    private boolean skipBlank;

    @Mixin
    private EncodeOptions schemas = new EncodeOptions();

    private PartEncoder keys = PartEncoder.none(Part.KEY);
    private PartEncoder values = PartEncoder.none(Part.VALUE);
    private Predicate<byte[]> hasDelimiter = line -> true;
    private boolean warnedOfBlank;
    private boolean warnedOfNoKey;

    /** The names that {@code --input} takes. */
    enum Form {
        lines,
        json,
        jsonl
    }

    /** The names that {@code --ignore} takes. */
    enum Field {
        partition,
        timestamp
    }

    /** Makes the record of a line. */
    interface Parser {
        /**
         * Null if the line has no record.
         *
         * @throws IllegalArgumentException that says what is wrong with the line
         */
        @Nullable
        ProducerRecord parse(byte[] line);
    }

    /** Reads the schemas that the options name, from files or the registry. Call it before any line is parsed. */
    void loadSchemas() {
        keys = PartEncoder.of(Part.KEY, schemas);
        values = PartEncoder.of(Part.VALUE, schemas);
    }

    List<PartEncoder> encoders() {
        return List.of(keys, values);
    }

    boolean encodes() {
        return keys.encodes() || values.encodes();
    }

    /** Whether the input is always text. */
    boolean isText() {
        return isJson() || values.encodes();
    }

    boolean addsToRecords() {
        return key != null || !headers.isEmpty();
    }

    private boolean isJson() {
        return form != Form.lines;
    }

    @Nullable
    Integer partition() {
        return partition;
    }

    /** No longer line can hold a record that fits in such a batch. */
    long maxLineBytes(int maxBatchBytes) {
        if (encodes() || keys.isRaw() || values.isRaw()) {
            return (long) JSON_GROWTH * maxBatchBytes + FRAME_BYTES + Limits.MAX_VALUE_BYTES;
        }
        return isJson()
                ? (long) JSON_GROWTH * maxBatchBytes + FRAME_BYTES
                : maxBatchBytes + (format == null ? 0 : FRAME_BYTES);
    }

    /** @throws CommandFailure if the options are wrong */
    Parser parser(String topic) {
        Function<byte[], @Nullable InputRecord> reader = reader();
        Function<InputRecord, ProducerRecord> completer = completer(topic);
        return line -> {
            InputRecord record = skipBlank && isBlank(line) ? null : reader.apply(line);
            return record == null ? null : completer.apply(record);
        };
    }

    /** Adds what the options give to every record, and encodes it. It fails as a {@link Parser} does. */
    Function<InputRecord, ProducerRecord> completer(String topic) {
        String keyText = key;
        ByteBuffer defaultKey =
                keyText == null ? null : option("--key", () -> ByteBuffer.wrap(Bytes.ofArgument(keyText)));
        List<Header> added = headers.stream()
                .map(header -> option("--header", () -> LineFormat.header(Bytes.ofArgument(header))))
                .toList();
        return record -> {
            record.headers.removeIf(header -> keys.outdates(header) || values.outdates(header));
            record.headers.addAll(added);
            return new ProducerRecord(
                    topic,
                    partition != null || ignored.contains(Field.partition) ? partition : record.partition,
                    ignored.contains(Field.timestamp) ? null : record.timestampMs,
                    keys.apply(record.key == null ? defaultKey : record.key, record),
                    values.apply(record.value, record),
                    record.headers);
        };
    }

    /** Warns of the first blank line that became a record, and of the first that {@code -K} left without a key. */
    void check(byte[] line, ProducerRecord record, long number, Consumer<String> warnings) {
        if (isBlank(line)) {
            if (!warnedOfBlank) {
                warnings.accept("warning: line " + number + " is blank and is sent; --skip-blank-lines skips it");
            }
            warnedOfBlank = true;
        } else if (record.key() == null && !warnedOfNoKey && !hasDelimiter.test(line)) {
            warnedOfNoKey = true;
            warnings.accept("warning: line " + number + " lacks the delimiter of -K, so it is sent without a key");
        }
    }

    private static boolean isBlank(byte[] line) {
        for (byte b : line) {
            if (b != ' ' && b != '\t' && b != '\r') {
                return false;
            }
        }
        return true;
    }

    private Function<byte[], @Nullable InputRecord> reader() {
        String split = delimiter;
        String layout = format == null ? "%v" : format;
        if (isJson()) {
            if (split != null || format != null || emptyIsNull) {
                throw new CommandFailure(ExitCode.USAGE, "-K, -f and -Z cannot be combined with --input " + form);
            }
            return JsonLine::parse;
        } else if (split == null) {
            return option("--format", () -> new LineFormat(layout, emptyIsNull))::parse;
        } else if (format != null) {
            throw new CommandFailure(ExitCode.USAGE, "-K cannot be combined with --format");
        }
        LineFormat keyAndValue = option("-K", () -> new LineFormat(FormatString.keyAndValue(split), emptyIsNull));
        hasDelimiter = keyAndValue::hasKeyDelimiter;
        return keyAndValue::parseWithOptionalKey;
    }

    private static <T> T option(String name, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, name + ": " + e.getMessage());
        }
    }
}
