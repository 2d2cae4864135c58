package io.tidemark.mirror.groups;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.LinkScope;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.groups.SourceGroups.Activity;
import io.tidemark.mirror.groups.SourceGroups.Standing;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.GroupCopy;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MoveOutcome;
import io.tidemark.runtime.EventLoop;
import io.tidemark.text.internal.Escapes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps that the pulls and the moves of one link share. Confined to the loop, on which its futures complete. */
final class GroupLink {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLink.class);

    final MirrorLink link;
    final EventLoop loop;
    final SourceCluster source;
    final SourceGroups groups;
    final GroupWatch watch;
    private final GroupEnvironment environment;
    private final Optional<LinkScope> scope;
    private boolean isClosed;

    GroupLink(GroupEnvironment environment, EventLoop loop, MirrorLink link) {
        this.environment = environment;
        this.loop = loop;
        this.link = link;
        this.scope = LinkScope.ifValid(link.scope());
        this.source = new SourceCluster(
                environment.sources(),
                link.name(),
                link.sourceClusterId(),
                loop,
                settings().times().timeout());
        this.groups = new SourceGroups(source);
        this.watch = new GroupWatch(settings().groups().reportFor());
    }

    /** Whether it still works as the link is now. */
    boolean serves(MirrorLink now) {
        return now.sourceClusterId().equals(link.sourceClusterId())
                && now.scope().equals(link.scope());
    }

    /** @param isThorough to get the offsets also while the group has members or open transactions */
    CompletableFuture<Sighting> look(String group, boolean isThorough) {
        return groups.coordinator(group)
                .thenCompose(broker -> groups.standing(broker, group)
                        .thenCompose(standing -> standing.activity() == Activity.ACTIVE && !isThorough
                                ? CompletableFuture.completedFuture(new Sighting(true, Optional.empty()))
                                : groups.offsets(broker, List.of(group), standing.isQueue(), !isThorough)
                                        .thenCompose(offsets ->
                                                copied(Optional.of(group)).thenCompose(stored -> plan(offsets, stored)))
                                        .thenCompose(plans -> sighting(
                                                broker,
                                                group,
                                                standing.activity(),
                                                Objects.requireNonNull(plans.get(group))))));
    }

    private CompletableFuture<Sighting> sighting(int broker, String group, Activity activity, CopyPlan plan) {
        // It has offsets, so it exists, under a protocol that only the list shows, such as that of KIP-1071.
        CompletableFuture<Activity> known =
                activity == Activity.UNKNOWN && !plan.source().offsets().isEmpty()
                        ? groups.list(broker)
                                .thenApply(all -> all.getOrDefault(group, Standing.UNKNOWN)
                                        .activity())
                        : CompletableFuture.completedFuture(activity);
        return known.thenApply(found -> new Sighting(found == Activity.ACTIVE, Optional.of(plan)));
    }

    CompletableFuture<SortedMap<String, SortedSet<TopicPartition>>> copied(Optional<String> only) {
        return ask(done -> local().copied(link.name(), only, done));
    }

    /**
     * Costs in proportion to the offsets.
     *
     * @param stored as {@link #copied}; empty to plan no deletions
     */
    CompletableFuture<SortedMap<String, CopyPlan>> plan(
            SortedMap<String, SourceOffsets> byGroup, SortedMap<String, SortedSet<TopicPartition>> stored) {
        SortedMap<String, TopicState> topics = local().topics();
        SortedMap<TopicPartition, TopicId> copied = new TreeMap<>();
        SortedSet<String> names = new TreeSet<>();
        Stream.concat(byGroup.values().stream().map(each -> each.offsets().keySet()), stored.values().stream())
                .flatMap(Set::stream)
                .forEach(partition -> {
                    PartitionState state = CopyPlan.stateOf(topics, partition);
                    if (state != null && CopyPlan.isCopied(link.name(), state)) {
                        copied.put(partition, state.topicId());
                        names.add(partition.topic());
                    }
                });
        return source.metadata(names)
                .thenCompose(metadata -> this.<SortedMap<TopicPartition, Long>>ask(
                                done -> local().copiedEnds(copied, done))
                        .thenApply(ends -> {
                            CopyPlan.Facts facts = new CopyPlan.Facts(
                                    link.name(), scope(), topics, metadata.topics(), ends, environment.rules());
                            SortedMap<String, CopyPlan> plans = new TreeMap<>();
                            byGroup.forEach((group, offsets) -> plans.put(
                                    group, new CopyPlan(facts, offsets, stored.getOrDefault(group, new TreeSet<>()))));
                            return plans;
                        }));
    }

    /**
     * Looks at the group once, and moves it if its time has come. Gives an outcome if it has moved.
     *
     * @param isWanted asked just before the write
     */
    CompletableFuture<Optional<MoveOutcome>> attempt(String group, PendingMove move, BooleanSupplier isWanted) {
        return look(group, false).thenCompose(sighting -> {
            Optional<CopyPlan> plan = move.onSighting(sighting, nowNs());
            if (plan.isEmpty() || !isWanted.getAsBoolean()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return move(group, plan, GroupCopy.Intent.MOVE).thenApply(result -> {
                Optional<String> problem = Pulls.problemOf(plan.get(), result);
                if (result instanceof GroupCopy.Stored || result instanceof GroupCopy.HasMoved) {
                    return Optional.of(moved(plan, problem));
                }
                move.onFailure(problem.orElseThrow(), nowNs());
                return Optional.empty();
            });
        });
    }

    CompletableFuture<GroupCopy.Result> move(String group, Optional<CopyPlan> plan, GroupCopy.Intent intent) {
        return store(group, plan, intent).thenApply(result -> {
            if (result instanceof GroupCopy.Stored) {
                plan.ifPresent(each -> watch.onMoved(group, each, nowNs()));
                LOG.info(
                        "link {}: group {} has moved here{}, with {} offsets from the source",
                        link.name(),
                        Escapes.printable(group),
                        intent == GroupCopy.Intent.FORCE ? " by force" : "",
                        plan.map(each -> each.offsets().size()).orElse(0));
            }
            return result;
        });
    }

    static MoveOutcome moved(Optional<CopyPlan> plan, Optional<String> warning) {
        return new MoveOutcome(
                MoveOutcome.Kind.MOVED, plan.map(each -> each.offsets().size()).orElse(0), warning.orElse(""));
    }

    /** @param plan empty for no offsets */
    CompletableFuture<GroupCopy.Result> store(String group, Optional<CopyPlan> plan, GroupCopy.Intent intent) {
        if (isClosed) {
            return CompletableFuture.completedFuture(new GroupCopy.Failed("the link has changed"));
        }
        GroupCopy copy = new GroupCopy(
                link.name(),
                group,
                plan.map(CopyPlan::offsets).orElseGet(TreeMap::new),
                plan.map(CopyPlan::deleted).orElseGet(TreeSet::new),
                intent,
                plan.filter(each -> each.source().isQueue()).isPresent());
        return ask(done -> local().store(copy, done));
    }

    private <T> CompletableFuture<T> ask(Consumer<Consumer<T>> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        call.accept(value -> loop.execute(() -> result.complete(value)));
        return result;
    }

    <T> void settle(CompletableFuture<T> future, Consumer<T> onValue, Consumer<SourceException> onFailure) {
        SourceException.settle(future, loop, onValue, onFailure);
    }

    void report(LinkProblems.Kind kind, SortedMap<String, String> messages) {
        if (!isClosed) {
            environment
                    .problems()
                    .replace(link.name(), kind, messages)
                    .forEach(each -> LOG.info("link {}: group {}: {}", each.link(), each.subject(), each.message()));
        }
    }

    boolean isPaused() {
        MirrorLink now = local().links().get(link.name());
        return isClosed || scope.isEmpty() || now == null || now.isPaused();
    }

    /** Whether it has promoted topics, and no mirror. */
    boolean isPromoted() {
        List<PartitionState> copied = local().topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream().limit(1))
                .filter(state -> CopyPlan.isCopied(link.name(), state))
                .toList();
        return !copied.isEmpty()
                && copied.stream().noneMatch(state -> state.mirror().isMirror());
    }

    /** Of a link that is not paused. */
    LinkScope scope() {
        return scope.orElseThrow();
    }

    LocalGroups local() {
        return environment.local();
    }

    MirrorSettings settings() {
        return environment.settings();
    }

    long nowNs() {
        return environment.clock().monotonicNs();
    }

    void close() {
        isClosed = true;
        source.close();
        environment
                .problems()
                .clear(
                        link.name(),
                        LinkProblems.Kind.GROUP,
                        LinkProblems.Kind.MOVED_GROUP,
                        LinkProblems.Kind.WAITING_GROUP);
    }
}
