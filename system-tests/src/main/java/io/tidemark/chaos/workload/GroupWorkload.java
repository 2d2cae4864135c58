package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupJournal;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.Recording;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The consumer groups of a run, if it has any. For each, one thread disturbs the members and one fetches the committed offsets. */
public final class GroupWorkload implements AutoCloseable {
    private static final Duration FETCH_PERIOD = Duration.ofMillis(250);

    private final Recording recording;
    private final MemberLauncher launcher;
    private final List<Endpoint> bootstrap;
    private final List<TopicPartition> partitions;
    private final Admin admin;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Group> groups = new ArrayList<>();
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();
    private volatile boolean calm;

    private record Group(GroupJournal journal, GroupMembers members) {}

    /** Starts nothing yet. */
    public GroupWorkload(Recording recording, MemberLauncher launcher) {
        this.recording = recording;
        this.launcher = launcher;
        this.bootstrap = launcher.bootstrap().apply(ClientKind.NATIVE);
        this.partitions = recording.info().workload().partitions();
        this.admin = Tidemark.admin(
                new Admin.Settings(bootstrap, ConsumerClient.REQUEST_TIMEOUT),
                recording.login(Account.MONITOR).tls());
    }

    /** Starts the members, and disturbs them until {@link #calmDown}. */
    public void start() {
        Random seeds = new Random(recording.info().seed());
        for (GroupPlan plan : recording.info().workload().groupPlans()) {
            GroupJournal journal = recording.groupJournal(plan.name());
            GroupMembers members = launcher.members(MemberMain.class, journal, new Random(seeds.nextLong()));
            groups.add(new Group(journal, members));
            plan.members().forEach(members::start);
            repeat(members::disturbOne);
            repeat(() -> fetch(journal, EventType.FETCHED));
        }
    }

    /** Begins no further disturbance. */
    public void calmDown() {
        calm = true;
    }

    /** After the load has ended: waits until each group has committed everything, closes its members, and fetches once more. */
    public void drain() {
        calmDown();
        loops.forEach(CompletableFuture::join);
        Duration limit = Duration.ofMillis(recording.info().promises().recoveryMs());
        for (Group group : groups) {
            try (ConsumerClient reader = new NativeConsumerClient(bootstrap, recording.login(Account.CONSUMER), "")) {
                if (!awaitEnd(group, reader, limit)) {
                    recording.expectationFailed("not after the load, with no progress for " + limit.toSeconds() + " s: "
                            + group.journal().group() + " commits the end of every partition");
                }
            }
            group.members().closeAll();
            Pause.until(() -> !fetch(group.journal(), EventType.FETCHED_FINAL).isEmpty(), limit);
        }
        recording.history().note(Recording.GROUPS_CLOSED, List.of());
    }

    @Override
    public void close() {
        calmDown();
        threads.shutdownNow();
        admin.close();
    }

    private void repeat(Runnable step) {
        loops.add(CompletableFuture.runAsync(
                () -> {
                    while (!calm) {
                        step.run();
                    }
                },
                threads));
    }

    /** A long run on a busy machine leaves a group far behind, so the limit begins again if its commits have advanced. */
    private boolean awaitEnd(Group group, ConsumerClient reader, Duration limit) {
        AtomicLong furthest = new AtomicLong();
        BooleanSupplier hasEnded = () -> {
            Map<Integer, Long> offsets = fetch(group.journal(), EventType.FETCHED);
            furthest.accumulateAndGet(
                    offsets.values().stream().mapToLong(Long::longValue).sum(), Math::max);
            return isAtEnd(offsets, reader);
        };
        long before;
        do {
            before = furthest.get();
            if (Pause.until(hasEnded, limit)) {
                return true;
            }
        } while (furthest.get() > before);
        return false;
    }

    private boolean isAtEnd(Map<Integer, Long> offsets, ConsumerClient reader) {
        return !offsets.isEmpty()
                && offsets.entrySet().stream()
                        .allMatch(entry -> entry.getValue()
                                >= reader.highWatermark(partitions.get(entry.getKey()))
                                        .orElse(Long.MAX_VALUE));
    }

    /** The offset of every partition; empty if the coordinator did not respond, as is usual among faults. */
    private Map<Integer, Long> fetch(GroupJournal journal, EventType result) {
        Pause.rest(FETCH_PERIOD);
        journal.add("", EventType.FETCH, "");
        Map<Integer, Long> offsets = new TreeMap<>();
        try {
            var found = admin.groups().offsets(journal.group()).join();
            for (int key = 0; key < partitions.size(); key++) {
                var committed = found.get(partitions.get(key));
                offsets.put(key, committed == null ? GroupEvent.NONE : committed.offset());
            }
        } catch (CompletionException unavailable) {
            return Map.of();
        }
        journal.add("", result, offsets);
        return Collections.unmodifiableMap(offsets);
    }
}
