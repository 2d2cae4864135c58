package io.tidemark.sim.queue;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.settings.DeadLetterTopics;
import io.tidemark.server.share.DeadLetterFeature;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.groups.OffsetsLog;
import io.tidemark.sim.plan.MemberPlan;
import io.tidemark.sim.plan.QueuePlan;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.TxnClientPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The queue of a run: sets the brokers up for it, runs its workers as planned, and checks W8 at the end. */
public final class QueueWorkload {
    /** It covers a response's wait for its save, an inherited lock, and a leader's next verification of its claim. */
    private static final Duration SETTLED_WITHIN = Duration.ofSeconds(40);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final QueuePlan.Worker LAST_WORKER =
            new QueuePlan.Worker(498, TxnClientPlan.Style.KAFKA, 10, List.of());

    private final SimCluster cluster;
    private final SimPlan plan;
    private final SimQueue queue;
    private final DeadLetters letters;
    private final QueueChecks checks;
    private final QueueOperator operator;
    private final List<Worker> workers = new ArrayList<>();
    private final List<Cancellable> steps = new ArrayList<>();
    private final SortedMap<Integer, SimProcess> connected = new TreeMap<>();

    /** To be made before the brokers start, for a plan that has a queue. */
    public QueueWorkload(SimCluster cluster, ClientSite site, SimPlan plan) {
        this.cluster = cluster;
        this.plan = plan;
        this.queue = new SimQueue(cluster, site, plan);
        this.letters = new DeadLetters(cluster);
        this.checks = new QueueChecks(queue, letters);
        this.operator = new QueueOperator(queue, checks);
        cluster.hosts().values().forEach(this::configure);
        cluster.world().afterEach(() -> cluster.hosts().values().forEach(this::connect));
    }

    private void configure(SimHost host) {
        host.configure("group.share.session.timeout.ms", SimSettings.GROUP_SESSION_MS);
        host.configure("group.share.heartbeat.interval.ms", SimSettings.GROUP_HEARTBEAT_MS);
        host.configure("group.share.record.lock.duration.ms", queue.settings.lockMs());
        host.configure("group.share.delivery.count.limit", queue.settings.deliveryLimit());
        host.configure("group.share.partition.max.record.locks", queue.settings.maxUnfinished());
        host.configure("group.share.retry.backoff.ms", queue.settings.backoffMs());
        host.configure("group.share.retry.backoff.max.ms", queue.settings.maxBackoffMs());
    }

    /** Gives a new process the group's settings and a producer, before any message reaches it. */
    private void connect(SimHost host) {
        SimProcess process = host.process();
        if (process == null || process.equals(connected.put(host.id(), process))) {
            return;
        }
        SortedMap<String, String> settings = new TreeMap<>();
        settings.put("share.auto.offset.reset", queue.settings.startsAtLatest() ? "latest" : "earliest");
        settings.put("share.isolation.level", queue.settings.readsCommitted() ? "read_committed" : "read_uncommitted");
        if (queue.settings.hasDeadLetters()) {
            settings.put("errors.deadletterqueue.topic.name", SimQueue.DEAD_LETTERS.topic());
            settings.put("errors.deadletterqueue.copy.record.enable", "true");
        }
        process.broker().groupOverrides().adopt(Collections.singletonMap(SimQueue.NAME, settings));
        process.broker()
                .feature(DeadLetterFeature.class)
                .writeWith(letters.writerOf(Objects.requireNonNull(host.threads())));
    }

    /** Before any backup of ZooKeeper, like the run's own topic. */
    public void createTopics() {
        int replicas = Math.min(3, cluster.replicationFactor());
        cluster.createTopic(new TopicSpec(SimQueue.JOBS.topic(), 1, replicas, new TreeMap<>()));
        if (queue.settings.hasDeadLetters()) {
            cluster.createTopic(new TopicSpec(
                    SimQueue.DEAD_LETTERS.topic(),
                    1,
                    replicas,
                    new TreeMap<>(Collections.singletonMap(DeadLetterTopics.OPT_IN, "true"))));
        }
    }

    /** Lets a search for the coordinator create the offsets topic, before any fault strikes. */
    public void prepare() {
        queue.count(QueueCoverage.RUNS);
        SimHost host = cluster.machine(1);
        Cancellable search = Objects.requireNonNull(host.threads())
                .scheduleEvery(
                        POLL_INTERVAL, () -> host.running().broker().groups().find(SimQueue.NAME, response -> {}));
        cluster.await(
                "the offsets topic has a leader",
                () -> cluster.leader(SimQueue.SHARD).isPresent(),
                SETTLED_WITHIN);
        search.cancel();
        if (plan.members().stream()
                .noneMatch(member -> SimCluster.offsetsOf(member.group()).equals(SimQueue.SHARD))) {
            OffsetsLog.watch(cluster, SimQueue.SHARD);
        }
        cluster.world().afterEach(checks::afterEvent);
    }

    /** Sets the timers of all steps, from this moment on. */
    public void start() {
        QueuePlan planned = plan.queue().orElseThrow();
        operator.start(planned);
        for (QueuePlan.Worker each : planned.workers()) {
            Worker worker = add(each);
            each.steps()
                    .forEach(step -> steps.add(cluster.world()
                            .scheduler()
                            .schedule(Duration.ofMillis(step.atMs()), () -> worker.take(step.action()))));
        }
    }

    private Worker add(QueuePlan.Worker planned) {
        Worker worker = planned.style() == TxnClientPlan.Style.KAFKA
                ? new KafkaWorker(queue, checks, planned)
                : new NativeWorker(queue, checks, planned);
        workers.add(worker);
        return worker;
    }

    /** The faults have ended: nothing more is written, and the workers that are left drain the queue. */
    public void stop() {
        queue.isHealed = true;
        steps.forEach(Cancellable::cancel);
        workers.forEach(worker -> worker.take(MemberPlan.Action.RESUME));
        if (workers.stream().noneMatch(Worker::isWorking)) {
            add(LAST_WORKER).take(MemberPlan.Action.START);
        }
    }

    /** To be called when the cluster is healed and no transaction is open; lets time pass. */
    public void finish() {
        awaitNone(
                "records stay unfinished",
                () -> queue.partitions().stream()
                        .map(checks::of)
                        .filter(each -> !each.isSettled())
                        .toList());
        queue.partitions().forEach(partition -> checks.of(partition).checkAllDelivered());
        List<Worker> leaving = workers.stream().filter(Worker::isWorking).toList();
        leaving.forEach(worker -> worker.take(MemberPlan.Action.LEAVE));
        awaitNone(
                "workers cannot leave",
                () -> leaving.stream()
                        .filter(each -> each.life.threads().isAlive())
                        .map(Worker::memberId)
                        .toList());
        workers.forEach(Worker::die);
        awaitNone("requests have no response", checks::unanswered);
        cluster.leader(SimQueue.JOBS)
                .ifPresent(id -> new WakeProbe(queue, checks, cluster.machine(id)).run(operator.calls));
        cluster.await("the queue's topics are at rest", cluster.checks()::isAtRest, SETTLED_WITHIN);
    }

    private void awaitNone(String problem, Supplier<List<?>> found) {
        long deadlineMs = queue.nowMs() + SETTLED_WITHIN.toMillis();
        while (!found.get().isEmpty()) {
            if (queue.nowMs() >= deadlineMs) {
                throw QueueRule.W8.violation(problem + ": " + found.get());
            }
            cluster.run(POLL_INTERVAL);
        }
    }

    /** What has happened so far. */
    public SortedMap<QueueCoverage, Long> counts() {
        return new TreeMap<>(queue.counts);
    }
}
