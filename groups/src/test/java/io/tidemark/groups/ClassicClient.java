package io.tidemark.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.Response.Joined;
import io.tidemark.groups.Response.Synced;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** A classic consumer of a {@link TestShard}'s group, with Kafka's encodings. A test makes each of its requests. */
final class ClassicClient {
    String id = "";
    String instance;
    String assignor = "cooperative-sticky";
    String topic = "orders";
    int version = 1;
    int generation = -1;
    int padding;
    private final TestShard shard;
    private long joinToken;

    ClassicClient(TestShard shard) {
        this.shard = shard;
    }

    Identity identity() {
        return new Identity(id, instance);
    }

    /** With one byte of user data. */
    Bytes subscription(int... owned) {
        ByteBuffer out = start(version, topic).putInt(1).put((byte) 7);
        return finish(version == 0 ? out : numbers(oneName(out, "orders"), owned));
    }

    static Bytes assignment(int version, String topic, int... partitions) {
        ByteBuffer out = partitions.length == 0
                ? ByteBuffer.allocate(10).putShort((short) version).putInt(0)
                : numbers(start(version, topic), partitions);
        return finish(out.putInt(-1));
    }

    static Bytes assignment(int... partitions) {
        return assignment(1, "orders", partitions);
    }

    Join request(long token, Bytes metadata, boolean requiresId) {
        List<Protocol> protocols = List.of(new Protocol(assignor, metadata, new TreeSet<>(List.of(topic))));
        return new Join(
                token,
                TestShard.GROUP,
                identity(),
                TestShard.CLIENT,
                TestShard.SESSION,
                TestShard.REBALANCE,
                "consumer",
                protocols,
                requiresId,
                true);
    }

    /** Null if the response is deferred. */
    Response join(int... owned) {
        byte[] metadata = subscription(owned).toArray();
        shard.send(token -> request(token, new Bytes(Arrays.copyOf(metadata, metadata.length + padding)), false));
        joinToken = shard.token;
        return takeJoin();
    }

    Response takeJoin() {
        Response response = shard.responses.get(joinToken);
        if (response instanceof Joined joined) {
            id = joined.memberId();
            generation = joined.generation();
        }
        return response;
    }

    Response sync(Map<String, Bytes> assignments) {
        return shard.send(token -> new Sync(
                token, TestShard.GROUP, identity(), generation, "consumer", assignor, new TreeMap<>(assignments)));
    }

    Bytes sync() {
        return ((Synced) sync(Map.of())).assignment();
    }

    /** As a guest. */
    Bytes rejoin(int... owned) {
        assertThat(((Joined) join(owned)).leader()).isEmpty();
        return sync();
    }

    GroupError heartbeat() {
        return TestShard.error(shard.send(token -> new Heartbeat(token, TestShard.GROUP, identity(), generation)));
    }

    private static ByteBuffer start(int version, String topic) {
        return oneName(ByteBuffer.allocate(200).putShort((short) version), topic);
    }

    private static ByteBuffer oneName(ByteBuffer out, String name) {
        return out.putInt(1).putShort((short) name.length()).put(name.getBytes(StandardCharsets.UTF_8));
    }

    private static ByteBuffer numbers(ByteBuffer out, int... numbers) {
        out.putInt(numbers.length);
        IntStream.of(numbers).forEach(out::putInt);
        return out;
    }

    private static Bytes finish(ByteBuffer out) {
        return new Bytes(Arrays.copyOf(out.array(), out.position()));
    }
}
