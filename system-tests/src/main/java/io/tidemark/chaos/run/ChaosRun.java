package io.tidemark.chaos.run;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.cluster.Distribution;
import io.tidemark.chaos.cluster.FakeTime;
import io.tidemark.chaos.cluster.Testbed;
import io.tidemark.chaos.libraries.Installations;
import io.tidemark.chaos.libraries.OtherClients;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.observe.HealthWatch;
import io.tidemark.chaos.observe.Observer;
import io.tidemark.chaos.schedule.Scenario;
import io.tidemark.chaos.schedule.Schedule;
import io.tidemark.chaos.security.Outsiders;
import io.tidemark.chaos.store.StoreFiles;
import io.tidemark.chaos.workload.DefaultClients;
import io.tidemark.chaos.workload.GroupWorkload;
import io.tidemark.chaos.workload.MemberLauncher;
import io.tidemark.chaos.workload.QueueWorkload;
import io.tidemark.chaos.workload.TrimWorkload;
import io.tidemark.chaos.workload.TxnWorkload;
import io.tidemark.chaos.workload.Workload;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.runtime.SystemClock;
import io.tidemark.runtime.SystemRandomness;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run, from an empty folder to all that the checks read. However it ends, it leaves no process behind. */
public final class ChaosRun {
    private static final Duration SET_UP_TIMEOUT = Duration.ofSeconds(60);

    private final Schedule schedule;
    private final Cluster cluster;
    private final @Nullable MirrorSide mirror;
    private final Recording recording;
    private final Consumer<String> progress;

    private ChaosRun(
            Schedule schedule,
            Cluster cluster,
            @Nullable MirrorSide mirror,
            Recording recording,
            Consumer<String> progress) {
        this.schedule = schedule;
        this.cluster = cluster;
        this.mirror = mirror;
        this.recording = recording;
        this.progress = progress;
    }

    /**
     * Carries a schedule out on the distribution in {@code home}. Both paths are absolute.
     *
     * @param progress gets a line for each step
     * @throws IllegalArgumentException if {@code home} is no distribution, the folder is not empty, root is needed or a library is missing
     * @throws IllegalStateException if the cluster does not start
     * @throws UncheckedIOException if the machine refuses something
     */
    public static void execute(
            Schedule schedule, Path home, Installations installed, RunFolder folder, Consumer<String> progress) {
        String[] present = folder.root().toFile().list();
        if (Files.exists(folder.root()) && (present == null || present.length > 0)) {
            throw new IllegalArgumentException(folder.root() + " is not an empty directory: each run needs its own");
        }
        requireDistributions(schedule, home);
        schedule.cluster().requireRights(System.getProperty("user.name"));
        Workload.requireLibrary(schedule.info());
        if (schedule.otherClients()) {
            installed.requireAll();
        }
        if (schedule.needsFakeTime()) {
            FakeTime.library();
        }
        if (schedule.cluster().hasStore()) {
            StoreFiles.jar();
        }
        try (Recording recording = Recording.begin(folder, schedule.info(), new SystemClock());
                Testbed testbed = Testbed.open(folder, schedule.cluster(), schedule.seed());
                Cluster cluster = new Cluster(home, schedule.cluster(), testbed, recording);
                Outsiders outsiders = new Outsiders(cluster, recording);
                TierOperator tier = new TierOperator(home, cluster, recording);
                MirrorSide mirror =
                        schedule.mirrorRounds() == null ? null : MirrorSide.open(home, schedule, folder.mirror())) {
            RunFolder.write(folder.schedule(), schedule);
            ChaosRun run = new ChaosRun(schedule, cluster, mirror, recording, progress);
            run.setUp(tier, outsiders);
            run.torture(
                    new MemberLauncher(folder, new Distribution(home), testbed.journal(), cluster::bootstrap),
                    installed);
            if (schedule.cluster().hasStore()) {
                run.say("waiting for uploads and sweeps, and verifying the tier");
                tier.finish();
            }
            if (mirror != null) {
                mirror.finish(run::sayOfMirror);
            }
            run.say("stopping the brokers");
            cluster.brokers().forEach(broker -> cluster.server(broker).stop());
            Expectations.unmet(schedule.scenario(), folder).forEach(recording::expectationFailed);
        }
    }

    private static void requireDistributions(Schedule schedule, Path home) {
        new Distribution(home).require();
        String beside = schedule.cluster().beside();
        if (beside != null) {
            Distribution second = new Distribution(Path.of(beside));
            second.require();
            if (schedule.queues()) {
                second.requireQueues();
            }
        }
    }

    private void setUp(TierOperator tier, Outsiders outsiders) {
        say("starting the cluster for " + schedule.scenario() + ", seed " + schedule.seed());
        if (schedule.scenario() == Scenario.PLANTED_EARLY_ACK) {
            cluster.brokers()
                    .forEach(
                            broker -> cluster.testbed().disks().switches(broker).acknowledgeEarly());
        }
        if (schedule.needsFakeTime()) {
            cluster.preloadFakeTime();
        }
        cluster.start();
        outsiders.start();
        if (schedule.cluster().hasStore()) {
            tier.start();
        }
        try (Admin admin = Tidemark.admin(
                new Admin.Settings(cluster.bootstrap(ClientKind.NATIVE), SET_UP_TIMEOUT),
                cluster.operator().tls())) {
            if (schedule.cluster().spares() > 0) {
                AutopilotWatch.turnOn(admin);
            }
            Workload.createTopics(admin, recording.info());
            if (schedule.queues()) {
                QueueWorkload.configure(admin);
            }
            if (schedule.scenario().isMix()) {
                DefaultClients.createTopic(admin, schedule.cluster().brokers());
            }
            if (schedule.otherClients()) {
                OtherClients.createTopics(admin);
            }
        }
        if (mirror != null) {
            sayOfMirror("starting the cluster, and creating the link");
            mirror.start(cluster.bootstrap(ClientKind.KAFKA), recording.login(Account.LINK));
        }
    }

    private void torture(MemberLauncher launcher, Installations installed) {
        say("starting the workload");
        try (Observer observer = observe(cluster, recording);
                HealthWatch health = watchHealth();
                DefaultClients defaults = new DefaultClients(recording, cluster.bootstrap(ClientKind.NATIVE));
                Workload workload =
                        Workload.start(recording, cluster.bootstrap(schedule.client()), new SystemRandomness());
                GroupWorkload groups = new GroupWorkload(recording, launcher);
                QueueWorkload queue = new QueueWorkload(recording, launcher);
                TxnWorkload transactions = new TxnWorkload(recording);
                OtherClients others = new OtherClients(recording);
                QuotaOperator quotas = new QuotaOperator(cluster, recording);
                TrimWorkload trims = new TrimWorkload(recording, cluster.bootstrap(ClientKind.NATIVE))) {
            startBeside(installed, others, defaults);
            groups.start();
            queue.start();
            if (schedule.transactions()) {
                transactions.start(cluster.bootstrap(ClientKind.KAFKA));
            }
            if (schedule.quotas()) {
                quotas.start();
            }
            trims.start();
            play(workload, observer);
            groups.calmDown();
            queue.calmDown();
            recording.healed();
            defaults.faultsEnded();
            say("all faults are healed; waiting for the replicas");
            if (schedule.otherClients()) {
                awaitUsualLeaders();
                others.faultsEnded();
            }
            awaitRecovered(observer, health);
            defaults.drain();
            health.ask();
            if (schedule.quotas()) {
                quotas.finish();
            }
            say("reading every partition from its beginning");
            trims.drain();
            workload.drain(() -> drain(observer, groups, queue, transactions, others));
            observer.sampleMetrics();
            observer.awaitLevel();
        }
    }

    private HealthWatch watchHealth() {
        return HealthWatch.start(
                recording,
                cluster.plan().hosts(Host.Role.BROKER).stream()
                        .map(cluster::client)
                        .toList());
    }

    private void awaitRecovered(Observer observer, HealthWatch health) {
        observer.awaitRecovered();
        if (schedule.cluster().spares() > 0) {
            say("waiting for the autopilot");
            new AutopilotWatch(cluster, recording).awaitRest(health, this::say);
        }
    }

    private void startBeside(Installations installed, OtherClients others, DefaultClients defaults) {
        if (schedule.otherClients()) {
            say("starting the other clients");
            others.start(installed, cluster.testbed().journal(), cluster.bootstrap(ClientKind.KAFKA));
        }
        // A script that damages any partition of a broker expects it to be one of the workload's.
        if (schedule.scenario().isMix()) {
            defaults.start();
        }
    }

    private void play(Workload workload, Observer observer) {
        Runnable own = () ->
                new SchedulePlayer(cluster, workload, observer, recording, this::say).play(schedule, schedule.rounds());
        if (mirror == null) {
            own.run();
        } else {
            mirror.playBeside(own, workload, this::sayOfMirror);
        }
    }

    private void drain(
            Observer observer,
            GroupWorkload groups,
            QueueWorkload queue,
            TxnWorkload transactions,
            OtherClients others) {
        if (schedule.groups()) {
            observer.awaitLevel();
            groups.drain();
        }
        if (schedule.queues()) {
            observer.awaitLevel();
            queue.drain();
        }
        if (schedule.transactions()) {
            transactions.drain();
        }
        if (schedule.otherClients()) {
            others.drain();
        }
    }

    /**
     * For a client the faults last until the leaders have stopped moving. A coordinator that moves begins all sessions anew, as
     * Kafka's does, and a member whose LeaveGroup was lost then holds up its group for another 45 s.
     */
    private void awaitUsualLeaders() {
        Duration limit = Duration.ofMillis(recording.info().promises().recoveryMs());
        if (!cluster.await(() -> cluster.isInSync() && cluster.restorePreferredLeaders(), limit)) {
            recording.expectationFailed("not within " + limit.toSeconds()
                    + " s after the final heal: all partitions are in sync and have their preferred leaders");
        }
    }

    static Observer observe(Cluster cluster, Recording recording) {
        return Observer.start(recording, cluster.plan().hosts(Host.Role.BROKER).size(), id -> observed(cluster, id));
    }

    private static Optional<Observer.Target> observed(Cluster cluster, int brokerId) {
        Host broker = new Host(Host.Role.BROKER, brokerId);
        return cluster.server(broker)
                .pid()
                .map(pid -> new Observer.Target(pid, cluster.client(broker), cluster.http(broker)));
    }

    private void sayOfMirror(String line) {
        say("mirror: " + line);
    }

    private void say(String line) {
        progress.accept(String.format(Locale.ROOT, "%7.1f s  %s", recording.nowNanos() / 1e9, line));
    }
}
