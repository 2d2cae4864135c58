package io.tidemark.cli.serde;

import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds a text in a record's key, value or headers' values, in any case and however JSON escapes it. Copies no stored bytes. Immutable. */
public final class TextFilter {
    /** Characters that JSON's encoders do not escape, and whose cases {@link Substring} knows. */
    private static final Pattern PLAIN = Pattern.compile("[\\w .,:-]++");

    private final Predicate<@Nullable ByteBuffer> hasText;

    /** @param text not empty */
    public TextFilter(String text) {
        this.hasText = containing(text);
    }

    private static Predicate<@Nullable ByteBuffer> containing(String text) {
        Substring exact = new Substring(text);
        if (PLAIN.matcher(text).matches()) {
            return exact::isIn;
        }
        DecodedSubstring decoded = new DecodedSubstring(text);
        // A backslash may begin an escape, or stand for itself as in C:\new.
        DecodedSubstring literal = text.contains("\\") ? new DecodedSubstring(text.replace("\\", "\\\\")) : null;
        return bytes -> exact.isIn(bytes) || decoded.isIn(bytes) || (literal != null && literal.isIn(bytes));
    }

    public boolean matches(DecodedRecord decoded) {
        LogRecord record = decoded.source().record();
        for (Header header : record.headers()) {
            if (hasText.test(header.value())) {
                return true;
            }
        }
        return hasText.test(decoded.key().shown(record.key()))
                || hasText.test(decoded.value().shown(record.value()));
    }
}
