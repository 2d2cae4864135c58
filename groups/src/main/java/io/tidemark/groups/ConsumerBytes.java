package io.tidemark.groups;

import io.tidemark.groups.Topics.Topic;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A classic consumer's subscription or assignment, which the coordinator must understand once it assigns in a leader's place. Later versions
 * only append fields, so the rest is not read. Time and memory are linear in the size of the bytes.
 *
 * @param partitions by topic: those that a subscription owns, or that an assignment gives
 */
record ConsumerBytes(int version, SortedMap<String, SortedSet<Integer>> partitions, boolean hasUserData) {
    private static final int MAX_ASSIGNMENT_VERSION = 3;
    private static final int NULL_LENGTH = -1;

    /** Empty if it is malformed. */
    static Optional<ConsumerBytes> subscription(Bytes metadata) {
        return read(metadata, in -> {
            int version = natural(in.getShort());
            for (int left = natural(in.getInt()); left > 0; left--) {
                skip(in, in.getShort());
            }
            boolean hasUserData = skipUserData(in);
            // Some clients claim version 1 and write version 0.
            boolean listsOwned = version > 0 && in.hasRemaining();
            return new ConsumerBytes(version, listsOwned ? readPartitions(in) : new TreeMap<>(), hasUserData);
        });
    }

    /** Empty if it is malformed. A member that its leader left out has no bytes. */
    static Optional<ConsumerBytes> assignment(Bytes bytes) {
        return bytes.size() == 0
                ? Optional.of(new ConsumerBytes(0, new TreeMap<>(), false))
                : read(bytes, in -> {
                    int version = natural(in.getShort());
                    // Some clients leave out the user data's length if they have none.
                    return new ConsumerBytes(version, readPartitions(in), in.hasRemaining() && skipUserData(in));
                });
    }

    /** The assignment for a member with this subscription. */
    Bytes assign(SortedMap<String, SortedSet<Integer>> assigned) {
        int size = Short.BYTES + 2 * Integer.BYTES;
        for (Map.Entry<String, SortedSet<Integer>> topic : assigned.entrySet()) {
            size += Short.BYTES + topic.getKey().getBytes(StandardCharsets.UTF_8).length;
            size += Integer.BYTES * (1 + topic.getValue().size());
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        out.putShort((short) Math.min(version, MAX_ASSIGNMENT_VERSION)).putInt(assigned.size());
        assigned.forEach((topic, numbers) -> {
            byte[] name = topic.getBytes(StandardCharsets.UTF_8);
            out.putShort((short) name.length).put(name).putInt(numbers.size());
            numbers.forEach(out::putInt);
        });
        return new Bytes(out.putInt(NULL_LENGTH).array());
    }

    /** Its partitions of the topics that exist, also numbers that this broker has not heard of yet. */
    SortedSet<PartitionId> resolve(Topics topics) {
        SortedSet<PartitionId> found = new TreeSet<>();
        partitions.forEach((name, numbers) -> {
            Topic topic = topics.byName().get(name);
            if (topic != null) {
                numbers.forEach(each -> found.add(new PartitionId(topic.id(), each)));
            }
        });
        return found;
    }

    boolean allExist(Topics topics) {
        return partitions.entrySet().stream().allMatch(each -> {
            Topic topic = topics.byName().get(each.getKey());
            return each.getValue().stream().allMatch(number -> topic != null && number < topic.partitionCount());
        });
    }

    private static Optional<ConsumerBytes> read(Bytes bytes, Function<ByteBuffer, ConsumerBytes> reader) {
        try {
            return Optional.of(reader.apply(ByteBuffer.wrap(bytes.toArray())));
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static SortedMap<String, SortedSet<Integer>> readPartitions(ByteBuffer in) {
        SortedMap<String, SortedSet<Integer>> all = new TreeMap<>();
        for (int topics = length(in); topics > 0; topics--) {
            byte[] name = new byte[natural(in.getShort())];
            in.get(name);
            SortedSet<Integer> numbers =
                    all.computeIfAbsent(new String(name, StandardCharsets.UTF_8), first -> new TreeSet<>());
            for (int left = length(in); left > 0; left--) {
                numbers.add(natural(in.getInt()));
            }
        }
        return all;
    }

    /** Returns whether there was any. */
    private static boolean skipUserData(ByteBuffer in) {
        int length = length(in);
        skip(in, length);
        return length > 0;
    }

    private static void skip(ByteBuffer in, int length) {
        in.position(in.position() + natural(length));
    }

    /** Null counts as empty. */
    private static int length(ByteBuffer in) {
        int length = in.getInt();
        return length == NULL_LENGTH ? 0 : natural(length);
    }

    private static int natural(int number) {
        if (number < 0) {
            throw new IllegalArgumentException("a negative version, length or partition");
        }
        return number;
    }
}
