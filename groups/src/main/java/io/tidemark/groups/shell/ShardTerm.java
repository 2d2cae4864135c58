package io.tidemark.groups.shell;

import io.tidemark.groups.Decision;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Request;
import io.tidemark.groups.GroupEvent.Tick;
import io.tidemark.groups.GroupEvent.TopicsChanged;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.GroupShard;
import io.tidemark.groups.Now;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Topics;
import io.tidemark.groups.assign.Assignor;
import io.tidemark.groups.assign.RangeAssignor;
import io.tidemark.groups.assign.UniformAssignor;
import io.tidemark.model.SafetyRule;
import io.tidemark.runtime.Cancellable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition of the offsets topic during one leader epoch: loads its shard, and then runs it. Nothing is ever undone in memory: when a
 * write fails, the shard is dropped and loaded again. Confined to the loop.
 */
final class ShardTerm {
    static final Failed NOT_COORDINATOR =
            new Failed(GroupError.NOT_COORDINATOR, "this broker does not coordinate the group");
    static final Duration WRITE_RETRY = Duration.ofMillis(100);
    static final Duration READ_RETRY = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(ShardTerm.class);
    private static final List<Assignor> ASSIGNORS = List.of(new UniformAssignor(), new RangeAssignor());
    private static final Failed LOADING =
            new Failed(GroupError.COORDINATOR_LOAD_IN_PROGRESS, "the coordinator is loading the group");
    private static final Failed BACKLOG = new Failed(
            GroupError.COORDINATOR_NOT_AVAILABLE, "too many writes to the offsets topic are waiting for its replicas");

    final GroupLog log;
    private final ShellContext context;
    private final String name;
    private @Nullable Loaded loaded;
    /** The response while no shard is loaded. */
    private Failed refusal = LOADING;
    /** Counts the drops, so that the steps of an earlier load are ignored (KAFKA-10614). */
    private int attempt;

    private long loadStartNs;
    private long heapBytes;
    /** The next tick, or the next attempt to load. */
    private Cancellable timer = () -> {};

    private long tickAtMs = Long.MAX_VALUE;

    private record Loaded(GroupShard shard, ShardWriter writer) {}

    ShardTerm(ShellContext context, int partition, GroupLog log) {
        this.context = context;
        this.name = GroupCoordinator.OFFSETS_TOPIC + "-" + partition;
        this.log = log;
    }

    /** Begins with a barrier: once that is committed, so is everything that earlier leaders left in the log. */
    void load() {
        int started = attempt;
        loadStartNs = context.clock.monotonicNs();
        log.append(
                ShardWriter.barrier(context.clock.wallMs()),
                outcome -> resume(started, () -> {
                    if (outcome instanceof GroupLog.Committed barrier) {
                        read(new ShardLoader(log, barrier.offset(), context.rules));
                    } else {
                        unavailable(((GroupLog.NotCommitted) outcome).reason(), WRITE_RETRY);
                    }
                }));
    }

    private void resume(int started, Runnable next) {
        context.loop.execute(() -> {
            if (attempt == started) {
                next.run();
            }
        });
    }

    private void read(ShardLoader loader) {
        int started = attempt;
        Topics topics = context.topics;
        GroupSettings settings = context.settings.withBatchesOfAtMost(log.maxBatchBytes());
        context.loaderLoop.execute(() -> {
            try {
                loader.step();
                GroupShard shard = loader.isDone()
                        ? GroupShard.load(settings, ASSIGNORS, loader.values(), topics, context.now(), context.rules)
                        : null;
                resume(started, () -> afterStep(loader, shard, settings));
            } catch (IOException | IllegalArgumentException e) {
                resume(started, () -> unavailable(String.valueOf(e.getMessage()), READ_RETRY));
            } catch (RuntimeException e) {
                resume(started, () -> unavailable("its load failed", READ_RETRY));
                throw e;
            }
        });
    }

    private void afterStep(ShardLoader loader, @Nullable GroupShard shard, GroupSettings settings) {
        charge(shard == null ? loader.heapBytes() : shard.heapBytes());
        // A broker must be able to take over the groups of another one, so a load may exceed the limit.
        if (heapBytes > 0 && context.heapBytes / 2 > settings.maxHeapBytes()) {
            unavailable("this broker's groups would exceed twice group.memory.max.bytes", READ_RETRY);
        } else if (shard == null) {
            read(loader);
        } else {
            Duration took = Duration.ofNanos(context.clock.monotonicNs() - loadStartNs);
            context.metrics.loaded(took);
            LOG.info(
                    "{}: loaded {} records of groups in {} ms",
                    name,
                    loader.values().size(),
                    took.toMillis());
            if (loader.hasSkipped()) {
                LOG.error("{}: skipped records with keys that this version does not know", name);
            }
            loaded = new Loaded(shard, new ShardWriter(context, log, settings.maxBatchBytes(), this::reload));
            decide(new TopicsChanged(context.topics));
        }
    }

    private void unavailable(String reason, Duration retry) {
        close();
        if (log.isLeader()) {
            Failed next = new Failed(GroupError.COORDINATOR_NOT_AVAILABLE, name + " is unavailable: " + reason);
            if (!next.equals(refusal)) {
                LOG.warn("the groups of {} are unavailable: {}", name, reason);
            }
            refusal = next;
            timer = context.loop.schedule(retry, this::load);
        }
    }

    private void reload(String reason) {
        close();
        refusal = LOADING;
        if (log.isLeader()) {
            LOG.warn("{}: loading its groups again: {}", name, reason);
            load();
        }
    }

    void submit(Request request) {
        // A broker can step down without a push, and a request that writes nothing would not notice.
        if (!log.isLeader()) {
            close();
            context.respond(request.token(), NOT_COORDINATOR);
        } else if (loaded == null) {
            context.respond(request.token(), refusal);
        } else if (loaded.writer().isFull() && !renewsSession(request)) {
            context.respond(request.token(), BACKLOG);
        } else {
            decide(request);
        }
    }

    /** Such a heartbeat adds little to the backlog, and refusing it would evict a healthy member. */
    private static boolean renewsSession(Request request) {
        return request instanceof Heartbeat
                || (request instanceof ConsumerHeartbeat heartbeat
                        && heartbeat.epoch() > 0
                        && heartbeat.topics() == null
                        && heartbeat.pattern() == null
                        && heartbeat.owned() == null
                        && heartbeat.rackId() == null
                        && heartbeat.assignor() == null);
    }

    /** Does nothing while no shard is loaded. */
    void decide(GroupEvent event) {
        if (loaded == null) {
            return;
        }
        GroupShard shard = loaded.shard();
        Now now = context.now();
        long rebalances = shard.rebalances();
        try {
            Decision decision = shard.decide(event, now, context.heapBytes - heapBytes);
            charge(shard.heapBytes());
            context.metrics.rebalanced(shard.rebalances() - rebalances);
            // Without that proof a deposed coordinator could return offsets that its successor has overwritten.
            loaded.writer()
                    .submit(
                            decision,
                            event instanceof FetchOffsets && context.rules.keeps(SafetyRule.FETCH_PROVES_LEADERSHIP),
                            now.wallMs());
            decision.nextDeadlineMs().ifPresent(atMs -> scheduleTick(atMs, now));
        } catch (RuntimeException e) {
            if (event instanceof Request request) {
                context.respond(
                        request.token(),
                        new Failed(GroupError.UNKNOWN_SERVER_ERROR, "the coordinator failed; see the broker's log"));
            }
            reload("a decision failed");
            throw e;
        }
    }

    /** A tick that comes too early does no harm, so the timer need not follow each heartbeat. */
    private void scheduleTick(long atMs, Now now) {
        if (atMs < tickAtMs) {
            timer.cancel();
            tickAtMs = atMs;
            timer = context.loop.schedule(Duration.ofMillis(atMs - now.monotonicMs()), () -> {
                tickAtMs = Long.MAX_VALUE;
                decide(new Tick());
            });
        }
    }

    /** Drops the shard or its load, and fails all that wait for it. */
    void close() {
        attempt++;
        timer.cancel();
        tickAtMs = Long.MAX_VALUE;
        charge(0);
        Loaded dropped = loaded;
        loaded = null;
        if (dropped != null) {
            dropped.writer().close(NOT_COORDINATOR);
            if (context.rules.keeps(SafetyRule.UNLOAD_RESPONDS_TO_ALL)) {
                dropped.shard().unload().forEach(reply -> context.respond(reply.token(), NOT_COORDINATOR));
            }
        }
    }

    private void charge(long bytes) {
        context.heapBytes += bytes - heapBytes;
        heapBytes = bytes;
    }

    boolean isIdle() {
        return loaded != null && loaded.writer().isIdle();
    }

    Optional<GroupShard> shard() {
        return loaded == null || !log.isLeader() ? Optional.empty() : Optional.of(loaded.shard());
    }

    /** Meaningful while this broker leads. */
    GroupMetrics.ShardState state() {
        if (loaded != null) {
            return GroupMetrics.ShardState.ACTIVE;
        }
        return refusal.equals(LOADING) ? GroupMetrics.ShardState.LOADING : GroupMetrics.ShardState.UNAVAILABLE;
    }
}
