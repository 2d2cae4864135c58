package io.tidemark.bench.queues;

import io.tidemark.bench.compare.Site;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Which records a queue has delivered, and how long after they were sent. Thread-safe. */
final class Ledger {
    private final BitSet seen = new BitSet();
    private Histogram latenciesNs = new Histogram(3);
    private int delivered;
    private int repeats;
    private long lastNs;

    static byte[] value(int number, long sentNs) {
        return ByteBuffer.allocate(Site.RECORD_BYTES)
                .putInt(number)
                .putLong(sentNs)
                .array();
    }

    synchronized void add(List<byte[]> values, long nowNs) {
        for (byte[] value : values) {
            ByteBuffer fields = ByteBuffer.wrap(value);
            int number = fields.getInt();
            if (seen.get(number)) {
                repeats++;
            } else {
                seen.set(number);
                delivered++;
                lastNs = nowNs;
                latenciesNs.recordValue(nowNs - fields.getLong());
            }
        }
    }

    /** Counts each record once. */
    synchronized int delivered() {
        return delivered;
    }

    synchronized int firstMissing() {
        return seen.nextClearBit(0);
    }

    synchronized int repeats() {
        return repeats;
    }

    /** When the last new record came. */
    synchronized long lastNs() {
        return lastNs;
    }

    /** Those since the last call. */
    synchronized Histogram takeLatenciesNs() {
        Histogram taken = latenciesNs;
        latenciesNs = new Histogram(3);
        return taken;
    }
}
