package io.tidemark.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.Describe;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Request;
import io.tidemark.groups.GroupEvent.Tick;
import io.tidemark.groups.GroupEvent.TopicsChanged;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.PartitionResults;
import io.tidemark.groups.Topics.Topic;
import io.tidemark.groups.assign.Assignor;
import io.tidemark.groups.assign.Assignor.Member;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** A shard with a clock and a compacted log. Checks the batch limit, the replay (G2) and single replies (G5) at each decision. */
final class TestShard {
    static final String GROUP = "g";
    static final TopicId ORDERS = new TopicId(1, 1);
    static final int SESSION = 10_000;
    static final int REBALANCE = 30_000;
    static final int DELAY = 3_000;
    static final int RETENTION = 1_000_000;
    private static final List<Assignor> ASSIGNORS = List.of(new RoundRobin());
    static final Client CLIENT = new Client("client", "host");

    final SortedMap<RecordKey, Value> log = new TreeMap<>();
    final SortedSet<Long> open = new TreeSet<>();
    final SortedMap<Long, Response> responses = new TreeMap<>();
    GroupShard shard;
    Decision last;
    long timeMs;
    boolean isClockChecked = true;
    long token;
    long heapBytesElsewhere;
    private final GroupSettings settings;
    private Topics topics = topics(ORDERS, 4);
    private int ids;

    TestShard() {
        this(settings(100));
    }

    TestShard(GroupSettings settings) {
        this.settings = settings;
        shard = new GroupShard(settings, ASSIGNORS);
        changeTopics(topics);
    }

    static GroupSettings settings(int maxMembers) {
        return settings(maxMembers, group -> new ConsumerTiming(SESSION, 1_000));
    }

    static GroupSettings settings(int maxMembers, Function<String, ConsumerTiming> timing) {
        return settings(maxMembers, timing, Migration.BIDIRECTIONAL);
    }

    static GroupSettings settings(int maxMembers, Function<String, ConsumerTiming> timing, Migration migration) {
        return settings(maxMembers, timing, group -> QueueSettings.DEFAULTS, migration);
    }

    static GroupSettings settings(
            int maxMembers, Function<String, ConsumerTiming> timing, Function<String, QueueSettings> queues) {
        return settings(maxMembers, timing, queues, Migration.BIDIRECTIONAL);
    }

    private static GroupSettings settings(
            int maxMembers,
            Function<String, ConsumerTiming> timing,
            Function<String, QueueSettings> queues,
            Migration migration) {
        return new GroupSettings(
                1_000,
                60_000,
                DELAY,
                timing,
                queues,
                RETENTION,
                5_000,
                maxMembers,
                maxMembers,
                20_000,
                4096,
                GroupSettings.MIN_BATCH_BYTES,
                1 << 20,
                migration);
    }

    static Topics topics(TopicId ordersId, int partitions) {
        return new Topics(new TreeMap<>(
                Map.of("orders", new Topic(ordersId, partitions), "other", new Topic(new TopicId(2, 2), 20))));
    }

    static Identity id(String memberId) {
        return new Identity(memberId, null);
    }

    static Bytes bytes(String text) {
        return new Bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    static SortedSet<PartitionId> orders(Integer... partitions) {
        return new TreeSet<>(
                Stream.of(partitions).map(p -> new PartitionId(ORDERS, p)).toList());
    }

    static Join joinRequest(long token, String group, Identity who, String metadata, boolean isRecent) {
        List<Protocol> protocols = List.of(new Protocol("range", bytes(metadata), new TreeSet<>(List.of("orders"))));
        return new Join(token, group, who, CLIENT, SESSION, REBALANCE, "consumer", protocols, isRecent, isRecent);
    }

    /** A full heartbeat, or one without optional fields if {@code owned} is null. */
    static ConsumerHeartbeat heartbeatRequest(
            long token, String group, Identity who, int epoch, SortedSet<PartitionId> owned) {
        return new ConsumerHeartbeat(
                token,
                group,
                who,
                epoch,
                CLIENT,
                null,
                owned == null ? -1 : REBALANCE,
                owned == null ? null : new TreeSet<>(List.of("orders")),
                null,
                null,
                owned);
    }

    private Now now() {
        long wallMs = 1_700_000_000_000L + timeMs;
        return new Now(
                timeMs,
                wallMs,
                isClockChecked ? OptionalLong.of(wallMs) : OptionalLong.empty(),
                () -> String.valueOf(++ids));
    }

    void decide(GroupEvent event) {
        if (event instanceof Request request) {
            open.add(request.token());
        }
        last = shard.decide(event, now(), heapBytesElsewhere);
        assertThat(last.records().stream().mapToLong(GroupRecord::size).sum())
                .isLessThanOrEqualTo(settings.maxBatchBytes());
        last.records().forEach(record -> log.compute(record.key(), (key, old) -> record.value()));
        assertThat(shard.snapshot()).as("G2").isEqualTo(log);
        last.replies().forEach(this::deliver);
    }

    private void deliver(Reply reply) {
        assertThat(open.remove(reply.token())).as("G5: one reply").isTrue();
        responses.put(reply.token(), reply.response());
    }

    /** The response, or null if it is deferred; {@link #token} then names the request. */
    Response send(Function<Long, Request> request) {
        decide(request.apply(++token));
        return responses.get(token);
    }

    /** Ticks only when the shard has asked for it. */
    void advance(long ms) {
        long endMs = timeMs + ms;
        for (int ticks = 0; last.nextDeadlineMs().orElse(Long.MAX_VALUE) <= endMs; ticks++) {
            assertThat(ticks).isLessThan(10_000);
            timeMs = Math.max(timeMs, last.nextDeadlineMs().getAsLong());
            decide(new Tick());
        }
        timeMs = endMs;
    }

    void changeTopics(Topics next) {
        topics = next;
        decide(new TopicsChanged(next));
    }

    void failOver() {
        shard.unload().forEach(this::deliver);
        assertThat(open).as("G5: no request stays open").isEmpty();
        shard = GroupShard.load(settings, ASSIGNORS, log, topics, now());
        decide(new Tick());
    }

    Response describe(String group) {
        return send(t -> new Describe(t, group));
    }

    GroupError commit(String group, Identity who, int epoch, int partition, long offset) {
        TopicPartition key = new TopicPartition("orders", partition);
        Response response = send(t ->
                new CommitOffsets(t, group, who, epoch, new TreeMap<>(Map.of(key, new Commit(offset, 0, "", null)))));
        return response instanceof PartitionResults results ? results.errors().get(key) : error(response);
    }

    List<Long> offsets(String group) {
        Fetched fetched = (Fetched) send(t -> new FetchOffsets(t, group, Identity.NONE, -1, null));
        return fetched.offsets().values().stream().map(Offset::offset).toList();
    }

    static GroupError error(Response response) {
        return Objects.requireNonNull(response) instanceof Failed failed ? failed.error() : GroupError.NONE;
    }

    /** Not sticky, so that many partitions move. */
    private static final class RoundRobin implements Assignor {
        @Override
        public String name() {
            return "round-robin";
        }

        @Override
        public SortedMap<String, SortedMap<TopicId, SortedSet<Integer>>> assign(
                SortedMap<String, Member> members, SortedMap<TopicId, Integer> counts) {
            SortedMap<String, SortedMap<TopicId, SortedSet<Integer>>> result = new TreeMap<>();
            members.keySet().forEach(id -> result.put(id, new TreeMap<>()));
            counts.forEach((topic, count) -> {
                List<String> ids = members.keySet().stream()
                        .filter(id -> members.get(id).topics().contains(topic))
                        .toList();
                for (int p = 0; p < count; p++) {
                    result.get(ids.get(p % ids.size()))
                            .computeIfAbsent(topic, t -> new TreeSet<>())
                            .add(p);
                }
            });
            return result;
        }
    }
}
