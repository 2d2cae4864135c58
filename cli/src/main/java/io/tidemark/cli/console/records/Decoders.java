package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.Decoder;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a search decodes keys and values. Thread-safe.
 *
 * @param keyFormat as the form has it: empty for the automatic one
 */
record Decoders(String keyFormat, String valueFormat, Decoder keys, Decoder values) {
    static final String KEYS = "keys";
    static final String VALUES = "values";

    /** Enough for a registry's prefix, and for a header that names a schema. */
    private static final int PROBE_BYTES = 32;

    private static final int PROBE_HEADERS = 1_000;

    /** A browser only chooses from a list, so it can name neither a file nor an address. */
    static Decoders of(Request request, Serdes serdes) {
        return new Decoders(
                request.text(KEYS),
                request.text(VALUES),
                serdes.keys(format(request, KEYS, serdes.formats(Part.KEY))),
                serdes.values(format(request, VALUES, serdes.formats(Part.VALUE))));
    }

    private static String format(Request request, String field, List<String> offered) {
        String format = request.flag(field) ? request.text(field) : Serdes.AUTO;
        if (!offered.contains(format)) {
            throw new CommandFailure(
                    ExitCode.USAGE, field + " must be one of " + String.join(", ", offered) + ", not " + format);
        }
        return format;
    }

    /** Whether decoding would not wait for the registry. If it would, the look-up starts in the background. */
    boolean areReadyFor(LogRecord record) {
        boolean isKeyReady = keys.isReady(record);
        return values.isReady(record) && isKeyReady;
    }

    /** Whether the registry has responded for the record's schemas. Does not wait. */
    boolean haveRecoveredFor(LogRecord probe) {
        return areReadyFor(probe) && !isOutage(keys.decode(probe)) && !isOutage(values.decode(probe));
    }

    /** Waits for the registry, for a bounded time. */
    void await(LogRecord probe) {
        keys.decode(probe);
        values.decode(probe);
    }

    static boolean isOutage(Decoded result) {
        return result instanceof Decoded.Failed failed && failed.isTransient();
    }

    /** A small copy that names the same schemas. The record itself would keep a whole fetch response alive. */
    static LogRecord probe(LogRecord record) {
        List<Header> headers = record.headers().stream()
                .filter(header -> header.key().length() <= PROBE_BYTES)
                .limit(PROBE_HEADERS)
                .map(header -> new Header(header.key(), head(header.value())))
                .toList();
        return new LogRecord(record.offset(), record.timestampMs(), head(record.key()), head(record.value()), headers);
    }

    private static @Nullable ByteBuffer head(@Nullable ByteBuffer bytes) {
        Preview preview = Preview.of(bytes, PROBE_BYTES);
        return preview == null ? null : preview.head();
    }
}
