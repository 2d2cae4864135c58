package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.GroupJournal;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import io.tidemark.chaos.model.QueueJournal;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.Recording;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.PartitionLag;
import io.tidemark.client.admin.QueueLag;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The queue of a run. One thread disturbs its members. */
public final class QueueWorkload implements AutoCloseable {
    private static final Duration LAG_PERIOD = Duration.ofMillis(250);

    private final Recording recording;
    private final List<Endpoint> bootstrap;
    private final GroupJournal journal;
    private final GroupMembers members;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private CompletableFuture<Void> disturbing = CompletableFuture.completedFuture(null);
    private volatile boolean calm;

    /** Starts nothing yet. */
    public QueueWorkload(Recording recording, MemberLauncher launcher) {
        this.recording = recording;
        this.bootstrap = launcher.bootstrap().apply(ClientKind.NATIVE);
        this.journal = recording.groupJournal(QueuePlan.NAME);
        this.members = launcher.members(
                QueueMemberMain.class, journal, new Random(recording.info().seed()));
    }

    /** Stores the queue's settings. The dead-letter topic must exist. */
    public static void configure(Admin admin) {
        SettingsChange change = new SettingsChange(new TreeMap<>(QueuePlan.SETTINGS), new TreeSet<>());
        admin.alterGroupSettings(QueuePlan.NAME, change, Wire.Effect.APPLIED).join();
    }

    /** If the run has a queue: starts the members, and disturbs them until {@link #calmDown}. */
    public void start() {
        if (recording.info().workload().queues()) {
            QueuePlan.GROUP.members().forEach(members::start);
            disturbing = CompletableFuture.runAsync(this::disturb, thread);
        }
    }

    /** Begins no further disturbance. */
    public void calmDown() {
        calm = true;
    }

    /** After the load has ended: waits until the queue has finished every record, closes its members, and reads the dead letters. */
    public void drain() {
        calmDown();
        disturbing.join();
        Duration limit = Duration.ofMillis(recording.info().promises().recoveryMs());
        boolean isFinished = awaitFinished(limit);
        members.closeAll();
        if (isFinished) {
            QueueJournal own = new QueueJournal(
                    recording.folder().queueJournal(QueuePlan.NAME),
                    "",
                    MemberKind.NATIVE,
                    journal.clock(),
                    journal.startNanos());
            DeadLetterRead.all(recording, bootstrap, limit)
                    .ifPresent(letters -> own.add(QueueEventType.DEAD_LETTERS, letters));
        }
        recording.history().note(Recording.GROUPS_CLOSED, List.of());
    }

    @Override
    public void close() {
        calmDown();
        thread.shutdownNow();
    }

    private void disturb() {
        while (!calm) {
            members.disturbOne();
        }
    }

    private boolean awaitFinished(Duration limit) {
        try (Admin admin = Tidemark.admin(
                new Admin.Settings(bootstrap, ConsumerClient.REQUEST_TIMEOUT),
                recording.login(Account.MEMBER).tls())) {
            if (Pause.until(() -> unfinished(admin).isEmpty(), limit)) {
                return true;
            }
            recording.expectationFailed("not within " + limit.toSeconds()
                    + " s after the load: the queue finishes every record; left: " + unfinished(admin));
            return false;
        }
    }

    /** What is known of each partition that the queue has not finished. */
    private Map<TopicPartition, String> unfinished(Admin admin) {
        Pause.rest(LAG_PERIOD);
        Map<TopicPartition, String> left = new TreeMap<>();
        recording.info().workload().partitions().forEach(partition -> left.put(partition, "no state"));
        try {
            for (QueueLag each : admin.groups().queueLag(QueuePlan.NAME).join()) {
                PartitionLag lag = each.lag();
                if (lag.error() == ErrorCode.NONE && lag.committedOffset() >= lag.highWatermark()) {
                    left.remove(lag.partition());
                } else {
                    left.put(lag.partition(), each.toString());
                }
            }
        } catch (CompletionException unavailable) {
            left.replaceAll((partition, known) -> unavailable.toString());
        }
        return left;
    }
}
