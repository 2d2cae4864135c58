package io.tidemark.cli.console.records;

import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Which records match: those that meet all conditions. It compares bytes in place, and copies none. Immutable. */
final class Filter {
    private static final Pattern HEX = Pattern.compile("0x(?:\\p{XDigit}{2})++");

    private final List<Predicate<LogRecord>> conditions;

    private Filter(List<Predicate<LogRecord>> conditions) {
        this.conditions = conditions;
    }

    /**
     * An empty argument is no condition.
     *
     * @param key the whole key; {@code 0x0aff} also matches those two bytes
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
            Substring part = new Substring(text);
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
        if (!HEX.matcher(wanted).matches()) {
            return text::equals;
        }
        ByteBuffer binary = ByteBuffer.wrap(HexFormat.of().parseHex(wanted.substring(2)));
        return bytes -> text.equals(bytes) || binary.equals(bytes);
    }

    private static boolean contains(LogRecord record, Substring part) {
        for (Header header : record.headers()) {
            if (part.isIn(header.value())) {
                return true;
            }
        }
        return part.isIn(record.key()) || part.isIn(record.value());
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
