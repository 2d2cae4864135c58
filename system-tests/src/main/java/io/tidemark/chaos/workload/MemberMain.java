package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupJournal;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.Racks;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.cli.support.Pause;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The process of one member of a group. It commits what it was delivered, and takes one-byte commands from standard input. */
public final class MemberMain {
    static final int CLOSE = 'c';
    static final int STALL = 's';
    static final Duration STALL_TIME = GroupPlan.REBALANCE_TIMEOUT.plusSeconds(3);

    private static final Duration POLL = Duration.ofMillis(200);

    private final String name;
    private final GroupJournal journal;
    private final List<TopicPartition> partitions;
    private final Map<TopicPartition, Long> uncommitted = new TreeMap<>();
    private final MemberClient client;

    /** The process's only argument, as JSON. */
    record Settings(
            String folder, long startNanos, String group, String name, MemberKind kind, List<Endpoint> bootstrap) {}

    private MemberMain(Settings settings) {
        RunFolder folder = new RunFolder(Path.of(settings.folder()));
        WorkloadPlan plan = folder.run().workload();
        name = settings.name();
        journal =
                new GroupJournal(folder.groupJournal(name), settings.group(), new SystemClock(), settings.startNanos());
        partitions = plan.partitions();
        String rack = Racks.of(folder.run()).of(name.hashCode());
        Login login = Login.of(Account.MEMBER, folder, folder.run());
        client = settings.kind() == MemberKind.NATIVE
                ? new NativeMemberClient(
                        settings.bootstrap(), login, rack, settings.group(), plan.topics(), this::changed)
                : new KafkaMemberClient(
                        KafkaSettings.inRack(
                                login.kafka(
                                        KafkaSettings.member(settings.bootstrap(), settings.group(), settings.kind())),
                                rack),
                        plan.topics(),
                        this::changed);
    }

    /** Exits with status 0 after a clean close. */
    public static void main(String[] arguments) throws IOException {
        Login.avoidDns();
        new MemberMain(RunFolder.JSON.fromJson(arguments[0], Settings.class)).run();
    }

    private void run() throws IOException {
        int command = 0;
        while (command != CLOSE) {
            guarded(this::poll);
            command = System.in.available() > 0 ? System.in.read() : 0;
            if (command == STALL) {
                journal.add(name, EventType.STALLED, "");
                Pause.rest(STALL_TIME);
            }
            // Most kills and freezes strike here, between a delivery and its commit.
            Pause.rest(POLL);
            guarded(this::commit);
        }
        guarded(client::close);
        journal.add(name, EventType.CLOSED, "");
    }

    private void poll() {
        List<ConsumerClient.Fetched> records = client.poll(POLL);
        if (!records.isEmpty()) {
            journal.delivered(
                    name,
                    records.stream()
                            .map(read -> new GroupEvent.Delivery(
                                    partitions.indexOf(read.partition()), read.offset(), read.value()))
                            .toList());
            records.forEach(read -> uncommitted.put(read.partition(), read.offset() + 1));
        }
    }

    private void commit() {
        if (uncommitted.isEmpty()) {
            return;
        }
        Map<Integer, Long> offsets = new TreeMap<>();
        uncommitted.forEach((partition, offset) -> offsets.put(partitions.indexOf(partition), offset));
        journal.add(name, EventType.COMMIT, offsets);
        MemberClient.Outcome outcome = client.commit(new TreeMap<>(uncommitted));
        journal.add(name, outcome.type(), outcome.detail());
        if (outcome.type() == EventType.COMMIT_OK) {
            uncommitted.clear();
        }
    }

    private void changed(EventType type, Collection<TopicPartition> changed) {
        if (type == EventType.REVOKED) {
            commit();
        }
        changed.forEach(uncommitted::remove);
        journal.add(
                name, type, changed.stream().collect(Collectors.toMap(partitions::indexOf, any -> GroupEvent.NONE)));
    }

    private void guarded(Runnable call) {
        journal.recordFailureOf(name, call);
    }
}
