package io.tidemark.chaos.model;

import io.tidemark.runtime.Clock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Appends a group's events to a file, without a buffer, so that SIGKILL loses none. Thread-safe.
 *
 * @param startNanos when the run began; on Linux all processes share the monotonic clock
 */
public record GroupJournal(Path file, String group, Clock clock, long startNanos) {
    /** Records an event that has no offsets. */
    public void add(String member, GroupEvent.EventType type, String detail) {
        add(member, type, Map.of(), List.of(), detail);
    }

    /** Records an event of a member's partitions. */
    public void add(String member, GroupEvent.EventType type, Map<Integer, Long> offsets) {
        add(member, type, offsets, List.of(), "");
    }

    /** Records the result of a poll. */
    public void delivered(String member, List<GroupEvent.Delivery> records) {
        add(member, GroupEvent.EventType.DELIVERED, Map.of(), records, "");
    }

    /** Runs a member's call, and records its exception as an error. */
    public void recordFailureOf(String member, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            add(member, GroupEvent.EventType.ERROR, e + (e.getCause() == null ? "" : ", caused by " + e.getCause()));
        }
    }

    private synchronized void add(
            String member,
            GroupEvent.EventType type,
            Map<Integer, Long> offsets,
            List<GroupEvent.Delivery> records,
            String detail) {
        GroupEvent event =
                new GroupEvent(clock.monotonicNs() - startNanos, group, member, type, offsets, records, detail);
        RunFolder.append(file, event);
    }
}
