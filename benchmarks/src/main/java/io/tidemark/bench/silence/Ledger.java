package io.tidemark.bench.silence;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the clients of one round have seen. Records are numbered in the order of their sending. Thread-safe; time is an argument. */
final class Ledger {
    static final int RECORD_BYTES = 100;

    private final BitSet committed = new BitSet();
    private final Map<Flow, Long> resumedNs = new HashMap<>();
    private int nextId;
    private int firstId;
    private long markNs;

    /** How a client learns that a record is committed. */
    enum Event {
        ACKNOWLEDGED,
        READ
    }

    private record Flow(String client, Event event, int partition) {}

    static byte[] value(int id) {
        return ByteBuffer.allocate(RECORD_BYTES).putInt(id).array();
    }

    synchronized int nextId() {
        return nextId++;
    }

    /** Only records that are sent from now on end a pause, which is measured from that time. */
    synchronized void mark(long sinceNs) {
        firstId = nextId;
        markNs = sinceNs;
        resumedNs.clear();
    }

    synchronized void note(String client, Event event, int partition, int id, long nowNs) {
        committed.set(id);
        if (id >= firstId) {
            resumedNs.putIfAbsent(new Flow(client, event, partition), nowNs - markNs);
        }
    }

    /** The longest pause among these partitions; infinite while one of them has not resumed. */
    synchronized double pauseSeconds(String client, Event event, List<Integer> partitions) {
        double longest = 0;
        for (int partition : partitions) {
            Long pauseNs = resumedNs.get(new Flow(client, event, partition));
            longest = Math.max(longest, pauseNs == null ? Double.POSITIVE_INFINITY : pauseNs / 1e9);
        }
        return longest;
    }

    /** Returns the number of records that were acknowledged or read. Throws if the log lacks one, or has any record twice. */
    synchronized int verify(List<Integer> stored) {
        BitSet lost = (BitSet) committed.clone();
        stored.forEach(lost::clear);
        long repeated = stored.size() - stored.stream().distinct().count();
        if (!lost.isEmpty() || repeated > 0) {
            throw new IllegalStateException("records lost: " + lost.cardinality() + "; stored twice: " + repeated);
        }
        return committed.cardinality();
    }
}
