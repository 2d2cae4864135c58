package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupJournal;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import io.tidemark.chaos.model.QueueJournal;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.cli.support.Pause;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The process of one member of the queue. It takes the argument and the commands of {@link MemberMain}. */
public final class QueueMemberMain {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration WORK = Duration.ofMillis(200);

    private final String name;
    private final GroupJournal life;
    private final QueueJournal journal;
    private final QueueClient client;
    private List<Job> held = List.of();
    private boolean hasJoined;

    private QueueMemberMain(MemberMain.Settings settings) {
        RunFolder folder = new RunFolder(Path.of(settings.folder()));
        RunInfo run = folder.run();
        Clock clock = new SystemClock();
        name = settings.name();
        life = new GroupJournal(folder.groupJournal(name), settings.group(), clock, settings.startNanos());
        journal = new QueueJournal(folder.queueJournal(name), name, settings.kind(), clock, settings.startNanos());
        Login login = Login.of(Account.MEMBER, folder, run);
        client = settings.kind() == MemberKind.NATIVE
                ? new NativeQueueClient(settings.bootstrap(), login, run.workload())
                : new KafkaQueueClient(
                        login.kafka(KafkaSettings.queueMember(settings.bootstrap(), name.hashCode() % 2 == 0)),
                        run.workload());
    }

    /** Exits with status 0 after a clean close. */
    public static void main(String[] arguments) throws IOException {
        Login.avoidDns();
        new QueueMemberMain(RunFolder.JSON.fromJson(arguments[0], MemberMain.Settings.class)).run();
    }

    /** Closes and stalls strike while records are held, and so do most kills and freezes. */
    private void run() throws IOException {
        int command = 0;
        while (command != MemberMain.CLOSE) {
            guarded(this::acknowledge);
            held = List.of();
            guarded(this::poll);
            Pause.rest(WORK);
            command = System.in.available() > 0 ? System.in.read() : 0;
            if (command == MemberMain.STALL) {
                life.add(name, EventType.STALLED, "");
                Pause.rest(MemberMain.STALL_TIME);
            }
        }
        guarded(client::close);
        life.add(name, EventType.CLOSED, "");
    }

    private void poll() {
        held = client.poll(POLL);
        note(QueueEventType.DELIVERED, held);
        // Neither library tells its assignment, so the first records stand for it.
        if (!hasJoined && !held.isEmpty()) {
            hasJoined = true;
            life.add(name, EventType.ASSIGNED, "");
        }
    }

    private void acknowledge() {
        if (held.isEmpty()) {
            return;
        }
        held.stream().collect(Collectors.groupingBy(QueuePlan::acknowledgement)).forEach(this::note);
        Set<Integer> confirmed = client.acknowledge(QueuePlan::acknowledgement);
        note(
                QueueEventType.CONFIRMED,
                held.stream()
                        .filter(job -> confirmed.contains(job.key()))
                        .filter(job -> QueuePlan.acknowledgement(job) != QueueEventType.RELEASE)
                        .toList());
    }

    private void note(QueueEventType type, List<Job> records) {
        if (!records.isEmpty()) {
            journal.add(type, records);
        }
    }

    private void guarded(Runnable call) {
        life.recordFailureOf(name, call);
    }
}
