package io.tidemark.cli.console.records;

import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Which records match: those that meet all conditions. It copies no bytes, except a short key or header that it compares as JSON. Immutable. */
final class Filter {
    /** With 0x, or as a page shows bytes. */
    private static final Pattern HEX = Pattern.compile("0x(?:\\p{XDigit}{2})++|\\p{XDigit}{2}(?: \\p{XDigit}{2})*+");

    /** Characters that JSON's encoders do not escape, and whose cases {@link Substring} knows. */
    private static final Pattern PLAIN = Pattern.compile("[\\w .,:-]++");

    private static final int MAX_JSON_BYTES = 4 * Query.MAX_FIELD_LENGTH;

    private final List<Predicate<LogRecord>> conditions;

    private Filter(List<Predicate<LogRecord>> conditions) {
        this.conditions = conditions;
    }

    /**
     * An empty argument is no condition.
     *
     * @param key the whole key; {@code 0x0aff} and {@code 0a ff} also match those two bytes, and JSON however it is indented
     * @param header a name, or name=value with the whole value
     * @param text a part of the key, of the value or of a header's value
     */
    static Filter of(String key, String header, String text) {
        List<Predicate<LogRecord>> conditions = new ArrayList<>();
        if (!key.isEmpty()) {
            Predicate<@Nullable ByteBuffer> isKey = equalTo(key);
            conditions.add(record -> isKey.test(record.key()));
        }
        if (!header.isEmpty()) {
            Predicate<Header> isHeader = header(header);
            conditions.add(record -> record.headers().stream().anyMatch(isHeader));
        }
        if (!text.isEmpty()) {
            Predicate<@Nullable ByteBuffer> part = containing(text);
            conditions.add(record -> contains(record, part));
        }
        return new Filter(conditions);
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

    private static Predicate<@Nullable ByteBuffer> containing(String text) {
        Substring exact = new Substring(text);
        if (PLAIN.matcher(text).matches()) {
            return exact::isIn;
        }
        DecodedSubstring decoded = new DecodedSubstring(text);
        return bytes -> exact.isIn(bytes) || decoded.isIn(bytes);
    }

    private static boolean contains(LogRecord record, Predicate<@Nullable ByteBuffer> part) {
        for (Header header : record.headers()) {
            if (part.test(header.value())) {
                return true;
            }
        }
        return part.test(record.key()) || part.test(record.value());
    }

    boolean matchesAll() {
        return conditions.isEmpty();
    }

    boolean matches(LogRecord record) {
        for (Predicate<LogRecord> condition : conditions) {
            if (!condition.test(record)) {
                return false;
            }
        }
        return true;
    }
}
