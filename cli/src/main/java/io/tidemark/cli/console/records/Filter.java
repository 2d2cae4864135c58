package io.tidemark.cli.console.records;

import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.FieldFilter;
import io.tidemark.cli.serde.TextFilter;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which records match: those that meet all conditions. These are tested in three steps, so that no more is decoded than needed. A search for
 * a key, a header or a text copies no stored bytes, except a short key or header that it compares as JSON. Immutable.
 */
final class Filter {
    /** With 0x, or as a page shows bytes. */
    private static final Pattern HEX = Pattern.compile("0x(?:\\p{XDigit}{2})++|\\p{XDigit}{2}(?: \\p{XDigit}{2})*+");

    private static final int MAX_JSON_BYTES = 4 * Query.MAX_FIELD_LENGTH;

    // Each is null if there is no such condition.
    private final @Nullable Predicate<@Nullable ByteBuffer> isKey;
    private final @Nullable Predicate<Header> isHeader;
    private final @Nullable TextFilter text;
    private final @Nullable FieldFilter field;

    private Filter(String key, String header, String text, String field) {
        this.isKey = key.isEmpty() ? null : equalTo(key);
        this.isHeader = header.isEmpty() ? null : header(header);
        this.text = text.isEmpty() ? null : new TextFilter(text);
        this.field = field.isBlank() ? null : field(field);
    }

    /**
     * An empty argument is no condition.
     *
     * @param key the whole key; {@code 0x0aff} and {@code 0a ff} also match those two bytes, and JSON however it is indented
     * @param header a name, or name=value with the whole value
     * @param text a part of the key, of the value or of a header's value
     * @param field as for {@code consume --where}
     */
    static Filter of(String key, String header, String text, String field) {
        return new Filter(key, header, text, field);
    }

    private static FieldFilter field(String condition) {
        try {
            return FieldFilter.parse(condition.strip());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "field: " + e.getMessage());
        }
    }

    private static Predicate<Header> header(String wanted) {
        String[] parts = wanted.split("=", 2);
        if (parts.length == 1) {
            return header -> header.key().equals(wanted);
        }
        Predicate<@Nullable ByteBuffer> isValue = equalTo(parts[1]);
        return header -> header.key().equals(parts[0]) && isValue.test(header.value());
    }

    private static Predicate<@Nullable ByteBuffer> equalTo(String wanted) {
        ByteBuffer text = StandardCharsets.UTF_8.encode(wanted);
        if (HEX.matcher(wanted).matches()) {
            ByteBuffer binary = ByteBuffer.wrap(HexFormat.of().parseHex(wanted.replaceAll("0x| ", "")));
            return bytes -> text.equals(bytes) || binary.equals(bytes);
        }
        Optional<List<Content.Line>> json = JsonLines.of(wanted, false);
        return json.isEmpty() ? text::equals : bytes -> json.equals(asJson(bytes));
    }

    private static Optional<List<Content.Line>> asJson(@Nullable ByteBuffer bytes) {
        return bytes == null || bytes.remaining() > MAX_JSON_BYTES
                ? Optional.empty()
                : JsonLines.of(StandardCharsets.UTF_8.decode(bytes.duplicate()).toString(), false);
    }

    boolean matchesAll() {
        return isKey == null && isHeader == null && text == null && field == null;
    }

    boolean matchesHeaders(LogRecord record) {
        return isHeader == null || record.headers().stream().anyMatch(isHeader);
    }

    /** As it is stored, or as it is decoded. */
    boolean matchesKey(LogRecord record, Decoded key) {
        return isKey == null
                || isKey.test(record.key())
                || (key instanceof Decoded.Value && isKey.test(key.shown(record.key())));
    }

    boolean matchesContent(DecodedRecord record) {
        return (text == null || text.matches(record)) && (field == null || field.matches(record));
    }

    /** Whether it looks for a field in bytes that have none that it can read. */
    boolean findsNoFieldsIn(DecodedRecord record) {
        return field != null && field.cannotRead(record);
    }
}
