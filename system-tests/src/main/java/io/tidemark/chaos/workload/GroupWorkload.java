package io.tidemark.chaos.workload;

import io.tidemark.chaos.cluster.Distribution;
import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupJournal;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** The consumer groups of a run, if it has any. For each, one thread disturbs the members and one fetches the committed offsets. */
public final class GroupWorkload implements AutoCloseable {
    private static final Duration FETCH_PERIOD = Duration.ofMillis(250);

    private final Recording recording;
    private final Distribution distribution;
    private final UndoJournal undo;
    private final Function<ClientKind, List<Endpoint>> bootstrap;
    private final List<TopicPartition> partitions;
    private final Admin admin;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Group> groups = new ArrayList<>();
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();
    private volatile boolean calm;

    private record Group(GroupJournal journal, GroupMembers members) {}

    /** Starts nothing yet. The undo journal kills the members that a broken run leaves behind. */
    public GroupWorkload(
            Recording recording,
            Distribution distribution,
            UndoJournal undo,
            Function<ClientKind, List<Endpoint>> bootstrap) {
        this.distribution = distribution;
        this.recording = recording;
        this.undo = undo;
        this.bootstrap = bootstrap;
        this.partitions = recording.info().workload().partitions();
        this.admin = Tidemark.admin(
                new Admin.Settings(bootstrap.apply(ClientKind.NATIVE), ConsumerClient.REQUEST_TIMEOUT),
                recording.login(Account.MONITOR).tls());
    }

    /** Starts the members, and disturbs them until {@link #calmDown}. */
    public void start() {
        Random seeds = new Random(recording.info().seed());
        for (GroupPlan plan : recording.info().workload().groupPlans()) {
            GroupJournal journal = recording.groupJournal(plan.name());
            GroupMembers members = new GroupMembers(
                    recording.folder(),
                    journal,
                    (name, kind) -> launch(journal, name, kind),
                    new Random(seeds.nextLong()));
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
            try (ConsumerClient reader = new NativeConsumerClient(
                    bootstrap.apply(ClientKind.NATIVE), recording.login(Account.CONSUMER), "")) {
                if (!Pause.until(() -> isAtEnd(fetch(group.journal(), EventType.FETCHED), reader), limit)) {
                    recording.expectationFailed("not within " + limit.toSeconds() + " s after the load: "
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
        return offsets;
    }

    /** KIP-848 is a preview in the Kafka client that the harness is compiled with, so such a member gets the newest client. */
    private static String classPath(MemberKind kind) {
        String own = System.getProperty("java.class.path");
        String newest = System.getProperty(NewestKafkaClient.PROPERTY);
        return kind == MemberKind.KAFKA_CONSUMER && newest != null ? newest + File.pathSeparator + own : own;
    }

    private Process launch(GroupJournal journal, String name, MemberKind kind) {
        RunFolder folder = recording.folder();
        MemberMain.Settings settings = new MemberMain.Settings(
                folder.root().toString(),
                journal.startNanos(),
                journal.group(),
                name,
                kind,
                bootstrap.apply(kind == MemberKind.NATIVE ? ClientKind.NATIVE : ClientKind.KAFKA));
        List<String> command = new ArrayList<>(List.of(
                Shell.OWN_SESSION,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // A killed JVM would leave its performance data in /tmp, and the libraries that it unpacked.
                "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + folder.logs(),
                "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                "-Dorg.slf4j.simpleLogger.showDateTime=true"));
        command.addAll(distribution.classPathOptions(classPath(kind)));
        command.addAll(List.of(MemberMain.class.getName(), RunFolder.JSON.toJson(settings)));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.logs().resolve(name + ".out").toFile())
                    .start();
            undo.adopt(process);
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
    }
}
