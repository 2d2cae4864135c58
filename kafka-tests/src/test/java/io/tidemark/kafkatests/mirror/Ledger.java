package io.tidemark.kafkatests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** What became of each record that a test's producers sent. Values are unique. Thread-safe. */
final class Ledger {
    private final AtomicLong lastValue = new AtomicLong();
    private final Map<Long, Entry> acknowledged = new ConcurrentHashMap<>();
    private final Set<Long> unknown = ConcurrentHashMap.newKeySet();

    /** A record at its place. */
    record Entry(String topic, int partition, long offset, long value) {
        /** Of the line {@code TOPIC PARTITION OFFSET VALUE}. */
        static Entry parse(String line) {
            String[] words = line.split(" ");
            return new Entry(words[0], Integer.parseInt(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
        }

        /** Whether a later record may replace it. */
        boolean sharesItsKey() {
            return topic.equals(Load.COMPACTED) && value % 2 == 0;
        }
    }

    /** The value of a new record, whose outcome is unknown for now. */
    long begin() {
        long value = lastValue.incrementAndGet();
        unknown.add(value);
        return value;
    }

    /** Of a transaction's record: it is committed. */
    void acknowledge(Entry entry) {
        acknowledged.put(entry.value(), entry);
        unknown.remove(entry.value());
    }

    void abort(long value) {
        unknown.remove(value);
    }

    long lastValue() {
        return lastValue.get();
    }

    List<Entry> acknowledged() {
        return List.copyOf(acknowledged.values());
    }

    boolean isUnknown(long value) {
        return unknown.contains(value);
    }

    /** The acknowledged records that are not among these, and that compaction cannot have removed. */
    List<Entry> missingFrom(Collection<Entry> read) {
        Set<Entry> seen = Set.copyOf(read);
        return acknowledged.values().stream()
                .filter(entry -> !entry.sharesItsKey() && !seen.contains(entry))
                .toList();
    }

    /** Fails if a record is there twice, is aborted, or is not where it was acknowledged. */
    void assertNothingWrongIn(String reader, List<Entry> read) {
        assertThat(read.stream().map(Entry::value))
                .as("the values of %s", reader)
                .doesNotHaveDuplicates();
        assertThat(read.stream()
                        .filter(entry -> !isUnknown(entry.value()) && !entry.equals(acknowledged.get(entry.value()))))
                .as("aborted or displaced records of %s", reader)
                .isEmpty();
    }

    void assertExactlyOnce(String reader, List<Entry> read) {
        assertThat(missingFrom(read)).as("the records that %s missed", reader).isEmpty();
        assertNothingWrongIn(reader, read);
    }
}
