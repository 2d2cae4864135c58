package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.chaos.model.Promises;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.Racks;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.chaos.model.WorkloadPlan.Consumers;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.ClientThread;
import io.tidemark.client.net.Wire;
import io.tidemark.history.Action;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The clients of a run: the plan's producers, two consumers that follow all partitions, and one that rereads old records at
 * random, so that sealed segments are served too; with tiered storage also a {@link Replayer}.
 * One loop drives them all. Thread-safe.
 */
public final class Workload implements AutoCloseable {
    /** A long run sends more slowly instead of more than this: it bounds the disks and the checker's memory. */
    private static final long MAX_RECORDS = 1_000_000;

    private static final int REPLICATION_FACTOR = 3;
    private static final int SEGMENT_BYTES = 256 << 10;
    private static final int RECORDS_PER_POLL = 80;
    private static final int RECORDS_PER_REREAD = 2_000;
    private static final int RECORDS_PER_REPLAY_STEP = 20;
    private static final Duration AWAIT_PERIOD = Duration.ofMillis(20);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

    /** For opening and closing clients. It ends a run without a verdict, so a busy machine alone must not reach it. */
    private static final Duration LOOP_LIMIT = Duration.ofMinutes(3);

    private final ClientThread loop = new ClientThread("chaos-workload");
    private final Recording recording;
    private final List<Endpoint> bootstrap;
    private final ClientKind client;
    private final Randomness random;
    private final Ledger ledger;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final List<RecordingProducer> producers = new ArrayList<>();
    private final List<RecordingConsumer> consumers = new ArrayList<>();
    private final List<RecordingConsumer> following = new ArrayList<>();
    private final List<Cancellable> timers = new ArrayList<>();

    private Workload(Recording recording, List<Endpoint> bootstrap, Randomness random) {
        this.recording = recording;
        this.bootstrap = List.copyOf(bootstrap);
        this.client = recording.info().workload().client();
        this.random = random;
        this.ledger = new Ledger(
                recording.history(),
                recording.info().workload().partitions(),
                MirrorPlan.isMirror(recording.info()) ? MirrorPlan.OWN_VALUES_ABOVE : Payloads.ALTERED);
    }

    /**
     * Creates the plan's topics and waits for that.
     *
     * @throws java.util.concurrent.CompletionException if the cluster refuses or does not answer
     */
    public static void createTopics(Admin admin, RunInfo run) {
        WorkloadPlan plan = run.workload();
        int replicas = Math.min(REPLICATION_FACTOR, plan.brokers());
        List<String> topics = new ArrayList<>(plan.topics());
        topics.addAll(plan.transactions() ? TxnPlan.TOPICS : List.of());
        topics.addAll(plan.queues() ? List.of(QueuePlan.DEAD_LETTERS) : List.of());
        topics.addAll(TierPlan.isOn(run.settings()) ? List.of(TierPlan.TRIMMED.topic()) : List.of());
        for (String topic : topics) {
            SortedMap<String, String> configs = new TreeMap<>();
            configs.put("min.insync.replicas", Integer.toString(replicas / 2 + 1));
            configs.put("segment.bytes", Integer.toString(SEGMENT_BYTES));
            // A clock that jumps must not age records out: the checker would take that for a loss.
            configs.put("retention.ms", "-1");
            if (topic.equals(WorkloadPlan.KEYED) || topic.equals(TxnPlan.KEYED)) {
                configs.put("cleanup.policy", "compact");
                configs.put("segment.ms", "10000");
                configs.put("min.cleanable.dirty.ratio", "0.1");
            }
            if (topic.equals(QueuePlan.DEAD_LETTERS)) {
                configs.put("errors.deadletterqueue.group.enable", "true");
            }
            configs.putAll(TierPlan.isTiered(run, topic) ? TierPlan.TOPIC_CONFIGS : Map.of());
            configs.putAll(plan.topicConfigs());
            int partitions = topic.equals(TierPlan.TRIMMED.topic()) ? 1 : plan.brokers();
            admin.createTopic(new Wire.TopicCreation(topic, partitions, replicas, configs))
                    .join();
        }
    }

    /** Throws {@link IllegalArgumentException} if a client's library is not on the class path. */
    public static void requireLibrary(RunInfo run) {
        WorkloadPlan plan = run.workload();
        if ((plan.usesKafka() || run.isSecure())
                && Workload.class.getResource("/org/apache/kafka/clients/KafkaClient.class") == null) {
            throw new IllegalArgumentException(
                    "--client kafka, --groups, --queues, --transactions, --secure and --other-clients need system-tests/target/chaos-lib/kafka-clients.jar on the class path");
        }
        if (plan.transactions() || plan.queues()) {
            NewestKafkaClient.jar();
        }
    }

    /** Starts the clients of the recording's plan. Its topics must exist and be empty. */
    public static Workload start(Recording recording, List<Endpoint> bootstrap, Randomness random) {
        Workload workload = new Workload(recording, bootstrap, random);
        workload.onLoop(workload::open);
        return workload;
    }

    /** Starts only one consumer that follows all partitions: for mirrors, which take no write. */
    public static Workload startReading(Recording recording, List<Endpoint> bootstrap, Randomness random) {
        Workload workload = new Workload(recording, bootstrap, random);
        workload.onLoop(() -> workload.follow(Consumers.CORRECT));
        return workload;
    }

    /** Adds the plan's producers to a workload that only reads. */
    public void startWriting() {
        onLoop(this::openProducers);
    }

    /** The number of records acknowledged with acks=all so far. */
    public long acknowledged() {
        return ledger.acknowledged();
    }

    /** The number of records that count toward a run's minimum: those of operations that were wholly acknowledged, also with acks=1. */
    public long written() {
        return ledger.written();
    }

    /** Crashes one client at random, starts its successor, and says which it was. Only before {@link #drain}. */
    public String crashClient() {
        return CompletableFuture.supplyAsync(this::crashOne, loop)
                .orTimeout(LOOP_LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /**
     * Ends the load after the final heal: waits until every client has succeeded on every partition once more, stops the
     * clients, and reads everything with a new one. Each wait is bounded; what did not come about shows in the verdict.
     */
    public void drain() {
        drain(() -> {});
    }

    /** As {@link #drain()}, with a step between the end of the load and the final read. */
    public void drain(Runnable beforeFinalRead) {
        finishLoad();
        beforeFinalRead.run();
        try (RecordingConsumer last = new RecordingConsumer(
                () -> ConsumerClient.open(client, bootstrap, recording.login(Account.CONSUMER), ""),
                ledger,
                Consumers.CORRECT)) {
            guarded(new FinalRead(recording, ledger, last)::run).run();
        }
    }

    void finishLoad() {
        long mark = ledger.nextValue();
        expect(
                "every producer writes to every partition",
                () -> producers.stream().allMatch(producer -> producer.hasSucceededAfter(mark)));
        // After a loss a consumer may rightly stand beyond the end of a log.
        if (recording.info().promises().durability() != Promises.Durability.MAY_LOSE) {
            expect(
                    "the consumers catch up",
                    () -> following.stream().allMatch(consumer -> consumer.hasReadAfter(mark)));
        }
        onLoop(() -> timers.forEach(Cancellable::cancel));
        expect("every send has completed", () -> producers.stream().allMatch(RecordingProducer::isIdle));
        close();
    }

    /** Stops all clients; sends that are under way end as unknown. Idempotent. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            onLoop(() -> {
                timers.forEach(Cancellable::cancel);
                producers.forEach(RecordingProducer::close);
                consumers.forEach(RecordingConsumer::close);
            });
            loop.close();
        }
    }

    /** The time between two records of the whole workload. */
    static Duration pace(RunInfo run) {
        Duration planned = Duration.ofSeconds(1).dividedBy(run.workload().recordsPerSecond());
        return Collections.max(
                List.of(planned, Duration.ofMillis(run.durationMs()).dividedBy(MAX_RECORDS)));
    }

    private void openProducers() {
        WorkloadPlan plan = recording.info().workload();
        for (ProducerKind kind : plan.producers()) {
            RecordingProducer producer = new RecordingProducer(
                    kind,
                    () -> ProducerClient.open(client, kind, bootstrap, recording.login(Account.PRODUCER)),
                    ledger,
                    random,
                    task -> loop.execute(guarded(task)));
            producers.add(producer);
            every(producer.meanRecords() * plan.brokers() * plan.producers().size(), producer::send);
        }
    }

    private void follow(Consumers behaviour) {
        RecordingConsumer consumer = newConsumer(behaviour);
        consumer.begin(Action.Start.BEGINNING);
        following.add(consumer);
        every(RECORDS_PER_POLL, () -> consumer.poll(Duration.ZERO));
    }

    private void open() {
        openProducers();
        follow(recording.info().workload().consumers());
        follow(Consumers.CORRECT);
        RecordingConsumer rereader = newConsumer(Consumers.CORRECT);
        every(RECORDS_PER_REREAD, () -> reread(rereader));
        if (client == ClientKind.KAFKA) {
            // Kafka's consumer uses the network only inside poll, so a single poll after a jump would return nothing.
            every(RECORDS_PER_POLL, rereader::pollForFirstRecords);
        }
        if (TierPlan.isOn(recording.info().settings())) {
            every(RECORDS_PER_REPLAY_STEP, new Replayer(recording, ledger, newConsumer(Consumers.CORRECT))::step);
        }
    }

    /** Each asks another broker first, and is in another rack. */
    private RecordingConsumer newConsumer(Consumers behaviour) {
        List<Endpoint> rotated = new ArrayList<>(bootstrap);
        Collections.rotate(rotated, consumers.size());
        String rack = Racks.of(recording.info()).of(consumers.size());
        RecordingConsumer consumer = new RecordingConsumer(
                () -> ConsumerClient.open(client, rotated, recording.login(Account.CONSUMER), rack), ledger, behaviour);
        consumers.add(consumer);
        return consumer;
    }

    private void reread(RecordingConsumer consumer) {
        consumer.poll(Duration.ZERO);
        int key = random.nextInt(ledger.partitions().size());
        long offset = Math.floorMod(random.nextLong(), ledger.end(key) + 1);
        consumer.jump(new TreeMap<>(Map.of(ledger.partitions().get(key), offset)));
    }

    private String crashOne() {
        if (random.nextInt(2) == 0) {
            int number = random.nextInt(consumers.size());
            consumers.get(number).crash();
            return "consumer " + (number + 1);
        }
        RecordingProducer producer = producers.get(random.nextInt(producers.size()));
        producer.crash();
        return producer.toString();
    }

    /** Runs a task once in the time of so many records, at a random phase, so that the clients do not act in step. */
    private void every(int records, Runnable task) {
        Duration period = pace(recording.info()).multipliedBy(records);
        Duration phase = Duration.ofNanos(Math.floorMod(random.nextLong(), period.toNanos()));
        timers.add(loop.schedule(phase, () -> timers.add(loop.scheduleEvery(period, guarded(task)))));
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                recording.history().note(Recording.CLIENT_ERROR, List.of(e.toString()));
            }
        };
    }

    private void onLoop(Runnable task) {
        CompletableFuture.runAsync(task, loop)
                .orTimeout(LOOP_LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** A client that is stuck breaks no rule of the history, and the others hide it: so it fails the run here. */
    private void expect(String what, BooleanSupplier condition) {
        Duration limit = Collections.min(List.of(
                ANSWER_LIMIT, Duration.ofMillis(recording.info().promises().recoveryMs())));
        CountDownLatch met = new CountDownLatch(1);
        Cancellable timer = loop.scheduleEvery(AWAIT_PERIOD, () -> {
            if (condition.getAsBoolean()) {
                met.countDown();
            }
        });
        try {
            if (!met.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                recording.expectationFailed("not within " + limit.toSeconds() + " s after the final heal: " + what);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            timer.cancel();
        }
    }
}
