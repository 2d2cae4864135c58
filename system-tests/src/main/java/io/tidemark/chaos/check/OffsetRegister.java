package io.tidemark.chaos.check;

import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.EventType;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Which offsets a group may have had in one partition, and until when. Takes the commits in the order of time. Pure. */
final class OffsetRegister {
    private final NavigableMap<Long, List<Commit>> byOffset = new TreeMap<>();
    private final List<Commit> current = new ArrayList<>();
    private long acknowledged = GroupEvent.NONE;

    private static final class Commit {
        final String member;
        final long offset;
        final long beganNanos;
        long endedNanos = Long.MAX_VALUE;
        long replacedNanos = Long.MAX_VALUE;
        boolean unknown;

        Commit(String member, long offset, long beganNanos) {
            this.member = member;
            this.offset = offset;
            this.beganNanos = beganNanos;
        }

        /** A request that timed out may arrive after its member's next one, but is fenced once another member commits. */
        boolean precedes(Commit other) {
            return endedNanos < other.beganNanos && !(unknown && member.equals(other.member));
        }
    }

    OffsetRegister() {
        begin("", GroupEvent.NONE, Long.MIN_VALUE);
        end("", EventType.COMMIT_OK, Long.MIN_VALUE);
    }

    void begin(String member, long offset, long timeNanos) {
        Commit commit = new Commit(member, offset, timeNanos);
        byOffset.computeIfAbsent(offset, any -> new ArrayList<>()).add(commit);
        current.add(commit);
    }

    /** Ends the member's commit, if it has one under way in this partition. */
    void end(String member, EventType outcome, long timeNanos) {
        current.stream()
                .filter(commit -> commit.member.equals(member) && commit.endedNanos == Long.MAX_VALUE)
                .findFirst()
                .ifPresent(ended -> end(ended, outcome, timeNanos));
    }

    private void end(Commit ended, EventType outcome, long timeNanos) {
        ended.endedNanos = timeNanos;
        ended.unknown = outcome == EventType.COMMIT_UNKNOWN;
        if (outcome == EventType.COMMIT_OK) {
            acknowledged = ended.offset;
            current.stream().filter(old -> old.precedes(ended)).forEach(old -> old.replacedNanos = timeNanos);
            current.removeIf(old -> old.precedes(ended));
        }
    }

    /** Whether the offset may have been within these inclusive bounds at some moment since that time. */
    boolean mayHaveBeen(long lowest, long highest, long sinceNanos) {
        return byOffset.subMap(lowest, true, highest, true).values().stream()
                .flatMap(List::stream)
                .anyMatch(commit -> commit.replacedNanos >= sinceNanos);
    }

    long lastAcknowledged() {
        return acknowledged;
    }
}
