package io.tidemark.cli.records;

import io.tidemark.cli.support.PointInTime;
import io.tidemark.record.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a line by a {@link FormatString}. A field ends at the first match of the text after it; the last field takes the rest. */
final class LineFormat {
    private final String fields;
    private final List<byte[]> literals;
    private final boolean emptyIsNull;

    /** @throws IllegalArgumentException if lines cannot be split by this format */
    LineFormat(String text, boolean emptyIsNull) {
        FormatString format = FormatString.parse(text, "tpokvshdT");
        this.fields = format.fields().replace('s', 'v');
        this.literals = new ArrayList<>(format.literals());
        this.emptyIsNull = emptyIsNull;
        byte[] last = literals.get(fields.length());
        if (last.length > 0 && last[last.length - 1] == '\n') {
            literals.set(fields.length(), Arrays.copyOf(last, last.length - 1));
        }
        require(fields.contains("v"), "%v is missing");
        require(fields.replace('d', 'T').chars().distinct().count() == fields.length(), "a field appears twice");
        require(
                literals.subList(1, fields.length()).stream().allMatch(literal -> literal.length > 0),
                "placeholders need text between them");
        require(
                literals.stream().allMatch(literal -> Bytes.indexOf(literal, new byte[] {'\n'}, 0) < 0),
                "a record is one line, so \\n can only come last");
    }

    boolean hasKeyDelimiter(byte[] line) {
        return Bytes.indexOf(line, literals.get(1), 0) >= 0;
    }

    /** As kcat's {@code -K}: a line without the delimiter is a value without a key. */
    InputRecord parseWithOptionalKey(byte[] line) {
        if (hasKeyDelimiter(line)) {
            return parse(line);
        }
        InputRecord record = new InputRecord();
        set(record, 'v', ByteBuffer.wrap(line));
        return record;
    }

    /** @throws IllegalArgumentException if the line does not match */
    InputRecord parse(byte[] line) {
        InputRecord record = new InputRecord();
        int at = expect(line, 0, literals.getFirst());
        for (int i = 0; i < fields.length(); i++) {
            byte[] after = literals.get(i + 1);
            int end = i == fields.length() - 1 ? line.length - after.length : Bytes.indexOf(line, after, at);
            int next = expect(line, end < at ? -1 : end, after);
            set(record, fields.charAt(i), ByteBuffer.wrap(line, at, end - at));
            at = next;
        }
        return record;
    }

    private static int expect(byte[] line, int at, byte[] literal) {
        int end = at + literal.length;
        if (at < 0 || end > line.length || !Arrays.equals(line, at, end, literal, 0, literal.length)) {
            throw new IllegalArgumentException(
                    "it does not match --format: \"" + Bytes.text(ByteBuffer.wrap(literal)) + "\" is missing");
        }
        return end;
    }

    private void set(InputRecord record, char field, ByteBuffer bytes) {
        switch (field) {
            case 'k' -> record.key = orNull(bytes);
            case 'v' -> record.value = orNull(bytes);
            case 'p' -> record.setPartition(Bytes.text(bytes));
            case 'T' -> record.setTimestampMs(Bytes.text(bytes));
            case 'd' -> record.setTimestampMs(Long.toString(date(Bytes.text(bytes))));
            case 'h' -> {
                if (bytes.hasRemaining()) {
                    // Latin-1 maps each byte to one character and back.
                    for (String header : new String(Bytes.copy(bytes), StandardCharsets.ISO_8859_1).split(",", -1)) {
                        record.headers.add(header(header.getBytes(StandardCharsets.ISO_8859_1)));
                    }
                }
            }
            default -> {
                // The topic and the offset only say where the record came from.
            }
        }
    }

    private @Nullable ByteBuffer orNull(ByteBuffer bytes) {
        return emptyIsNull && !bytes.hasRemaining() ? null : bytes;
    }

    /** {@code name=value}, or {@code name} for a null value. */
    static Header header(byte[] text) {
        int equals = Bytes.indexOf(text, new byte[] {'='}, 0);
        ByteBuffer name = ByteBuffer.wrap(text, 0, equals < 0 ? text.length : equals);
        require(name.hasRemaining() && Bytes.isUtf8(name), "a header needs a name in UTF-8");
        return new Header(
                Bytes.text(name), equals < 0 ? null : ByteBuffer.wrap(text, equals + 1, text.length - equals - 1));
    }

    private static long date(String text) {
        try {
            return PointInTime.parseIso(text);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("the date must be ISO-8601, such as 2026-03-01T12:00:00Z", e);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
