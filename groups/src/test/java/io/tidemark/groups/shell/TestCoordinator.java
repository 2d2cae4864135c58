package io.tidemark.groups.shell;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.ConsumerTiming;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.Migration;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.QueueSettings;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.Located;
import io.tidemark.groups.Topics;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** A coordinator on manual loops that leads the only partition of its offsets topic. */
final class TestCoordinator {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    static final TopicId ORDERS = new TopicId(1, 1);
    static final Topics TOPICS = new Topics(new TreeMap<>(Map.of("orders", new Topics.Topic(ORDERS, 1_000))));

    final ManualClock clock = new ManualClock();
    final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(clock));
    final MeterRegistry registry = new SimpleMeterRegistry();
    final List<Throwable> failures = new ArrayList<>();
    /** The budget of each refusal that was reported. */
    final List<String> refusals = new ArrayList<>();

    final ShardLoop coordinator;
    Topics topics = TOPICS;
    MemoryLog log = new MemoryLog(new TreeMap<>());

    TestCoordinator(long maxHeapBytes) {
        this(maxHeapBytes, 1);
    }

    TestCoordinator(long maxHeapBytes, int loopCount) {
        coordinator = coordinator(
                new ShardLoop.Host(
                        clock,
                        loops,
                        loopCount,
                        new SeededRandomness(1),
                        (runner, failure) -> failures.add(failure),
                        registry,
                        SafetyRules.ALL,
                        (resource, remedy) -> () -> refusals.add(resource)),
                maxHeapBytes);
        lead(log);
        loops.runAll();
    }

    static ShardLoop coordinator(ShardLoop.Host host, long maxHeapBytes) {
        return new ShardLoop(
                host,
                new GroupSettings(
                        1_000,
                        60_000,
                        3_000,
                        group -> new ConsumerTiming(10_000, 1_000),
                        group -> QueueSettings.DEFAULTS,
                        86_400_000,
                        600_000,
                        1_000,
                        1_000,
                        1 << 20,
                        4096,
                        8 << 20,
                        maxHeapBytes,
                        Migration.BIDIRECTIONAL),
                TIMEOUT,
                (group, callback) -> callback.accept(new Located(1)));
    }

    /** Leads the first partitions of a topic that has {@code partitions}, and loads them. */
    void lead(int partitions, List<MemoryLog> first) {
        SortedMap<Integer, GroupLog> led = new TreeMap<>();
        first.forEach(each -> led.put(led.size(), each));
        coordinator.update(topics, partitions, led);
        loops.runAll();
    }

    /** Runs nothing yet. */
    void lead(MemoryLog next) {
        log = next;
        coordinator.update(topics, 1, new TreeMap<>(Map.of(0, next)));
    }

    /** Starts a new leader epoch on the same batches; runs nothing yet. */
    void elect() {
        log.isLeader = false;
        lead(new MemoryLog(log.batches));
    }

    /** The responses that the request gets, now or later. */
    List<Response> send(LongFunction<GroupRequest> request) {
        List<Response> responses = new ArrayList<>();
        coordinator.submit(request.apply(coordinator.newToken()), responses::add);
        loops.runAll();
        return responses;
    }

    static CommitOffsets commitRequest(long token, String group, int partitions, long offset, int metadataBytes) {
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
        for (int p = 0; p < partitions; p++) {
            offsets.put(new TopicPartition("orders", p), new Commit(offset, -1, "x".repeat(metadataBytes), null));
        }
        return new CommitOffsets(token, group, Identity.NONE, -1, offsets);
    }

    List<Response> commit(String group, long offset) {
        return send(token -> commitRequest(token, group, 1, offset, 0));
    }

    List<Response> fetch(String group) {
        return send(token -> new FetchOffsets(token, group, Identity.NONE, -1, null));
    }

    List<Long> offsets(String group) {
        return ((Fetched) fetch(group).get(0))
                .offsets().values().stream().map(Offset::offset).toList();
    }

    List<Response> heartbeat(String group, String member, int epoch, String assignor, SortedSet<PartitionId> owned) {
        return send(token -> new ConsumerHeartbeat(
                token,
                group,
                new Identity(member, null),
                epoch,
                new Client("client", "host"),
                null,
                30_000,
                new TreeSet<>(List.of("orders")),
                null,
                assignor,
                owned));
    }

    static Join joinRequest(long token, String group) {
        return joinRequest(token, group, false);
    }

    /** Leaves an empty group and an unused member id, which may both be evicted. */
    static Join memberIdRequest(long token, String group) {
        return joinRequest(token, group, true);
    }

    private static Join joinRequest(long token, String group, boolean requiresMemberId) {
        List<Protocol> protocols = List.of(new Protocol("range", Bytes.EMPTY, null));
        return new Join(
                token,
                group,
                Identity.NONE,
                new Client("client", "host"),
                10_000,
                30_000,
                "consumer",
                protocols,
                requiresMemberId,
                false);
    }

    /** Ends the write in flight. */
    void finishWrite(boolean commits) {
        log.inFlight.remove(0).accept(commits);
        loops.runAll();
    }

    double gauge(String name, String... tags) {
        loops.advance(ShardSet.CENSUS_INTERVAL);
        return registry.get(name).tags(tags).gauge().value();
    }

    static List<GroupError> errors(List<Response> responses) {
        return responses.stream()
                .map(response -> response instanceof Failed failed ? failed.error() : GroupError.NONE)
                .toList();
    }
}
