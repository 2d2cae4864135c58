package io.tidemark.sim.mirror.kafka;

import io.tidemark.client.net.Reply;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.model.Acks;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.mirror.KafkaNetwork;
import io.tidemark.sim.mirror.ProducedBatch;
import io.tidemark.sim.mirror.Source;
import io.tidemark.sim.mirror.SourceGroup;
import io.tidemark.sim.mirror.SourceHistory;
import io.tidemark.sim.mirror.Writable;
import io.tidemark.sim.mirror.kafka.KafkaLog.Stored;
import io.tidemark.sim.plan.MirrorFault;
import io.tidemark.sim.plan.MirrorPlan;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Three brokers of Kafka with one topic: its controller, its replication and its producer states. Producers call it directly. */
public final class KafkaModel implements Source, Writable {
    private static final int BROKERS = 3;
    private static final int LONGEST_REPLICATION_MS = 25;
    private static final int ACK_LOST_ONE_IN = 5;
    private static final int STALL_MS = 800;
    private static final int LONGEST_CLEANER_PAUSE_MS = 400;
    private static final long DEFAULT_RETENTION_MS = 86_400_000;

    private final SimWorld world;
    private final KafkaNetwork network;
    private final MirrorPlan plan;
    private final SeededRandomness random;
    private final List<KafkaBroker> brokers = new ArrayList<>();
    private final List<SourceHistory> histories = new ArrayList<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private final SourceGroup group = new SourceGroup();
    private SortedMap<String, String> configs = new TreeMap<>();
    private @Nullable KafkaTopic topic;
    private long nextProducerId;
    private long skipped;
    private int lags;
    private int quotas;
    private int withheldFetches;
    private boolean isReplicating;
    private boolean isCleaning;
    private boolean isFenced;
    private boolean withholdsOffsets;
    private boolean withholdsStart;
    private boolean stallsAtFence;
    private Optional<String> describedPolicy = Optional.of("delete");
    private FetchMessages.@Nullable Request firstFetch;

    /** A write with acks=all. */
    private record Waiting(KafkaLog log, Stored stored, Consumer<Reply> callback) {}

    public KafkaModel(SimWorld world, MirrorPlan plan) {
        this.world = world;
        this.network = new KafkaNetwork(world);
        this.plan = plan;
        this.random = world.fork("kafka");
    }

    /** Its only group. */
    public SourceGroup group() {
        return group;
    }

    public Origin origin() {
        return plan.origin();
    }

    List<KafkaBroker> brokers() {
        return brokers;
    }

    /** Null while it is deleted. */
    @Nullable
    KafkaTopic topic() {
        return topic;
    }

    @Override
    public KafkaNetwork network() {
        return network;
    }

    @Override
    public Writable writes() {
        return this;
    }

    @Override
    public void create(int partitions, SortedMap<String, String> settings) {
        for (int id = 1; id <= BROKERS; id++) {
            KafkaBroker broker = new KafkaBroker(id, this, world);
            brokers.add(broker);
            network.add(broker);
            broker.start();
        }
        configs = settings;
        createTopic(partitions, plan.firstEpoch());
    }

    private void createTopic(int partitions, int epoch) {
        UUID id = origin() == Origin.KAFKA_2_4 ? Absent.TOPIC_ID : new UUID(random.nextLong(), random.nextLong());
        KafkaTopic created = new KafkaTopic(id, configs, new ArrayList<>());
        topic = created;
        while (created.logs().size() < partitions) {
            addPartition(created, epoch);
        }
    }

    private void addPartition(KafkaTopic to, int epoch) {
        if (histories.size() == to.logs().size()) {
            histories.add(new SourceHistory());
        }
        histories.get(to.logs().size()).created(to.id());
        to.logs().add(new KafkaLog(anyMember(), epoch));
    }

    @Override
    public String clusterId() {
        return "model-of-kafka";
    }

    @Override
    public List<SourceHistory> histories() {
        return histories;
    }

    @Override
    public void newProducerId(Consumer<OptionalLong> callback) {
        callback.accept(OptionalLong.of(nextProducerId++));
    }

    @Override
    public boolean takesMarkers() {
        return true;
    }

    @Override
    public void produce(int partition, ProducedBatch batch, Acks acks, Consumer<Reply> callback) {
        if (topic == null || (isFenced && !batch.isMarker())) {
            callback.accept(Reply.UNKNOWN);
            return;
        }
        KafkaLog log = topic.logs().get(partition);
        Stored stored = duplicate(log, batch).orElseGet(() -> append(partition, log, batch));
        if (acks != Acks.ALL) {
            callback.accept(new Reply(Outcome.ACKNOWLEDGED, stored.baseOffset()));
        } else if (random.oneIn(ACK_LOST_ONE_IN)) {
            callback.accept(Reply.UNKNOWN);
        } else {
            waiting.add(new Waiting(log, stored, callback));
        }
        replicateSoon();
    }

    /** Any sequence is taken that is no repeat, as for a producer that the partition does not know. */
    private static Optional<Stored> duplicate(KafkaLog log, ProducedBatch batch) {
        return batch.isMarker() || batch.stamp().producerId() < 0
                ? Optional.empty()
                : log.remembered()
                        .filter(stored -> !stored.batch().isMarker()
                                && stored.batch().stamp().equals(batch.stamp()))
                        .findFirst();
    }

    private Stored append(int partition, KafkaLog log, ProducedBatch batch) {
        Stored stored = log.append(batch, partition == 0 ? skipped : 0);
        skipped = partition == 0 ? 0 : skipped;
        world.note(() -> "partition " + partition + " appends " + mark(stored).text() + " in epoch " + stored.epoch());
        return stored;
    }

    private void replicateSoon() {
        if (!isReplicating) {
            isReplicating = true;
            after(1 + random.nextInt(LONGEST_REPLICATION_MS), this::replicate);
        }
    }

    private void replicate() {
        isReplicating = false;
        List<KafkaLog> logs = logs();
        for (int partition = lags > 0 ? 1 : 0; partition < logs.size(); partition++) {
            KafkaLog log = logs.get(partition);
            SourceHistory history = histories.get(partition);
            log.commitTo(log.endOffset());
            log.batches().stream()
                    .filter(stored -> stored.baseOffset() >= history.endOffset())
                    .forEach(stored -> history.committed(mark(stored)));
        }
        respond(each -> each.log.highWatermark() >= each.stored.nextOffset(), Outcome.ACKNOWLEDGED);
        brokers.forEach(KafkaBroker::wake);
        if (isCompacted() && !isCleaning) {
            isCleaning = true;
            after(random.nextInt(LONGEST_CLEANER_PAUSE_MS), this::clean);
        }
    }

    private void respond(Predicate<Waiting> which, Outcome outcome) {
        List<Waiting> due = waiting.stream().filter(which).toList();
        waiting.removeAll(due);
        due.forEach(each -> each.callback.accept(new Reply(outcome, each.stored.baseOffset())));
    }

    private boolean isCompacted() {
        return configs.containsValue("compact");
    }

    private void clean() {
        isCleaning = false;
        long retentionMs = plan.retentionMs() > 0 ? plan.retentionMs() : DEFAULT_RETENTION_MS;
        for (int partition = 0; partition < logs().size(); partition++) {
            new KafkaCleaner(
                            logs().get(partition),
                            histories.get(partition),
                            world.clock().wallMs(),
                            retentionMs)
                    .clean();
        }
    }

    @Override
    public void fence() {
        if (stallsAtFence) {
            stallsAtFence = false;
            after(STALL_MS, strike(MirrorFault.Trouble.LAG));
            produce(0, ProducedBatch.single(STALLED, world.clock().wallMs()), Acks.LEADER, reply -> {});
        }
        isFenced = true;
    }

    @Override
    public void unfence(Runnable done) {
        isFenced = false;
        done.run();
    }

    @Override
    public boolean isFenced() {
        return isFenced;
    }

    @Override
    public Runnable strike(MirrorFault.Trouble trouble) {
        KafkaTopic struck = topic;
        if (struck == null) {
            return () -> {};
        }
        Runnable end = trouble.lasts() ? begin(trouble, struck) : change(trouble, struck);
        changed();
        return () -> {
            end.run();
            changed();
        };
    }

    private void changed() {
        brokers.forEach(KafkaBroker::wake);
        replicateSoon();
    }

    private Runnable begin(MirrorFault.Trouble trouble, KafkaTopic struck) {
        KafkaBroker leader = brokers.get(struck.logs().getFirst().leader() - 1);
        if (trouble == MirrorFault.Trouble.DOWN) {
            return network.cut();
        }
        if (trouble == MirrorFault.Trouble.LAG) {
            lags++;
            return () -> lags--;
        }
        if (trouble == MirrorFault.Trouble.QUOTA) {
            quotas++;
            return () -> quotas--;
        }
        if (trouble == MirrorFault.Trouble.STALL) {
            stallsAtFence = true;
            return () -> {};
        }
        if (trouble == MirrorFault.Trouble.RECREATE) {
            histories.forEach(SourceHistory::deleted);
            topic = null;
            respond(each -> true, Outcome.UNKNOWN);
            return () -> createTopic(struck.logs().size(), 0);
        }
        if (brokers.stream().filter(KafkaBroker::isMember).count() == 1) {
            return () -> {};
        }
        if (trouble == MirrorFault.Trouble.CRASH) {
            leader.crash(network);
        } else {
            leader.setStale(true);
        }
        for (int partition = 0; partition < struck.logs().size(); partition++) {
            if (struck.logs().get(partition).leader() == leader.brokerId()) {
                elect(partition, false);
            }
        }
        return () -> {
            leader.setStale(false);
            leader.start();
        };
    }

    private Runnable change(MirrorFault.Trouble trouble, KafkaTopic struck) {
        KafkaLog log = struck.logs().getFirst();
        switch (trouble) {
            case ELECT -> elect(0, false);
            case ELECT_UNCLEAN -> elect(0, true);
            case TRIM -> trim(Math.max(log.startOffset(), random.pick(log.boundaries(0, log.lastStableOffset())) - 1));
            case TRIM_ALL -> trim(log.highWatermark());
            case GAP ->
                skipped = isCompacted() ? (1L << (Integer.SIZE - 1)) + random.nextInt(Integer.MAX_VALUE) * 2L : 0;
            case ADD_PARTITION -> {
                if (!isFenced) {
                    addPartition(struck, 0);
                }
            }
            default -> throw new IllegalArgumentException(trouble + " is for the network");
        }
        return () -> {};
    }

    /** Deletes the first partition's records below the offset, which is not above its high watermark. */
    public void trim(long offset) {
        world.note(() -> "partition 0 starts at " + offset);
        logs().getFirst().trim(offset);
        histories.getFirst().trimmed(offset);
    }

    /** The first partition's leader loses its records from that offset on, and leads again. No waiting fetch is woken. */
    public void reelect(long end) {
        KafkaLog log = logs().getFirst();
        log.elect(log.leader(), end, end);
        histories.getFirst().truncated(end);
    }

    /**
     * From now on its topic, which was not compacted, keeps all records. No cleaner gets round to it.
     *
     * @param policy what it describes as {@code cleanup.policy}; empty if the link may no longer read the settings
     */
    public void keepAllBy(Optional<String> policy) {
        describedPolicy = policy;
    }

    Optional<String> describedPolicy() {
        return describedPolicy;
    }

    /** The first partition's leader goes on in that later epoch. */
    public void beginEpoch(int epoch) {
        logs().getFirst().lead(logs().getFirst().leader(), epoch);
        changed();
    }

    /** The topic is created anew. Its first partition has the leader, the epoch and the next offset of the old one. */
    public void recreateAlike() {
        KafkaLog old = logs().getFirst();
        strike(MirrorFault.Trouble.RECREATE).run();
        logs().getFirst().lead(old.leader(), old.epoch());
        skipped = old.endOffset();
    }

    /** Whether it cannot tell its first partition's log start, as a tiered source without its store. */
    public void withholdStart(boolean withholds) {
        withholdsStart = withholds;
    }

    boolean withholdsStart() {
        return withholdsStart;
    }

    /** Whether ListOffsets gives -1 without an error. */
    public void withholdOffsets(boolean withholds) {
        withholdsOffsets = withholds;
    }

    boolean withholdsOffsets() {
        return withholdsOffsets;
    }

    /** Whether a quota empties the response that is about to be sent. */
    boolean withholdsFetch() {
        withheldFetches += quotas > 0 ? 1 : 0;
        return quotas > 0;
    }

    public int withheldFetches() {
        return withheldFetches;
    }

    /** By partition, as the leaders would tell them. A new leader's may be below what was committed. */
    public List<Long> highWatermarks() {
        return logs().stream().map(KafkaLog::highWatermark).toList();
    }

    void fetched(FetchMessages.Request request) {
        firstFetch = Objects.requireNonNullElse(firstFetch, request);
    }

    /** That any broker has got. */
    public FetchMessages.Request firstFetch() {
        return Objects.requireNonNull(firstFetch);
    }

    /** A clean election may lose what only acks=1 has acknowledged. */
    private void elect(int partition, boolean isUnclean) {
        KafkaLog log = logs().get(partition);
        SourceHistory history = histories.get(partition);
        List<Long> ends = log.boundaries(isUnclean ? 0 : history.endOffset(), log.endOffset());
        long end = ends.isEmpty() ? log.endOffset() : ends.get(lateIndex(ends.size()));
        List<Long> marks = log.boundaries(0, Math.min(end, log.highWatermark()));
        log.elect(anyMember(), end, marks.get(Math.max(0, marks.size() - 1 - random.nextInt(2))));

        history.truncated(end);
        world.note(() -> "broker " + log.leader() + " leads partition " + partition + " in epoch " + log.epoch()
                + " from offset " + end);
        respond(each -> each.log.equals(log), Outcome.UNKNOWN);
    }

    /** The greater of two draws. */
    private int lateIndex(int size) {
        int first = random.nextInt(size);
        return Math.max(first, random.nextInt(size));
    }

    @Override
    public boolean isAtRest() {
        return topic != null && !isReplicating && !isCleaning && lags == 0;
    }

    private List<KafkaLog> logs() {
        return topic == null ? List.of() : topic.logs();
    }

    private int anyMember() {
        return random.pick(brokers.stream().filter(KafkaBroker::isMember).toList())
                .brokerId();
    }

    private static BatchMark mark(Stored stored) {
        return LogContents.marks(stored.bytes()).getFirst();
    }

    private void after(int delayMs, Runnable task) {
        var _ = world.scheduler().schedule(Duration.ofMillis(delayMs), task);
    }
}
