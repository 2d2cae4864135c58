package io.tidemark.chaos.check;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.checker.AnomalyCase;
import io.tidemark.history.Action;
import io.tidemark.history.Operation;
import io.tidemark.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Puts a case of the checker into words, with the operations that it names and those that sent its values. Pure. */
final class CaseText {
    private static final int MAX_RECORDS = 9;

    private final TimedHistory timed;
    private final List<TopicPartition> partitions;
    private final Map<Long, Operation> byIndex = new HashMap<>();

    /** The values of one operation are consecutive. */
    private final NavigableMap<Long, Operation> byFirstValue = new TreeMap<>();

    CaseText(TimedHistory timed, List<TopicPartition> partitions) {
        this.timed = timed;
        this.partitions = partitions;
        for (Operation operation : timed.history().operations()) {
            byIndex.put(operation.index(), operation);
            TimedHistory.sends(operation).findFirst().ifPresent(send -> byFirstValue.put(send.value(), operation));
        }
    }

    Example example(AnomalyCase found) {
        JsonObject facts = found.facts().json();
        int key = facts.has("key") ? facts.get("key").getAsInt() : -1;
        List<Operation> concerned = Stream.concat(
                        numbers(facts, "writer", "reader", "op", "ops")
                                .map(byIndex::get)
                                .filter(Objects::nonNull),
                        numbers(facts, "value", "skipped", "values").flatMap(this::sender))
                .distinct()
                .toList();
        String text = found.facts().text();
        return new Example(
                found.standing(),
                concerned.isEmpty()
                        ? Example.NO_TIME
                        : timed.timeNanos(concerned.getFirst().index()),
                key < 0 ? text : text.replace("key " + key + ",", partitions.get(key) + ":"),
                concerned.stream().map(operation -> describe(operation, key)).toList());
    }

    private Stream<Operation> sender(long value) {
        return Stream.ofNullable(byFirstValue.floorEntry(value))
                .map(Map.Entry::getValue)
                .filter(operation -> TimedHistory.sends(operation).anyMatch(send -> send.value() == value));
    }

    private static Stream<Long> numbers(JsonObject facts, String... names) {
        return Stream.of(names)
                .filter(facts::has)
                .map(facts::get)
                .flatMap(fact -> fact.isJsonArray() ? fact.getAsJsonArray().asList().stream() : Stream.of(fact))
                .map(JsonElement::getAsLong);
    }

    private String describe(Operation operation, int key) {
        List<String> sent = TimedHistory.sends(operation)
                .map(send -> send.value() + (send.hasOffset() ? "@" + send.offset() : ""))
                .toList();
        List<String> read = TimedHistory.reads(operation)
                .filter(records -> key < 0 || records.key() == key)
                .flatMap(records ->
                        IntStream.range(0, records.size()).mapToObj(i -> records.value(i) + "@" + records.offset(i)))
                .toList();
        String what = operation.action() instanceof Action.Transfer transfer && !sent.isEmpty()
                ? "sent with acks=" + transfer.mode().acks().label() + " " + listed(sent)
                : "polled " + listed(read);
        return String.format(
                Locale.ROOT,
                "op %d at %.3f s, %s: process %d %s",
                operation.index(),
                timed.timeNanos(operation.index()) / 1e9,
                operation.outcome().label(),
                operation.process(),
                what);
    }

    private static String listed(List<String> records) {
        return records.size() <= MAX_RECORDS
                ? records.toString()
                : records.size() + " records from " + records.getFirst() + " to " + records.getLast();
    }
}
