package io.tidemark.sim.txn;

import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.plan.TxnClientPlan;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** A READ_COMMITTED consumer of all topics. All that it gets, and all that it skips, is checked. Now and then it reads a topic again. */
abstract class TxnReader {
    static final int MAX_WAIT_MS = 100;

    private static final int LONGEST_PAUSE_MS = 60;
    private static final int REWIND_ONE_IN = 25;

    final TxnClient client;
    final TxnClientPlan.Reader plan;
    private final SortedMap<TxnTopic, TxnLog> logs;
    private final SortedMap<TxnTopic, Long> positions = new TreeMap<>();
    private boolean isDraining;

    TxnReader(TxnClient client, TxnClientPlan.Reader plan, SortedMap<TxnTopic, TxnLog> logs) {
        this.client = client;
        this.plan = plan;
        this.logs = logs;
    }

    /** Reads once, and then calls {@link #next}. */
    abstract void poll();

    final void next() {
        client.afterAtMost(isDraining ? 2 : LONGEST_PAUSE_MS, () -> {
            if (!isDraining && client.random.oneIn(REWIND_ONE_IN)) {
                seek(client.random.pick(List.of(TxnTopic.values())), 0);
            }
            poll();
        });
    }

    /** From now on it reads as fast as it can, and nothing twice. */
    final void drain() {
        isDraining = true;
    }

    /** A real consumer asks for all topics at once. So in the end, a topic that is read must not hold up one that has records left. */
    final boolean mayWaitAt(TxnTopic topic) {
        return !isDraining || isBehind(topic) || logs.keySet().stream().noneMatch(this::isBehind);
    }

    final boolean isBehind(TxnTopic topic) {
        return position(topic) < log(topic).endOffset();
    }

    void seek(TxnTopic topic, long offset) {
        positions.put(topic, offset);
    }

    final long position(TxnTopic topic) {
        return positions.getOrDefault(topic, 0L);
    }

    final TxnLog log(TxnTopic topic) {
        return Objects.requireNonNull(logs.get(topic));
    }

    /** It got these records, and goes on at that offset. */
    final void advance(TxnTopic topic, List<RecordMark> records, long to) {
        long from = position(topic);
        if (to != from || !records.isEmpty()) {
            client.note(() -> "reads " + records.stream().map(RecordMark::value).toList() + " of " + topic.text()
                    + " from " + from + " to " + to);
            int skipped = log(topic).checkRead("consumer " + plan.id(), from, to, records);
            client.ledger.count(
                    plan.style() == TxnClientPlan.Style.KAFKA ? TxnCoverage.KAFKA_SKIPS : TxnCoverage.NATIVE_SKIPS,
                    skipped);
            positions.put(topic, to);
        }
    }
}
