package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Judges the history of one consumer group. Pure. */
final class GroupCheck {
    private final String group;
    private final List<Partition> partitions = new ArrayList<>();
    private final Map<Kind, List<Example>> anomalies = new EnumMap<>(Kind.class);
    private final Map<EventType, Long> seen = new EnumMap<>(EventType.class);
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final List<String> shortfalls = new ArrayList<>();
    private long fetchBeganNanos;
    private long deliveries;
    private long rebalances;

    /** @param records the value at each offset that no group may skip */
    record Log(TopicPartition partition, NavigableMap<Long, Long> records) {}

    record Result(List<Finding> findings, GroupTotals totals, List<String> shortfalls) {}

    private enum Kind {
        UNDELIVERED("group-undelivered", "a record was never delivered to a group"),
        COMMIT_LOST("group-commit-lost", "a fetched offset is neither the last acknowledged commit nor a later one"),
        COMMIT_AHEAD("group-commit-ahead", "a committed offset passed a record that had not been delivered"),
        WRONG_START("group-wrong-start", "a partition's new owner did not start at the committed offset"),
        MEMBER_ERROR("group-member-error", "a member's poll or close failed, or its process exited");

        private final String label;
        private final String meaning;

        Kind(String label, String meaning) {
            this.label = label;
            this.meaning = meaning;
        }
    }

    private static final class Partition {
        final Log log;
        final NavigableMap<Long, Long> undelivered;
        final OffsetRegister committed = new OffsetRegister();

        /** When it was assigned to each member that has not been delivered a record of it since. */
        final Map<String, Long> assignedNanos = new HashMap<>();

        String owner = "";

        Partition(Log log) {
            this.log = log;
            this.undelivered = new TreeMap<>(log.records());
        }
    }

    private GroupCheck(String group, List<Log> logs) {
        this.group = group;
        logs.forEach(log -> partitions.add(new Partition(log)));
    }

    /**
     * Judges those of the events that are the group's.
     *
     * @param events in the order of time
     * @param logs by key
     * @param coordinatorFaults how many faults struck the group's coordinator
     */
    static Result check(String group, List<GroupEvent> events, List<Log> logs, long coordinatorFaults) {
        GroupCheck check = new GroupCheck(group, logs);
        events.stream().filter(event -> event.group().equals(group)).forEachOrdered(check::add);
        check.count(coordinatorFaults);
        List<Finding> findings = new ArrayList<>();
        check.anomalies.forEach((kind, examples) -> findings.add(Finding.of(kind.label, kind.meaning, examples)));
        return new Result(findings, new GroupTotals(group, check.counts), check.shortfalls);
    }

    private void add(GroupEvent event) {
        seen.merge(event.type(), 1L, Long::sum);
        switch (event.type()) {
            case ASSIGNED -> assigned(event);
            case DELIVERED -> event.records().forEach(record -> delivered(event, record));
            case COMMIT ->
                event.offsets()
                        .forEach((key, offset) ->
                                partitions.get(key).committed.begin(event.member(), offset, event.timeNanos()));
            case COMMIT_OK, COMMIT_FAILED, COMMIT_UNKNOWN, KILLED ->
                partitions.forEach(partition -> commitEnded(event, partition));
            case FETCH -> fetchBeganNanos = event.timeNanos();
            case FETCHED, FETCHED_FINAL ->
                event.offsets().forEach((key, offset) -> fetched(event, partitions.get(key), offset));
            case ERROR -> report(Kind.MEMBER_ERROR, event, event.member() + ": " + event.detail());
            default -> {}
        }
    }

    private void assigned(GroupEvent event) {
        boolean moved = false;
        for (int key : event.offsets().keySet()) {
            Partition partition = partitions.get(key);
            moved |= !partition.owner.isEmpty() && !partition.owner.equals(event.member());
            partition.owner = event.member();
            partition.assignedNanos.put(event.member(), event.timeNanos());
        }
        rebalances += moved ? 1 : 0;
    }

    private void delivered(GroupEvent event, Delivery record) {
        Partition partition = partitions.get(record.key());
        deliveries++;
        partition.undelivered.remove(record.offset(), record.value());
        Long assignedNanos = partition.assignedNanos.remove(event.member());
        if (assignedNanos == null) {
            return;
        }
        // Compaction may have removed the records between the committed offset and the first one delivered.
        Long previous = partition.log.records().lowerKey(record.offset());
        long lowest = previous == null ? GroupEvent.NONE : previous + 1;
        if (!partition.committed.mayHaveBeen(lowest, record.offset(), assignedNanos)) {
            report(Kind.WRONG_START, event, partition, event.member() + " started at " + record.offset());
        }
    }

    private void commitEnded(GroupEvent event, Partition partition) {
        long before = partition.committed.lastAcknowledged();
        partition.committed.end(event.member(), event.type(), event.timeNanos());
        if (partition.committed.lastAcknowledged() != before) {
            requireDelivered(event, partition, partition.committed.lastAcknowledged());
        }
    }

    private void fetched(GroupEvent event, Partition partition, long offset) {
        if (!partition.committed.mayHaveBeen(offset, offset, fetchBeganNanos)) {
            report(Kind.COMMIT_LOST, event, partition, "a fetch returned " + offset);
        }
        requireDelivered(event, partition, offset);
        if (event.type() == EventType.FETCHED_FINAL) {
            partition.undelivered.forEach((missing, value) ->
                    report(Kind.UNDELIVERED, event, partition, "value " + value + " at offset " + missing));
        }
    }

    private void requireDelivered(GroupEvent event, Partition partition, long committed) {
        Long skipped = partition.undelivered.lowerKey(committed);
        if (skipped != null) {
            report(Kind.COMMIT_AHEAD, event, partition, committed + " was committed before the delivery of " + skipped);
        }
    }

    private void report(Kind kind, GroupEvent event, Partition partition, String text) {
        report(
                kind,
                event,
                partition.log.partition() + ": " + text + "; the last acknowledged commit is "
                        + partition.committed.lastAcknowledged());
    }

    private void report(Kind kind, GroupEvent event, String text) {
        anomalies
                .computeIfAbsent(kind, any -> new ArrayList<>())
                .add(Example.of(event.timeNanos(), group + ", " + text));
    }

    private void count(long coordinatorFaults) {
        require("members started", seen(EventType.STARTED));
        require("closed", seen(EventType.CLOSED));
        require("killed", seen(EventType.KILLED));
        require("stalled", seen(EventType.STALLED));
        require("frozen", seen(EventType.FROZEN));
        require("rebalances", rebalances);
        require("coordinator faults", coordinatorFaults);
        require("deliveries", deliveries);
        require("commits acknowledged", seen(EventType.COMMIT_OK));
        counts.put("failed", seen(EventType.COMMIT_FAILED));
        counts.put("unknown", seen(EventType.COMMIT) - seen(EventType.COMMIT_OK) - seen(EventType.COMMIT_FAILED));
        require("offset fetches", seen(EventType.FETCHED));
        if (seen(EventType.FETCHED_FINAL) == 0) {
            shortfalls.add(group + ": the final offsets were not fetched");
        }
    }

    private void require(String what, long count) {
        counts.put(what, count);
        if (count == 0) {
            shortfalls.add(group + ", " + what + ": 0, needed: 1");
        }
    }

    private long seen(EventType type) {
        return Objects.requireNonNullElse(seen.get(type), 0L);
    }
}
