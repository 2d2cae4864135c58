package io.tidemark.cli.records;

import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Printable;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Prints records by a {@link FormatString}. */
final class RecordFormat {
    private static final Pattern BETWEEN_TABS_AND_LINE_FEEDS = Pattern.compile("[^\t\n]+");

    private final FormatString format;
    private final String nullText;
    private final boolean forTerminal;

    /**
     * @param nullText printed for a null key or value
     * @param forTerminal whether to escape the control characters of records, except tabs and line feeds
     * @throws IllegalArgumentException that names what cannot be understood
     */
    RecordFormat(String text, String nullText, boolean forTerminal) {
        this.format = FormatString.parse(text, "tpokKvsShdT");
        this.nullText = nullText;
        this.forTerminal = forTerminal;
    }

    void write(DecodedRecord record, OutputStream out) throws IOException {
        out.write(format.literals().getFirst());
        for (int i = 0; i < format.fields().length(); i++) {
            field(format.fields().charAt(i), record, out);
            out.write(format.literals().get(i + 1));
        }
    }

    private void field(char letter, DecodedRecord decoded, OutputStream out) throws IOException {
        ConsumerRecord consumed = decoded.source();
        LogRecord record = consumed.record();
        switch (letter) {
            case 't' -> text(consumed.partition().topic(), out);
            case 'p' -> text(consumed.partition().partition(), out);
            case 'o' -> text(consumed.offset(), out);
            case 'k' -> part(decoded, Part.KEY, out);
            case 'K' -> text(length(record.key()), out);
            case 'v', 's' -> part(decoded, Part.VALUE, out);
            case 'S' -> text(length(record.value()), out);
            case 'T' -> text(record.timestampMs(), out);
            case 'd' -> text(Instant.ofEpochMilli(record.timestampMs()), out);
            case 'h' -> headers(record.headers(), out);
            default -> throw new IllegalStateException("%" + letter);
        }
    }

    private void part(DecodedRecord record, Part part, OutputStream out) throws IOException {
        if (record.get(part) instanceof Decoded.Value value) {
            text(Output.Json.text(value.json()), out);
        } else {
            bytes(part.of(record.source().record()), out);
        }
    }

    private void headers(List<Header> headers, OutputStream out) throws IOException {
        String gap = "";
        for (Header header : headers) {
            text(gap + header.key() + "=", out);
            bytes(header.value(), out);
            gap = ",";
        }
    }

    private static int length(@Nullable ByteBuffer bytes) {
        return bytes == null ? -1 : bytes.remaining();
    }

    private void text(Object value, OutputStream out) throws IOException {
        String text = value.toString();
        if (forTerminal) {
            text = BETWEEN_TABS_AND_LINE_FEEDS
                    .matcher(text)
                    .replaceAll(run -> Matcher.quoteReplacement(Printable.of(run.group())));
        }
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    private void bytes(@Nullable ByteBuffer bytes, OutputStream out) throws IOException {
        if (bytes == null) {
            text(nullText, out);
        } else if (forTerminal) {
            text(Bytes.text(bytes), out);
        } else {
            out.write(Bytes.copy(bytes));
        }
    }
}
