package io.tidemark.groups.shell;

import static io.tidemark.groups.shell.TestCoordinator.commitRequest;
import static io.tidemark.groups.shell.TestCoordinator.errors;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.GroupState;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.ClassicDescription;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.groups.Response.Joined;
import io.tidemark.groups.Topics;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups with many members, topics or offsets, through the codec and the log. */
final class LargeGroupsTest {
    private static final String GROUP = "mirror";
    private static final Client CLIENT = new Client("client", "host");
    private static final List<String> NAMES = IntStream.range(1_000, 2_000)
            .mapToObj(i -> "production.europe-west.warehouse.public.inventory_table_" + i)
            .toList();
    /** A copy of a sorted set needs no comparisons. */
    private static final SortedSet<String> SORTED_NAMES = new TreeSet<>(NAMES);

    private TestCoordinator broker = new TestCoordinator(16 << 20);

    @Test
    void shouldHoldAndStoreTheTopicsOfClassicMembersOnce() {
        List<List<Response>> joins =
                IntStream.range(0, 300).mapToObj(i -> join("", i, NAMES)).toList();
        broker.loops.advance(Duration.ofSeconds(3));
        Joined leader = (Joined) joins.get(0).get(0);
        assertThat(leader.members()).hasSize(300);
        Map<String, Response.JoinedMember> listed = new TreeMap<>();
        leader.members().forEach(member -> listed.put(member.memberId(), member));
        for (int i = 0; i < joins.size(); i++) {
            String id = ((Joined) joins.get(i).get(0)).memberId();
            assertThat(listed.get(id)).isEqualTo(new Response.JoinedMember(id, null, metadata(i, NAMES)));
        }

        assertThat(errors(sync(leader))).containsExactly(GroupError.NONE);

        assertThat(logBytes()).isLessThan(2 << 20);
        ClassicDescription before = (ClassicDescription) describe();
        assertThat(before.state()).isEqualTo(GroupState.STABLE);
        assertSameAfterFailover(4 << 20);
        String last = ((Joined) joins.get(299).get(0)).memberId();
        assertThat(join(last, 299, NAMES))
                .as("a repeated join starts no rebalance")
                .hasSize(1);
        assertThat(describe().equals(before)).isTrue();
    }

    @Test
    void shouldHoldAndStoreTheTopicsOfGuestsOnce() {
        List<List<Response>> joins =
                IntStream.range(0, 30).mapToObj(i -> join("", i, NAMES)).toList();
        broker.loops.advance(Duration.ofSeconds(3));
        sync((Joined) joins.get(0).get(0));

        beat("m", 0, false, new TreeSet<>());
        join("", 30, NAMES);

        assertThat(((ConsumerDescription) describe())
                        .members().values().stream()
                                .filter(each -> each.isGuest())
                                .count())
                .isEqualTo(31);
        assertThat(lists()).isEqualTo(1);
        assertSameAfterFailover(6 << 20);
    }

    @Test
    void shouldShareTopicsInAnyOrderAndDeleteAListWithItsLastMember() {
        List<String> many = NAMES.stream()
                .flatMap(name -> Stream.of("a", "b", "c", "d", "e").map(name::concat))
                .toList();
        List<String> reversed = List.copyOf(new TreeSet<>(many).descendingSet());
        List<Response> first = join("", 0, many);
        List<Response> second = join("", 1, reversed);
        broker.loops.advance(Duration.ofSeconds(3));
        Joined leader = (Joined) first.get(0);
        String other = ((Joined) second.get(0)).memberId();
        sync(leader);
        assertThat(lists()).isEqualTo(1);
        assertThat(leader.members()).contains(new Response.JoinedMember(other, null, metadata(1, many)));

        // The rebalance is lost with the coordinator, and the stored generation still has its list.
        join(other, 1, many.subList(0, 4_900));
        assertThat(lists()).isEqualTo(2);
        broker.elect();
        broker.loops.runAll();
        ClassicMember restored = ((ClassicDescription) describe()).members().get(other);
        assertThat(restored.protocols().get(0).metadata()).isEqualTo(metadata(1, many));

        broker.loops.advance(Duration.ofSeconds(11));
        assertThat(lists()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHoldAndStoreTheTopicsOfConsumersOnce(boolean byPattern) {
        SortedMap<String, Topics.Topic> topics = new TreeMap<>();
        NAMES.forEach(name -> topics.put(name, new Topics.Topic(new TopicId(1, topics.size()), 1)));
        broker.topics = new Topics(topics);
        broker.lead(broker.log);
        int count = 200;
        List<Assigned> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(beat("m" + i, 0, byPattern, new TreeSet<>()));
        }
        for (int round = 0; round < 3; round++) {
            members.replaceAll(each -> beat(each.memberId(), each.epoch(), byPattern, each.assignment()));
        }

        assertThat(((ConsumerDescription) describe()).state()).isEqualTo(GroupState.STABLE);
        assertThat(members).allMatch(each -> each.assignment().size() == 5);
        assertThat(stored().values().stream().mapToLong(Value::size).sum()).isLessThan(1 << 20);
        assertSameAfterFailover(4 << 20);
        Assigned one = members.get(count - 1);
        assertThat(beat(one.memberId(), one.epoch(), byPattern, one.assignment()))
                .isEqualTo(one);

        broker.loops.advance(Duration.ofSeconds(11));
        assertThat(stored().keySet()).containsExactly(RecordKey.head(GROUP));
    }

    @Test
    void shouldDeleteAGroupInSeveralBatchesAndFinishAfterAFailover() {
        broker.log.maxBatchBytes = 40_000;
        broker.coordinator.update(broker.topics, 1, new TreeMap<>());
        broker.lead(broker.log);
        for (int from = 0; from < 1_000; from += 100) {
            int start = from;
            broker.send(token -> {
                GroupEvent.CommitOffsets commit = commitRequest(token, GROUP, start + 100, 7, 0);
                commit.offsets().keySet().removeIf(partition -> partition.partition() < start);
                return commit;
            });
        }
        List<Response> responses = new ArrayList<>();
        broker.log.isHolding = true;

        broker.coordinator.delete(GROUP, responses::add);
        broker.loops.runAll();
        broker.finishWrite(true);
        assertThat(responses).isEmpty();
        broker.log.isHolding = false;
        broker.finishWrite(false);
        assertThat(broker.offsets(GROUP)).hasSizeBetween(500, 900).containsOnly(7L);
        broker.coordinator.delete(GROUP, responses::add);
        broker.loops.runAll();

        assertThat(errors(responses)).containsExactly(GroupError.NOT_COORDINATOR, GroupError.NONE);
        assertThat(stored()).isEmpty();
    }

    @Test
    void shouldMakeRoomForNewGroupsByEvictingEmptyOnes() {
        broker = new TestCoordinator(100_000);
        broker.topics = new Topics(new TreeMap<>(Map.of("orders", new Topics.Topic(TestCoordinator.ORDERS, 1))));
        broker.lead(broker.log);
        broker.commit("payroll", 7);
        for (int i = 0; i < 200; i++) {
            assertThat(errors(broker.heartbeat("probe-" + i, "a", 0, null, new TreeSet<>())))
                    .containsExactly(GroupError.NONE);
            broker.heartbeat("probe-" + i, "a", -1, null, null);
            broker.loops.advance(Duration.ofMillis(100));
        }

        assertThat(stored()).doesNotContainKey(RecordKey.head("probe-0")).containsKey(RecordKey.head("probe-150"));
        assertThat(broker.registry.get("tidemark.group.evictions").counter().count())
                .isEqualTo(201 - stored().size());
        assertThat(broker.offsets("payroll")).containsExactly(7L);
        assertThat(broker.refusals).isEmpty();
    }

    private void assertSameAfterFailover(long maxHeapBytes) {
        Response before = describe();
        double heapBytes = broker.gauge("tidemark.group.memory.bytes");
        broker.elect();
        broker.loops.runAll();
        // Not isEqualTo, whose message would have every name of every member.
        assertThat(describe().equals(before)).isTrue();
        assertThat(broker.gauge("tidemark.group.memory.bytes"))
                .isEqualTo(heapBytes)
                .isLessThan(maxHeapBytes);
    }

    private List<Response> join(String memberId, int userData, List<String> names) {
        SortedSet<String> sorted = names.equals(NAMES) ? SORTED_NAMES : new TreeSet<>(names);
        List<Protocol> protocols = Stream.of("range", "roundrobin")
                .map(name -> new Protocol(name, metadata(userData, names), new TreeSet<>(sorted)))
                .toList();
        return broker.send(token -> new GroupEvent.Join(
                token,
                GROUP,
                new Identity(memberId, null),
                CLIENT,
                10_000,
                30_000,
                "consumer",
                protocols,
                false,
                false));
    }

    private static Bytes metadata(int userData, Collection<String> names) {
        ByteBuffer out = ByteBuffer.allocate(
                14 + names.stream().mapToInt(name -> 2 + name.length()).sum());
        out.putShort((short) 0).putInt(names.size());
        names.forEach(name -> out.putShort((short) name.length()).put(name.getBytes(StandardCharsets.UTF_8)));
        return new Bytes(out.putInt(4).putInt(userData).array());
    }

    private List<Response> sync(Joined leader) {
        return broker.send(token -> new GroupEvent.Sync(
                token, GROUP, new Identity(leader.memberId(), null), leader.generation(), null, null, new TreeMap<>()));
    }

    private Assigned beat(String id, int epoch, boolean byPattern, SortedSet<PartitionId> owned) {
        SortedSet<String> names = new TreeSet<>(SORTED_NAMES);
        return (Assigned) broker.send(token -> new ConsumerHeartbeat(
                        token,
                        GROUP,
                        new Identity(id, null),
                        epoch,
                        CLIENT,
                        null,
                        30_000,
                        byPattern ? null : names,
                        byPattern ? new ResolvedPattern("p.*", names, "") : null,
                        null,
                        owned))
                .get(0);
    }

    private Response describe() {
        return broker.send(token -> new GroupEvent.Describe(token, GROUP)).get(0);
    }

    private SortedMap<RecordKey, Value> stored() {
        return broker.coordinator.committedState(0).orElseThrow();
    }

    private long lists() {
        return stored().keySet().stream()
                .filter(key -> key.kind() == RecordKey.Kind.TOPIC_LIST)
                .count();
    }

    private int logBytes() {
        return broker.log.batches.values().stream().mapToInt(ByteBuffer::limit).sum();
    }
}
