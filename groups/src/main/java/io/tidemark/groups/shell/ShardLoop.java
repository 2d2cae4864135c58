package io.tidemark.groups.shell;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Abandoned;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.EndTransaction;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.ListGroups;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupEvent.TopicsChanged;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.GroupShard;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Deleted;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Listed;
import io.tidemark.groups.Response.Listing;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.Topics;
import io.tidemark.groups.assign.Assignor;
import io.tidemark.groups.assign.RangeAssignor;
import io.tidemark.groups.assign.UniformAssignor;
import io.tidemark.model.Finding;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.internal.GroupCopy;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The coordinator of one broker: runs a shard for each partition of the offsets topic that the broker leads. */
public final class ShardLoop implements GroupCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(ShardLoop.class);
    private static final ShardKind.Names NAMES = new ShardKind.Names(
            "group",
            OFFSETS_TOPIC,
            "offsets topic",
            "tidemark-groups",
            "tidemark-group-loader",
            "tidemark.group",
            "group.memory.max.bytes",
            "tidemark group delete removes such a group with its offsets");
    private static final List<Assignor> ASSIGNORS = List.of(new UniformAssignor(), new RangeAssignor());

    private final GroupSettings settings;
    private final SafetyRules rules;
    private final GroupMetrics metrics;
    private final ExpiryLog expiries = new ExpiryLog();
    private final Supplier<SavePacer> pacers;
    private final Clock clock;
    /** The monotonic minute in which the log last said that a queue needs a newer storage format. */
    private final AtomicLong warnedMinute = new AtomicLong(Long.MIN_VALUE);

    private final BiConsumer<String, Consumer<Response>> finder;
    private final ShardSet<GroupDecider, GroupEvent, Response> shards;
    /** Each loop writes its own; its loads read it too. */
    private final AtomicReferenceArray<Topics> topicsByLoop;

    private volatile Runnable onUnattendedLoaded = () -> {};

    /**
     * What a coordinator runs on.
     *
     * @param loopCount how many loops its shards are spread over
     */
    public record Host(
            Clock clock,
            EventLoops loops,
            int loopCount,
            Randomness randomness,
            TaskFailureHandler failures,
            MeterRegistry registry,
            SafetyRules rules,
            Budgets budgets) {}

    /**
     * @param commitTimeout how long a response waits for a write
     * @param finder implements {@link #find}
     */
    public ShardLoop(
            Host host, GroupSettings settings, Duration commitTimeout, BiConsumer<String, Consumer<Response>> finder) {
        this.settings = settings;
        this.rules = host.rules();
        this.metrics = new GroupMetrics(host.registry());
        this.finder = finder;
        this.clock = host.clock();
        AtomicLong heldSaveBytes = new AtomicLong(settings.maxHeapBytes() / 4);
        this.pacers = () -> new SavePacer(heldSaveBytes, commitTimeout);
        this.topicsByLoop = new AtomicReferenceArray<>(
                Collections.nCopies(host.loopCount(), new Topics(Collections.emptySortedMap()))
                        .toArray(new Topics[0]));
        this.shards = new ShardSet<>(
                host,
                commitTimeout,
                new ShardKind<GroupDecider, Response>(
                        NAMES,
                        settings.maxHeapBytes(),
                        (error, message) -> new Failed(GroupError.valueOf(error.name()), message),
                        this::replay,
                        metrics::census));
    }

    private GroupReplay replay(int partition, GroupLog log) {
        int loop = shards.loopOf(partition);
        return new GroupReplay(rules, (values, unreadable, now) -> {
            GroupSettings fitted = settings.withBatchesOfAtMost(log.maxBatchBytes());
            GroupShard shard = GroupShard.load(fitted, ASSIGNORS, values, topicsByLoop.get(loop), now, rules);
            shard.refuse(unreadable);
            if (!shard.unattended().isEmpty()) {
                onUnattendedLoaded.run();
            }
            if (shard.orphans() > 0) {
                LOG.warn(
                        "{}-{}: deleting {} members whose group or topics were deleted; this replica has missed tombstones",
                        OFFSETS_TOPIC,
                        partition,
                        shard.orphans());
            }
            return new GroupDecider(
                    shard, fitted.maxBatchBytes(), () -> topicsByLoop.get(loop), metrics, expiries, pacers.get());
        });
    }

    /** The partition of its topic that stores a group or a transactional id; the same as in Kafka. */
    public static int partitionOf(String group, int partitionCount) {
        int hash = group.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitionCount;
    }

    /**
     * Updates the coordinator's view of the cluster. Calls must not overlap.
     *
     * @param partitions the partition count of the offsets topic; 0 if there is no usable one
     * @param led the partitions that this broker leads
     */
    public void update(Topics topics, int partitions, SortedMap<Integer, GroupLog> led) {
        update(topics);
        shards.lead(partitions, led);
    }

    /** Replaces only the topics. Every request that is submitted after this call sees them. */
    public void update(Topics topics) {
        shards.decideAll(loop -> {
            if (topics.equals(topicsByLoop.get(loop))) {
                return Optional.empty();
            }
            topicsByLoop.set(loop, topics);
            return Optional.of(new TopicsChanged(topics));
        });
    }

    @Override
    public long newToken() {
        return shards.newToken();
    }

    @Override
    public void find(String group, Consumer<Response> callback) {
        finder.accept(group, callback);
    }

    @Override
    public Cancellable submit(GroupRequest request, Consumer<Response> callback) {
        long token = request.token();
        String group = request.group();
        shards.submit(group, token, request, request instanceof ShareRequest ? callback.andThen(this::warn) : callback);
        if (!(request instanceof Join || request instanceof Sync)) {
            return () -> {};
        }
        return () -> shards.abandon(group, token, new Abandoned(token));
    }

    /** Kafka's share consumer replaces the message of this error with one of its own. */
    private void warn(Response response) {
        if (response instanceof Failed failed && failed.error() == GroupError.UNSUPPORTED_VERSION) {
            long minute = Duration.ofNanos(clock.monotonicNs()).toMinutes();
            if (warnedMinute.getAndSet(minute) != minute) {
                LOG.warn("refused a client: {}", failed.message());
            }
        }
    }

    @Override
    public void delete(String group, Consumer<Response> callback) {
        long token = newToken();
        shards.submit(
                group,
                token,
                new DeleteGroups(token, new TreeSet<>(List.of(group))),
                response -> callback.accept(
                        response instanceof Deleted deleted
                                ? Objects.requireNonNull(deleted.results().get(group))
                                : response));
    }

    @Override
    public void endTransaction(int partition, TxnMarker marker, Consumer<Response> callback) {
        long token = newToken();
        shards.submit(partition, token, new EndTransaction(token, marker), callback);
    }

    @Override
    public void list(Consumer<Response> callback) {
        shards.gather(ListGroups::new, Listed.class, ShardLoop::merge, callback);
    }

    private static Response merge(Stream<Listed> parts) {
        return new Listed(parts.flatMap(part -> part.groups().stream())
                .sorted(Comparator.comparing(Listing::group))
                .toList());
    }

    @Override
    public void pattern(String group, String memberId, Consumer<ResolvedPattern> callback) {
        shards.read(
                group,
                decider -> decider.shard().pattern(group, memberId),
                found -> callback.accept(found.orElse(ResolvedPattern.NONE)));
    }

    @Override
    public void patterns(String group, Consumer<List<ResolvedPattern>> callback) {
        shards.read(
                group, decider -> decider.shard().patterns(group), found -> callback.accept(found.orElse(List.of())));
    }

    @Override
    public void survey(Consumer<SortedMap<String, Summary>> callback) {
        shards.readAll(decider -> decider.shard().summaries(), parts -> {
            SortedMap<String, Summary> all = new TreeMap<>();
            parts.forEach(part -> all.putAll(part));
            callback.accept(all);
        });
    }

    /** The offsets of the loaded shards that wait for their transactions. */
    public void unstableOffsets(Consumer<List<Unstable>> callback) {
        shards.readAll(
                decider -> decider.shard().unstableOffsets(),
                parts -> callback.accept(parts.stream().flatMap(List::stream).toList()));
    }

    /** {@link GroupShard#unattended} of the loaded shards. */
    public void unattended(Consumer<List<ShareResponse.Unattended>> callback) {
        shards.readAll(
                decider -> decider.shard().unattended(),
                parts -> callback.accept(parts.stream().flatMap(List::stream).toList()));
    }

    /** Runs the listener, on any thread, when a shard is being loaded that has something for {@link #unattended}. */
    public void onUnattendedLoaded(Runnable listener) {
        onUnattendedLoaded = listener;
    }

    /** Stores a link's offsets. */
    public void copy(GroupCopy copy, Consumer<GroupCopy.Result> callback) {
        long token = newToken();
        shards.submit(
                copy.group(),
                token,
                new GroupEvent.CopyOffsets(token, copy),
                response -> callback.accept(
                        response instanceof Response.Copied copied
                                ? copied.result()
                                : new GroupCopy.Failed(((Failed) response).message())));
    }

    /** The groups of the loaded shards whose joins are held back. */
    public void waiting(Consumer<List<GroupCopy.Waiting>> callback) {
        shards.readAll(
                decider -> decider.shard().waiting(),
                parts -> callback.accept(parts.stream().flatMap(List::stream).toList()));
    }

    /** {@link GroupShard#copied} of the loaded shards. */
    public void copied(
            String link, Optional<String> only, Consumer<SortedMap<String, SortedSet<TopicPartition>>> callback) {
        shards.readAll(decider -> decider.shard().copied(link, only), parts -> {
            SortedMap<String, SortedSet<TopicPartition>> all = new TreeMap<>();
            parts.forEach(part -> all.putAll(part));
            callback.accept(all);
        });
    }

    /** Runs a {@link GroupEvent.ForgetOffsets} in each partition of the offsets topic that this broker leads. */
    public void forget(String link, SortedSet<String> topics, Consumer<Response> callback) {
        shards.gather(
                token -> new GroupEvent.ForgetOffsets(token, link, topics),
                Response.Forgotten.class,
                parts -> new Response.Forgotten(new TreeSet<>(
                        parts.flatMap(part -> part.reading().stream()).toList())),
                callback);
    }

    /** For the simulator, which has one thread: what a loaded shard stores, unless it waits for a write. */
    public Optional<SortedMap<GroupRecord.RecordKey, GroupRecord.Value>> committedState(int partition) {
        return shards.idle(partition).map(decider -> decider.shard().snapshot());
    }

    /** What this broker leads and cannot serve. */
    public List<Finding> findings() {
        return shards.findings();
    }

    /** Stops the loops, and fails open and later requests with NOT_COORDINATOR. */
    public void close() {
        shards.close();
    }
}
