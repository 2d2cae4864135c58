package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.TxnEvent;
import io.tidemark.chaos.model.TxnEvent.TxnType;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.checker.Standing;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Judges the history of the transactional clients. The final read decides each unknown outcome. Pure. */
final class TxnCheck {
    private static final Set<TxnType> OUTCOMES = EnumSet.of(TxnType.COMMITTED, TxnType.ABORTED, TxnType.UNKNOWN);

    private final List<TxnEvent> events;
    private final List<TopicPartition> partitions;
    private final Map<Long, Sent> sent = new HashMap<>();
    private final List<NavigableMap<Long, Delivery>> finalRead = new ArrayList<>();
    private final Set<Long> finalValues = new HashSet<>();
    private final Map<Kind, List<Example>> anomalies = new EnumMap<>(Kind.class);
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final List<String> shortfalls = new ArrayList<>();

    /** @param counts by what they count, in the order in which they are shown */
    record Result(List<Finding> findings, Map<String, Long> counts, List<String> shortfalls) {}

    private record Sent(int key, TxnEvent transaction) {}

    private enum Kind {
        ABORTED_READ("a committed read returned a record of an aborted transaction"),
        OPEN_READ("a committed read returned a record before its commit was requested"),
        UNKNOWN_RECORD("a record was read that nobody sent to its partition"),
        LOST("no record of a committed transaction is in the final read"),
        TORN("only a part of a transaction is in the final read"),
        DUPLICATE("a record is in the final read twice"),
        REORDERED("the records of a transactional id are not in the order in which they were sent"),
        READS_DIFFER("a read during the run differs from the final read"),
        WRONG_OFFSET("a group's offset is not that of the last committed transaction"),
        STUCK("after the final heal, a producer could not commit or a stable offset did not reach the end"),
        CLIENT_ERROR("a fenced producer committed, or a client failed in a way that no fault explains"),
        NONE_COMMITTED("a producer never committed a transaction");

        private final String meaning;

        Kind(String meaning) {
            this.meaning = meaning;
        }

        String label() {
            return "txn-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private TxnCheck(List<TxnEvent> events, List<TopicPartition> partitions) {
        this.events = events;
        this.partitions = partitions;
        partitions.forEach(partition -> finalRead.add(new TreeMap<>()));
    }

    /** Takes the events in the order of time, and the partitions by key. */
    static Result check(List<TxnEvent> events, List<TopicPartition> partitions) {
        TxnCheck check = new TxnCheck(events, partitions);
        check.judge();
        List<Finding> findings = new ArrayList<>();
        check.anomalies.forEach((kind, examples) -> findings.add(Finding.of(kind.label(), kind.meaning, examples)));
        return new Result(findings, check.counts, check.shortfalls);
    }

    private void judge() {
        transactions().forEach(txn -> txn.records().forEach(each -> sent.put(each.value(), new Sent(each.key(), txn))));
        of(TxnType.STUCK).forEach(event -> report(Kind.STUCK, event, event.detail()));
        of(TxnType.ERROR).forEach(event -> report(Kind.CLIENT_ERROR, event, event.detail()));
        count();
        if (Stream.of(TxnType.AT_END, TxnType.STUCK).flatMap(this::of).noneMatch(TxnCheck::isFinal)) {
            // The transactions that were under way are not recorded.
            shortfalls.add("the run ended before the final read of the transactions");
            return;
        }
        of(TxnType.READ).forEach(read -> read.records().forEach(record -> checkVisible(read, record)));
        checkFinalRead();
        for (TxnPlan.Client producer : TxnPlan.PRODUCERS) {
            if (of(TxnType.COMMITTED).noneMatch(txn -> txn.client().equals(producer.name()))) {
                report(Kind.NONE_COMMITTED, Example.of(Example.NO_TIME, producer.name()));
            }
        }
        if (of(TxnType.AT_END).anyMatch(TxnCheck::isFinal)) {
            transactions().forEach(this::checkAtomic);
            of(TxnType.READ).forEach(this::checkAgrees);
            checkOffsets();
        }
    }

    private void checkVisible(TxnEvent read, Delivery record) {
        Sent origin = sent.get(record.value());
        if (origin == null || origin.key() != record.key()) {
            report(Kind.UNKNOWN_RECORD, read, "read " + text(record));
        } else if (origin.transaction().type() == TxnType.ABORTED) {
            report(Kind.ABORTED_READ, read, "read " + text(record) + " of " + text(origin.transaction()));
        } else if (read.timeNanos() < origin.transaction().timeNanos()) {
            report(Kind.OPEN_READ, read, "read " + text(record) + " of " + text(origin.transaction()));
        }
    }

    /** The values of a transactional id ascend in the order in which they are sent. */
    private void checkFinalRead() {
        Map<List<Object>, Long> lastOfProducer = new HashMap<>();
        for (TxnEvent read : of(TxnType.READ).filter(TxnCheck::isFinal).toList()) {
            for (Delivery record : read.records()) {
                finalRead.get(record.key()).put(record.offset(), record);
                Sent origin = sent.get(record.value());
                if (!finalValues.add(record.value())) {
                    report(Kind.DUPLICATE, read, "read again " + text(record));
                } else if (origin != null) {
                    Long last =
                            lastOfProducer.put(List.of(origin.transaction().client(), record.key()), record.value());
                    if (last != null && last > record.value()) {
                        report(Kind.REORDERED, read, "read " + text(record) + " after " + last);
                    }
                }
            }
        }
    }

    private void checkAtomic(TxnEvent txn) {
        List<Delivery> missing = txn.records().stream()
                .filter(record -> !finalValues.contains(record.value()))
                .toList();
        if (!missing.isEmpty() && isCommitted(txn)) {
            Kind kind = missing.size() == txn.records().size() ? Kind.LOST : Kind.TORN;
            report(
                    kind,
                    txn,
                    text(txn) + " lacks " + missing.stream().map(this::text).toList());
        }
    }

    /** A poll must return exactly the final read's records from where it began to its last one. */
    private void checkAgrees(TxnEvent read) {
        Delivery last = read.records().getLast();
        List<Delivery> expected = List.copyOf(finalRead
                .get(last.key())
                .subMap(read.offset(), Math.max(read.offset(), last.offset() + 1))
                .values());
        if (!expected.equals(read.records())) {
            String text = read.client() + ": " + partitions.get(last.key()) + " from offset " + read.offset();
            List<String> evidence = List.of("read: " + read.records(), "final read: " + expected);
            report(Kind.READS_DIFFER, new Example(Standing.BAD, read.timeNanos(), text, evidence));
        }
    }

    /** Each transactional id has a group of its own, so exactly one offset is right. */
    private void checkOffsets() {
        Map<String, Long> committed = new HashMap<>();
        for (TxnEvent event : events) {
            long expected = committed.getOrDefault(event.client(), GroupEvent.NONE);
            if (isCommitted(event) && event.offset() != GroupEvent.NONE) {
                committed.put(event.client(), event.offset());
            } else if (event.type() == TxnType.FETCHED && event.offset() != expected) {
                report(
                        Kind.WRONG_OFFSET,
                        event,
                        "fetched " + event.offset() + " for " + event.detail() + ", expected " + expected);
            }
        }
    }

    private boolean isCommitted(TxnEvent event) {
        return event.type() == TxnType.COMMITTED
                || (event.type() == TxnType.UNKNOWN
                        && event.records().stream().anyMatch(record -> finalValues.contains(record.value())));
    }

    private void count() {
        counts.put("committed", of(TxnType.COMMITTED).count());
        require("aborted", of(TxnType.ABORTED).count());
        counts.put("unknown", of(TxnType.UNKNOWN).count());
        counts.put("producers started", of(TxnType.STARTED).count());
        require("fenced", of(TxnType.FENCED).count());
        require("offsets fetched", of(TxnType.FETCHED).count());
        counts.put("fetches of offsets timed out", of(TxnType.FETCH_FAILED).count());
        require("records read live", records(of(TxnType.READ).filter(read -> !isFinal(read))));
        counts.put("records in the final read", records(of(TxnType.READ).filter(TxnCheck::isFinal)));
    }

    private void require(String what, long count) {
        counts.put(what, count);
        if (count == 0) {
            shortfalls.add("transactions, " + what + ": 0, needed: 1");
        }
    }

    private Stream<TxnEvent> transactions() {
        return events.stream().filter(event -> OUTCOMES.contains(event.type()));
    }

    private Stream<TxnEvent> of(TxnType type) {
        return events.stream().filter(event -> event.type() == type);
    }

    private static long records(Stream<TxnEvent> reads) {
        return reads.mapToLong(read -> read.records().size()).sum();
    }

    private static boolean isFinal(TxnEvent event) {
        return event.client().equals(TxnPlan.FINAL_READER.name());
    }

    private String text(Delivery record) {
        String offset = record.offset() == GroupEvent.NONE ? "" : " at offset " + record.offset();
        return record.value() + " in " + partitions.get(record.key()) + offset;
    }

    private static String text(TxnEvent txn) {
        return "the " + txn.type() + " transaction that begins with "
                + txn.records().getFirst().value();
    }

    private void report(Kind kind, TxnEvent event, String text) {
        report(kind, Example.of(event.timeNanos(), event.client() + ": " + text));
    }

    private void report(Kind kind, Example example) {
        anomalies.computeIfAbsent(kind, any -> new ArrayList<>()).add(example);
    }
}
