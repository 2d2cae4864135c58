package io.tidemark.sim.groups;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Head;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.PartitionId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a prefix of the offsets topic says about one group: the last value of each of its keys. */
record GroupImage(SortedMap<RecordKey, Value> values) {
    static final GroupImage NONE = new GroupImage(new TreeMap<>());

    GroupImage with(GroupRecord record) {
        SortedMap<RecordKey, Value> next = new TreeMap<>(values);
        next.compute(record.key(), (key, old) -> record.value());
        return new GroupImage(next);
    }

    @Nullable
    Head head() {
        return all(Head.class).values().stream().findFirst().orElse(null);
    }

    /** The generation or group epoch; -1 without a head. */
    int epoch() {
        Head head = head();
        return head == null ? -1 : head.epoch();
    }

    /** The values of one type, by member id. */
    <T> SortedMap<String, T> all(Class<T> type) {
        SortedMap<String, T> found = new TreeMap<>();
        values.forEach((key, value) -> {
            if (type.isInstance(value)) {
                found.put(key.name(), type.cast(value));
            }
        });
        return found;
    }

    /** The member ids of the static members, for each instance id. */
    SortedMap<String, List<String>> instances() {
        SortedMap<String, List<String>> found = new TreeMap<>();
        values.forEach((key, value) -> {
            String instance = value instanceof ClassicMember classic
                    ? classic.instanceId()
                    : value instanceof ConsumerMember member ? member.instanceId() : null;
            if (instance != null) {
                found.computeIfAbsent(instance, unseen -> new ArrayList<>()).add(key.name());
            }
        });
        return found;
    }

    SortedMap<TopicPartition, Offset> offsets() {
        SortedMap<TopicPartition, Offset> found = new TreeMap<>();
        values.forEach((key, value) -> {
            if (value instanceof Offset offset) {
                found.put(new TopicPartition(key.name(), key.partition()), offset);
            }
        });
        return found;
    }

    /** The KIP-848 members that have the partition of the run's topic, or have not yet confirmed that they gave it up. */
    List<String> holders(int partition) {
        return all(ConsumerMember.class).entrySet().stream()
                .filter(member -> held(member.getValue()).anyMatch(held -> held.partition() == partition))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Empty unless the member is a classic one in a KIP-848 group. */
    Optional<Integer> guestGeneration(String memberId) {
        return Optional.ofNullable(all(ConsumerMember.class).get(memberId))
                .filter(ConsumerMember::isGuest)
                .map(guest -> guest.ownership().epoch());
    }

    static Stream<PartitionId> held(ConsumerMember member) {
        return Stream.concat(
                member.ownership().assigned().keySet().stream(), member.ownership().revoking().keySet().stream());
    }
}
