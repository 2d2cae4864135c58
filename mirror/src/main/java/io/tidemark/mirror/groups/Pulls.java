package io.tidemark.mirror.groups;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.groups.SourceGroups.Activity;
import io.tidemark.mirror.groups.SourceGroups.Standing;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.GroupCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Copies the offsets of the groups that this broker coordinates, in rounds. Each broker of the source lists its groups, so no coordinator has
 * to be found. The brokers are asked in parallel, each for a few groups at a time. Confined to the loop.
 */
final class Pulls {
    static final int GROUPS_AT_A_TIME = 32;

    private static final String ALL_GROUPS = "(all)";
    private static final int MAX_NAMED_TOPICS = 5;

    private final GroupLink link;
    private long dueNs;
    private boolean isRunning;
    private OptionalLong unreachableSinceNs = OptionalLong.empty();
    private SortedMap<String, String> stillUsed = new TreeMap<>();

    Pulls(GroupLink link) {
        this.link = link;
        this.dueNs = link.nowNs();
    }

    void tick() {
        if (!isRunning
                && link.nowNs() - dueNs >= 0
                && !link.isPaused()
                && !link.link.scope().groups().isEmpty()) {
            isRunning = true;
            dueNs = link.nowNs() + link.settings().groups().interval().toNanos();
            new Round().start();
        }
    }

    /** Whether no broker of the source has responded for so long that it may have been switched off. */
    boolean isSourceGone() {
        return unreachableSinceNs.isPresent()
                && link.nowNs() - unreachableSinceNs.getAsLong()
                        >= link.settings().groups().goneAfter().toNanos();
    }

    private final class Round {
        private final long startNs = link.nowNs();
        private final SortedSet<String> listed = new TreeSet<>();
        private final SortedMap<String, String> problems = new TreeMap<>();
        private final SortedMap<String, String> moved = new TreeMap<>();

        /** The copied offsets that the source has not shown in this round. */
        private final SortedMap<String, SortedSet<TopicPartition>> unseen = new TreeMap<>();

        private int openBrokers;

        void start() {
            link.settle(
                    link.copied(Optional.empty())
                            .thenAccept(copied -> unseen.putAll(copied))
                            .thenCompose(done -> link.source.metadata(List.of())),
                    metadata -> {
                        unreachableSinceNs = OptionalLong.empty();
                        openBrokers = metadata.brokers().size();
                        metadata.brokers().keySet().forEach(this::list);
                    },
                    failure -> {
                        boolean isAbsent = failure.kind() == SourceException.Kind.UNREACHABLE
                                || failure.kind() == SourceException.Kind.MISCONFIGURED;
                        unreachableSinceNs =
                                isAbsent ? OptionalLong.of(unreachableSinceNs.orElse(startNs)) : OptionalLong.empty();
                        openBrokers = 1;
                        fail(failure);
                    });
        }

        private void list(int broker) {
            link.settle(
                    link.groups.list(broker),
                    all -> {
                        all.keySet()
                                .removeIf(group -> !link.scope().hasGroup(group)
                                        || !link.local().coordinates(group));
                        listed.addAll(all.keySet());
                        // Queues come last: Kafka asks other brokers for their offsets, which fails more often.
                        pull(
                                broker,
                                ofType(all, false),
                                false,
                                () -> pull(broker, ofType(all, true), true, this::endBroker));
                    },
                    this::fail);
        }

        private void pull(int broker, SortedMap<String, Activity> left, boolean areQueues, Runnable next) {
            if (left.isEmpty()) {
                next.run();
                return;
            }
            SortedMap<String, Activity> some = new TreeMap<>();
            while (!left.isEmpty() && some.size() < GROUPS_AT_A_TIME) {
                some.put(left.firstKey(), left.remove(left.firstKey()));
            }
            long askedNs = link.nowNs();
            link.settle(
                    link.groups
                            .offsets(broker, List.copyOf(some.keySet()), areQueues, false)
                            .thenCompose(offsets -> link.plan(offsets, new TreeMap<>()))
                            .thenCompose(this::store)
                            .thenCompose(plans -> watch(broker, plans, some, askedNs)),
                    done -> pull(broker, left, areQueues, next),
                    this::fail);
        }

        /** Gives the plans of the groups that have moved. */
        private CompletableFuture<SortedMap<String, CopyPlan>> store(SortedMap<String, CopyPlan> plans) {
            SortedMap<String, CopyPlan> ofMoved = new TreeMap<>();
            List<CompletableFuture<Void>> writes = new ArrayList<>();
            plans.forEach((group, plan) -> {
                plan.source().gap().ifPresent(gap -> problems.put(group, gap));
                unseen.getOrDefault(group, new TreeSet<>())
                        .removeAll(plan.source().offsets().keySet());
                if (!plan.offsets().isEmpty()) {
                    writes.add(link.store(group, Optional.of(plan), GroupCopy.Intent.FOLLOW)
                            .thenAccept(result -> {
                                if (result instanceof GroupCopy.HasMoved) {
                                    ofMoved.put(group, plan);
                                }
                                problemOf(plan, result).ifPresent(problem -> problems.put(group, problem));
                            }));
                }
            });
            return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> ofMoved);
        }

        /** The list is older than a move in this round, so a group that it shows as active is described. */
        private CompletableFuture<Void> watch(
                int broker, SortedMap<String, CopyPlan> plans, SortedMap<String, Activity> listedAs, long askedNs) {
            CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
            for (String group : plans.keySet()) {
                CopyPlan plan = Objects.requireNonNull(plans.get(group));
                Activity before = listedAs.getOrDefault(group, Activity.UNKNOWN);
                all = all.thenCompose(done -> before == Activity.EMPTY
                                ? CompletableFuture.completedFuture(before)
                                : link.groups.standing(broker, group).thenApply(Standing::activity))
                        .thenAccept(now -> link.watch
                                .check(
                                        group,
                                        plan,
                                        (now == Activity.UNKNOWN ? before : now) == Activity.ACTIVE,
                                        askedNs)
                                .ifPresent(problem -> moved.put(group, problem)));
            }
            return all;
        }

        private void fail(SourceException failure) {
            problems.put(ALL_GROUPS, "offsets are not copied: " + failure.getMessage());
            endBroker();
        }

        private void endBroker() {
            if (--openBrokers > 0) {
                return;
            }
            if (problems.containsKey(ALL_GROUPS)) {
                link.source.distrustMetadata();
                unseen.clear();
                stillUsed.forEach((group, problem) -> {
                    if (!listed.contains(group)) {
                        moved.put(group, problem);
                    }
                });
            } else {
                link.watch.retain(listed, startNs);
            }
            stillUsed = moved;
            link.report(LinkProblems.Kind.MOVED_GROUP, moved);
            SortedMap<String, TopicState> topics = link.local().topics();
            unseen.values()
                    .removeIf(partitions ->
                            partitions.stream().noneMatch(each -> CopyPlan.followsDeletions(topics, each)));
            deleteUnseen();
        }

        /** Asks each group's coordinator again, so that nothing is deleted on the word of one response. The next round repeats what fails. */
        private void deleteUnseen() {
            if (unseen.isEmpty() || link.isPaused()) {
                link.report(LinkProblems.Kind.GROUP, problems);
                isRunning = false;
                return;
            }
            String group = unseen.firstKey();
            unseen.remove(group);
            link.settle(
                    link.look(group, true)
                            .thenCompose(sighting -> link.store(group, sighting.plan(), GroupCopy.Intent.FOLLOW)),
                    result -> deleteUnseen(),
                    failure -> {
                        problems.put(
                                group,
                                "cannot learn whether the source has deleted its offsets: " + failure.getMessage());
                        if (failure.kind() != SourceException.Kind.DENIED) {
                            unseen.clear();
                        }
                        deleteUnseen();
                    });
        }
    }

    private static SortedMap<String, Activity> ofType(SortedMap<String, Standing> all, boolean isQueue) {
        SortedMap<String, Activity> chosen = new TreeMap<>();
        all.forEach((group, standing) -> {
            if (standing.isQueue() == isQueue) {
                chosen.put(group, standing.activity());
            }
        });
        return chosen;
    }

    /** What an operator should know of a copy. */
    static Optional<String> problemOf(CopyPlan plan, GroupCopy.Result result) {
        if (result instanceof GroupCopy.Failed failed) {
            return Optional.of("its offsets are not stored: " + failed.reason());
        } else if (result instanceof GroupCopy.HasMembers) {
            return Optional.of("a group of this name has members here, so its offsets are not copied");
        }
        List<String> parts = new ArrayList<>();
        if (result instanceof GroupCopy.Stored stored) {
            plan.unknownStart().ifPresent(parts::add);
            if (stored.own() > 0) {
                parts.add(stored.own() + " of its offsets are not copied, because it has committed others here");
            }
            if (stored.withoutMetadata() > 0) {
                parts.add("the metadata of " + stored.withoutMetadata()
                        + " offsets exceeds offset.metadata.max.bytes, and is not copied");
            }
            if (!plan.otherTopics().isEmpty()) {
                parts.add("it also reads topics that the link does not mirror: "
                        + plan.otherTopics().stream().limit(MAX_NAMED_TOPICS).collect(Collectors.joining(", "))
                        + (plan.otherTopics().size() > MAX_NAMED_TOPICS ? ", ..." : ""));
            }
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
    }
}
