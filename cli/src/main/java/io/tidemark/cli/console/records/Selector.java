package io.tidemark.cli.console.records;

import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.record.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records of one search, selects its matches, and counts what it could not decode.
 *
 * <p>It runs during the turn of a {@link Source}, so a console has one decoded record in memory at a time. Other searches wait for that turn,
 * so it never waits for the registry: the caller ends the turn, and reads the record again later. Not thread-safe.
 */
final class Selector {
    private static final Decoded NOT_NEEDED = new Decoded.Raw();

    private final Query query;
    private final Decoders decoders;

    /** A probe of the last record that it was not ready for. */
    private @Nullable LogRecord awaited;

    private @Nullable Outage outage;
    private long undecoded;
    private long undecided;
    private String firstReason = "";

    /** Of the first record for which the registry did not respond. */
    record Outage(LogRecord probe, String reason) {}

    Selector(Query query) {
        this.query = query;
        this.decoders = query.decoders();
    }

    /** Whether {@link #select} may be called. */
    boolean isReadyFor(LogRecord record) {
        if (!query.mayMatch(record) || decoders.areReadyFor(record)) {
            return true;
        }
        awaited = Decoders.probe(record);
        return false;
    }

    /** Waits for the schemas of the last record that it was not ready for, if there is one. Not to be called during a turn. */
    void awaitRegistry() {
        if (awaited != null) {
            decoders.await(awaited);
            awaited = null;
        }
    }

    /** Null if the record does not match. */
    @Nullable
    DecodedRecord select(ConsumerRecord source) {
        LogRecord record = source.record();
        if (!query.mayMatch(record)) {
            return null;
        }
        Decoded key = decoders.keys().decode(record);
        boolean isKey = query.filter().matchesKey(record, key);
        DecodedRecord decoded =
                new DecodedRecord(source, key, isKey ? decoders.values().decode(record) : NOT_NEEDED);
        boolean isMatch = isKey && query.filter().matchesContent(decoded);
        String reason = reason(decoded);
        if (reason.isEmpty() && isKey && !isMatch && query.filter().findsNoFieldsIn(decoded)) {
            reason = "it has no fields, since it is not JSON and names no schema";
        }
        if (!reason.isEmpty()) {
            count(decoded, reason, isMatch);
        }
        return isMatch ? decoded : null;
    }

    /** Why the record could not be decoded; empty if it could. */
    static String reason(DecodedRecord record) {
        String ofKey = record.key() instanceof Decoded.Failed key ? "key: " + key.reason() : "";
        return record.value() instanceof Decoded.Failed value
                ? ofKey + (ofKey.isEmpty() ? "" : "; ") + "value: " + value.reason()
                : ofKey;
    }

    private void count(DecodedRecord record, String reason, boolean isMatch) {
        ConsumerRecord source = record.source();
        if (undecoded++ == 0) {
            firstReason = "Partition " + source.partition().partition() + ", offset " + source.offset() + ": " + reason;
        }
        undecided += isMatch ? 0 : 1;
        if (outage == null && (Decoders.isOutage(record.key()) || Decoders.isOutage(record.value()))) {
            outage = new Outage(Decoders.probe(source.record()), reason);
        }
    }

    @Nullable
    Outage outage() {
        return outage;
    }

    Undecoded undecoded() {
        return new Undecoded(undecoded, undecided, firstReason);
    }
}
