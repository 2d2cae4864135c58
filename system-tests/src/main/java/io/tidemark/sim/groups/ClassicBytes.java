package io.tidemark.sim.groups;

import io.tidemark.groups.Bytes;
import io.tidemark.groups.PartitionId;
import io.tidemark.sim.SimCluster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Kafka's subscription and assignment in version 1, for the run's topic alone. A set of partitions is the bits of one int. */
final class ClassicBytes {
    private static final byte[] TOPIC = SimCluster.PARTITION.topic().getBytes(StandardCharsets.UTF_8);
    private static final int NAME_BYTES = Short.BYTES + TOPIC.length;

    private ClassicBytes() {}

    static Bytes subscription(int owned) {
        return finish(putPartitions(putTopic(start()).putInt(-1), owned));
    }

    /** Its user data is what all members got together, and a number that tells assignments apart. */
    static Bytes assignment(int own, int all, int round) {
        return finish(putPartitions(start(), own)
                .putInt(2 * Integer.BYTES)
                .putInt(all)
                .putInt(round));
    }

    static int owned(Bytes subscription) {
        return partitions(subscription, Short.BYTES + 2 * Integer.BYTES + NAME_BYTES);
    }

    /** A member that the leader left out gets no bytes. */
    static int assigned(Bytes assignment) {
        return assignment.size() == 0 ? 0 : partitions(assignment, Short.BYTES);
    }

    /** 0 unless a leader made the assignment. */
    static int assignedToAll(Bytes assignment) {
        ByteBuffer in = ByteBuffer.wrap(assignment.toArray());
        boolean hasUserData = in.hasRemaining() && in.getInt(in.limit() - Integer.BYTES) != -1;
        return hasUserData ? in.getInt(in.limit() - 2 * Integer.BYTES) : 0;
    }

    static int bits(Stream<PartitionId> partitions) {
        return partitions.mapToInt(each -> 1 << each.partition()).reduce(0, (some, more) -> some | more);
    }

    private static int partitions(Bytes bytes, int from) {
        ByteBuffer in = ByteBuffer.wrap(bytes.toArray()).position(from);
        int bits = 0;
        if (in.getInt() > 0) {
            for (int left = in.position(in.position() + NAME_BYTES).getInt(); left > 0; left--) {
                bits |= 1 << in.getInt();
            }
        }
        return bits;
    }

    private static ByteBuffer start() {
        return ByteBuffer.allocate(256).putShort((short) 1);
    }

    private static ByteBuffer putTopic(ByteBuffer out) {
        return out.putInt(1).putShort((short) TOPIC.length).put(TOPIC);
    }

    private static ByteBuffer putPartitions(ByteBuffer out, int bits) {
        putTopic(out).putInt(Integer.bitCount(bits));
        IntStream.range(0, Integer.SIZE).filter(each -> (bits >> each & 1) != 0).forEach(out::putInt);
        return out;
    }

    private static Bytes finish(ByteBuffer out) {
        byte[] written = new byte[out.position()];
        out.get(0, written);
        return new Bytes(written);
    }
}
