package io.tidemark.groups.shell;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupEvent.Abandoned;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.ListGroups;
import io.tidemark.groups.GroupEvent.Request;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupEvent.TopicsChanged;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.GroupShard;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Deleted;
import io.tidemark.groups.Response.Done;
import io.tidemark.groups.Response.Listed;
import io.tidemark.groups.Response.Listing;
import io.tidemark.groups.Topics;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The coordinator of one broker: runs a shard for each partition of the offsets topic that the broker leads, all on one loop. */
public final class ShardLoop implements GroupCoordinator {
    static final Duration CENSUS_INTERVAL = Duration.ofSeconds(2);

    private final ShellContext context;
    private final BiConsumer<String, Consumer<Response>> finder;
    private final AtomicLong tokens = new AtomicLong();
    // These are confined to the loop.
    private final SortedMap<Integer, ShardTerm> terms = new TreeMap<>();
    private int partitionCount;
    private boolean isCounting;

    /** What the coordinator runs on. */
    public record Host(
            Clock clock,
            EventLoops loops,
            Randomness randomness,
            TaskFailureHandler failures,
            MeterRegistry registry,
            SafetyRules rules) {}

    /**
     * @param commitTimeout how long a response waits for a write
     * @param finder implements {@link #find}
     */
    public ShardLoop(
            Host host, GroupSettings settings, Duration commitTimeout, BiConsumer<String, Consumer<Response>> finder) {
        this.context = new ShellContext(host, settings, commitTimeout);
        this.finder = finder;
    }

    /** The partition of the offsets topic that stores a group; the same as in Kafka. */
    public static int partitionOf(String group, int partitionCount) {
        int hash = group.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitionCount;
    }

    /**
     * Replaces what the coordinator knows of the cluster. Calls must not overlap.
     *
     * @param partitions of the offsets topic; 0 if there is no usable one
     * @param led those of them that this broker leads
     */
    public void update(Topics topics, int partitions, SortedMap<Integer, GroupLog> led) {
        context.loop.execute(() -> {
            for (int partition : List.copyOf(terms.keySet())) {
                if (!Objects.requireNonNull(terms.get(partition)).log.equals(led.get(partition))) {
                    terms.remove(partition).close();
                }
            }
            partitionCount = partitions;
            boolean topicsChanged = !topics.equals(context.topics);
            context.topics = topics;
            led.forEach(this::lead);
            if (topicsChanged) {
                terms.values().forEach(term -> term.decide(new TopicsChanged(topics)));
            }
        });
    }

    private void lead(int partition, GroupLog log) {
        if (!terms.containsKey(partition)) {
            ShardTerm term = new ShardTerm(context, partition, log);
            terms.put(partition, term);
            term.load();
        }
        if (!isCounting) {
            isCounting = true;
            context.loop.scheduleEvery(
                    CENSUS_INTERVAL, () -> context.metrics.census(terms.values(), context.heapBytes));
        }
    }

    @Override
    public long newToken() {
        return tokens.incrementAndGet();
    }

    @Override
    public void find(String group, Consumer<Response> callback) {
        finder.accept(group, callback);
    }

    @Override
    public Cancellable submit(GroupRequest request, Consumer<Response> callback) {
        long token = request.token();
        String group = request.group();
        route(group, request, callback);
        if (!(request instanceof Join || request instanceof Sync)) {
            return () -> {};
        }
        return () -> {
            if (context.isOpen(token)) {
                context.loop.execute(() -> termOf(group).ifPresent(term -> term.decide(new Abandoned(token))));
            }
        };
    }

    @Override
    public void delete(String group, Consumer<Response> callback) {
        route(
                group,
                new DeleteGroups(newToken(), new TreeSet<>(List.of(group))),
                response -> callback.accept(
                        response instanceof Deleted deleted
                                ? Objects.requireNonNull(deleted.results().get(group))
                                : response));
    }

    private void route(String group, Request request, Consumer<Response> callback) {
        enqueue(
                request.token(),
                callback,
                () -> termOf(group)
                        .ifPresentOrElse(
                                term -> term.submit(request),
                                () -> context.respond(request.token(), ShardTerm.NOT_COORDINATOR)));
    }

    @Override
    public void list(Consumer<Response> callback) {
        long token = newToken();
        enqueue(token, callback, () -> {
            List<CompletableFuture<Response>> parts = terms.values().stream()
                    .filter(term -> term.log.isLeader())
                    .map(this::list)
                    .toList();
            var unused = CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> context.respond(
                            token,
                            merge(parts.stream().map(CompletableFuture::join).toList())));
        });
    }

    private CompletableFuture<Response> list(ShardTerm term) {
        CompletableFuture<Response> part = new CompletableFuture<>();
        long token = newToken();
        enqueue(token, part::complete, () -> term.submit(new ListGroups(token)));
        return part;
    }

    /** A list without the groups of one shard would pass for complete, so any failure fails it. */
    private static Response merge(List<Response> parts) {
        List<Listing> groups = new ArrayList<>();
        for (Response part : parts) {
            if (!(part instanceof Listed listed)) {
                return part;
            }
            groups.addAll(listed.groups());
        }
        groups.sort(Comparator.comparing(Listing::group));
        return new Listed(groups);
    }

    @Override
    public void pattern(String group, String memberId, Consumer<ResolvedPattern> callback) {
        query(
                ResolvedPattern.NONE,
                callback,
                () -> termOf(group)
                        .flatMap(ShardTerm::shard)
                        .map(shard -> shard.pattern(group, memberId))
                        .orElse(ResolvedPattern.NONE));
    }

    @Override
    public void survey(Consumer<SortedMap<String, Summary>> callback) {
        query(Collections.emptySortedMap(), callback, () -> {
            SortedMap<String, Summary> all = new TreeMap<>();
            terms.values().forEach(term -> term.shard().ifPresent(shard -> all.putAll(shard.summaries())));
            return all;
        });
    }

    /** Gives the fallback if the coordinator is closed or overloaded. */
    private <T> void query(T fallback, Consumer<T> callback, Supplier<T> read) {
        AtomicReference<T> result = new AtomicReference<>(fallback);
        long token = newToken();
        enqueue(token, unused -> callback.accept(Objects.requireNonNull(result.get())), () -> {
            result.set(read.get());
            context.respond(token, new Done());
        });
    }

    private void enqueue(long token, Consumer<Response> callback, Runnable task) {
        if (context.admit(token, callback)) {
            context.loop.execute(task);
        }
    }

    private Optional<ShardTerm> termOf(String group) {
        return partitionCount == 0
                ? Optional.empty()
                : Optional.ofNullable(terms.get(partitionOf(group, partitionCount)));
    }

    /** For the simulator, which has one thread: what a loaded shard stores, unless it waits for a write. Confined to the loop. */
    public Optional<SortedMap<GroupRecord.RecordKey, GroupRecord.Value>> committedState(int partition) {
        return Optional.ofNullable(terms.get(partition))
                .filter(ShardTerm::isIdle)
                .flatMap(ShardTerm::shard)
                .map(GroupShard::snapshot);
    }

    /** Stops the loops, and fails open and later requests with NOT_COORDINATOR. */
    public void close() {
        context.close();
    }
}
