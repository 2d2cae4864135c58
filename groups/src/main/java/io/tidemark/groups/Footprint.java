package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.TopicList;
import io.tidemark.groups.GroupRecord.Value;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that the state of groups takes, with its map entries and timers. */
public final class Footprint {
    /** A member id that was given out and has not joined yet. */
    static final long PENDING_MEMBER = 1024;

    private static final long GROUP = 768;
    private static final long ENTRY = 256;
    private static final long MEMBER = 768;
    private static final long TOPIC_NAME = 80;

    private Footprint() {}

    /** Of a stored value and its key, without the group's id; 0 for a tombstone. */
    public static long of(RecordKey key, @Nullable Value value) {
        if (value == null) {
            return 0;
        }
        // A mark outlasts its group, and has a timer.
        long group = key.kind() == RecordKey.Kind.MOVED ? ofGroup(key.group()) : 0;
        return group + ENTRY + 2L * key.name().length() + of(value);
    }

    /** Of a key whose value cannot be decoded. */
    public static long ofUnreadable(RecordKey key) {
        return ENTRY + 2L * (key.group().length() + key.name().length());
    }

    static long ofGroup(String id) {
        return GROUP + 2L * id.length();
    }

    static long of(Value value) {
        return switch (value) {
            case Offset offset ->
                2L * (offset.metadata().length() + offset.link().length());
            case ClassicMember member -> {
                long names = member.protocols().stream()
                        .mapToLong(p -> 2 + ownNames(p.topics()))
                        .sum();
                yield MEMBER + 2 * member.size() + TOPIC_NAME * names;
            }
            case ConsumerMember member -> {
                long names = member.topicSets().mapToLong(Footprint::ownNames).sum();
                yield MEMBER + 4 * member.size() + TOPIC_NAME * names;
            }
            case ShareRecords.ShareMember member ->
                MEMBER + 2 * member.size() + TOPIC_NAME * member.topics().size();
            case TopicList list -> 2 * list.size() + TOPIC_NAME * list.names().size();
            default -> 2 * value.size();
        };
    }

    private static long ownNames(@Nullable SortedSet<String> topics) {
        return topics == null || topics instanceof SharedTopics ? 0 : topics.size();
    }
}
