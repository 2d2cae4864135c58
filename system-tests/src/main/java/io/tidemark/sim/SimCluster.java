package io.tidemark.sim;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.check.CheckSettings;
import io.tidemark.sim.check.Cleanup;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.check.WrittenInOffice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A whole cluster on one thread: hosts with brokers, a network, a ZooKeeper, and a producer whose acknowledgements are the
 * oracle. What a test does to it are methods; time passes only in {@link #run} and {@link #await}.
 */
public final class SimCluster {
    /** The one topic of a run. */
    public static final TopicPartition PARTITION = new TopicPartition("sim", 0);

    /** The first partition of the transaction topic; with one coordinator loop, the only one. */
    public static final TopicPartition TRANSACTIONS = new TopicPartition(TopicNames.TRANSACTIONS, 0);

    /** Of the offsets topic. */
    static final int OFFSETS_PARTITIONS = 2;

    private final SimWorld world;
    private final SimSettings settings;
    private final SimNetwork network;
    private final SimZooKeeper zooKeeper;
    private final SortedMap<Integer, SimHost> hosts = new TreeMap<>();
    private final List<SimHost> hostsInOrder = new ArrayList<>();
    private final NodeReader<Map<String, String>> topicConfigs = new NodeReader<>((topic, text) ->
            Collections.unmodifiableMap(ZkCodec.decodeTopicConfig(topic, text).orThrow()));
    private final AckedRecords acked;
    private final ScriptedProducer producer;
    private final RunChecks checks;
    private final ReplicaNotes notes;
    private final Set<String> compacted = new HashSet<>(List.of(TopicNames.OFFSETS, TopicNames.TRANSACTIONS));

    private Optional<SimLinks> links = Optional.empty();
    private int mostReplicas = Integer.MAX_VALUE;

    /** Without a store. */
    public SimCluster(SimWorld world, int brokers, SimSettings settings) {
        this(world, brokers, settings, Optional.empty());
    }

    public SimCluster(SimWorld world, int brokers, SimSettings settings, Optional<SimStore> store) {
        this.world = world;
        this.settings = settings;
        this.network = new SimNetwork(world);
        this.zooKeeper = new SimZooKeeper(
                world.clock(),
                world.scheduler(),
                world.fork("zookeeper"),
                new SimZooKeeper.Settings(Duration.ofNanos(100_000), Duration.ofMillis(1), settings.zooKeeperTick()));
        SimSurroundings around =
                new SimSurroundings(world, settings, network, zooKeeper, hosts(), this::noticed, store, () -> links);
        Watchdog watchdog = new Watchdog(world.scheduler(), Watchdog.PAUSE);
        for (int id = 1; id <= brokers; id++) {
            SimHost host = new SimHost(id, around, watchdog);
            hosts.put(id, host);
            hostsInOrder.add(host);
        }
        this.notes = new ReplicaNotes(world);
        this.checks = new RunChecks(
                new ObservedCluster(hosts),
                zooKeeper.tree(),
                new CheckSettings(
                        settings.flushMode(),
                        settings.replica().truncation(),
                        CheckSettings.Unclean.FORBIDDEN,
                        this::cleanup),
                notes::changed);
        this.acked = new AckedRecords((offset, value) -> checks.isExcused(PARTITION, offset, value));
        this.producer = new ScriptedProducer(world, network, hosts(), checks, acked);
        zooKeeper.observe(checks.zooKeeperChanges());
        zooKeeper.observe(new WrittenInOffice(zooKeeper.tree()));
        world.afterEach(checks::afterEvent);
        hosts.forEach((id, host) -> host.beforeRiskyWrite(() -> checks.mirrors().followCommits(id)));
    }

    /** For the brokers that start from now on. */
    public void useLinks(SimLinks used) {
        links = Optional.of(used);
    }

    /** For the topics that workloads create from now on. */
    public void limitReplicas(int most) {
        mostReplicas = most;
    }

    /** Of a workload's topic: a replica on each broker, unless that was limited. */
    public int replicationFactor() {
        return Math.min(hosts.size(), mostReplicas);
    }

    /** The checks take that topic for compacted, whoever creates it. */
    public void expectCompacted(String topic) {
        compacted.add(topic);
    }

    /** Its time, chance and trace. */
    public SimWorld world() {
        return world;
    }

    /** What its brokers are configured with. */
    public SimSettings settings() {
        return settings;
    }

    /** What carries its messages. */
    public SimNetwork network() {
        return network;
    }

    public SimZooKeeper zooKeeper() {
        return zooKeeper;
    }

    /** The settings that ZooKeeper has for a topic that exists. */
    public Map<String, String> topicOverrides(String topic) {
        ZkNode node = zooKeeper.tree().get(ZkPaths.topicConfig(topic)).value();
        return topicConfigs.read(topic, Objects.requireNonNull(node).data());
    }

    /** Its machines, by broker id. */
    public SortedMap<Integer, SimHost> hosts() {
        return Collections.unmodifiableSortedMap(hosts);
    }

    /** What holds after each event, and what disasters excuse. */
    public RunChecks checks() {
        return checks;
    }

    /** How often the first partition got a leader in a new epoch. */
    public int leaderChanges() {
        return notes.leaderChanges();
    }

    /** What was acknowledged so far. */
    public AckedRecords acked() {
        return acked;
    }

    /** The machine of a broker, with the faults of its disk. */
    public SimHost machine(int id) {
        return host(id);
    }

    /** Starts a broker on its host's disk; nothing happens if it runs. */
    public void start(int id) {
        host(id).start();
    }

    /** The process dies; what it wrote is in the page cache. */
    public void crash(int id) {
        host(id).crash();
    }

    /** The process hands over what it leads, closes everything and ends; that takes its time. */
    public void stopCleanly(int id) {
        host(id).stop();
    }

    /** The machine loses power: what was not forced may be gone. */
    public void powerLoss(int id) {
        host(id).powerLoss();
        checks.durability().powerLost(id);
    }

    /** The process dies, and its disk is empty. */
    public void wipe(int id) {
        host(id).wipe();
        checks.durability().wiped(id);
    }

    /** One bit of a sealed segment of the broker's replica turns over; empty if it has none with anything in it. */
    public Optional<FlippedBit> flipBit(int id) {
        return flipBit(id, PARTITION);
    }

    /** The same for any partition. */
    public Optional<FlippedBit> flipBit(int id, TopicPartition partition) {
        Optional<FlippedBit> flipped = host(id).flipBit(partition, cleanup(partition));
        flipped.ifPresent(bit -> checks.durability().damaged(id, partition, bit.batchOffset()));
        return flipped;
    }

    /** The process stops in its tracks, as by SIGSTOP; what it has promised to others goes on without it. */
    public void pause(int id) {
        SimProcess process = host(id).occupant();
        if (process != null) {
            world.note("pause broker " + id);
            process.pause();
        }
    }

    /** A process that was paused goes on. */
    public void resume(int id) {
        SimProcess process = host(id).occupant();
        if (process != null) {
            world.note("resume broker " + id);
            process.resume();
        }
    }

    /** The clock of the broker's process is faster by so many millionths from now on, or slower. */
    public void driftClock(int id, int ppm) {
        SimProcess process = host(id).occupant();
        if (process != null) {
            world.note("the clock of broker " + id + " drifts by " + ppm + " ppm");
            process.threads().driftPpm(ppm);
        }
    }

    public boolean isRunning(int id) {
        return host(id).occupant() != null;
    }

    /** Whether the broker's process was asked to stop, and has not yet. */
    public boolean isStopping(int id) {
        SimProcess process = host(id).occupant();
        return process != null && process.isStopping();
    }

    /** Whether the broker's process is about to halt because its disk has failed. */
    public boolean hasFailedDisk(int id) {
        SimProcess process = host(id).occupant();
        return process != null && process.hasFailedDisk();
    }

    public List<Integer> brokerIds() {
        return List.copyOf(hosts.keySet());
    }

    /** Nothing passes between the two brokers any more. */
    public void cut(int a, int b) {
        world.note("cut " + a + " - " + b);
        network.cut(a, b);
        network.cut(b, a);
    }

    /** Nothing passes from the one broker to the other any more; the other way is as it was. */
    public void cutOneWay(int from, int to) {
        world.note("cut " + from + " -> " + to);
        network.cut(from, to);
    }

    /** The link from the one broker to the other has these faults from now on, and no others. */
    public void disturb(int from, int to, LinkFaults faults) {
        world.note(() -> "link " + from + " -> " + to + ": " + faults);
        network.faults(from, to, faults);
    }

    /** ZooKeeper ends the session of the broker. */
    public void expireSession(int id) {
        SimProcess process = host(id).occupant();
        if (process != null) {
            world.note("expire the session of broker " + id);
            zooKeeper.expire(process.zooKeeper().sessionId());
        }
    }

    /** ZooKeeper does what the broker asks next, and the answer is lost with the connection. */
    public void loseZooKeeperReply(int id) {
        SimProcess process = host(id).occupant();
        if (process != null) {
            world.note("lose ZooKeeper's next reply to broker " + id);
            process.zooKeeper().loseNextReply();
        }
    }

    /** All links, also those to ZooKeeper, and all disks are well again, and paused processes go on. */
    public void heal() {
        world.note("heal the network");
        network.healAll();
        hosts.values().forEach(SimHost::mendDisk);
        hosts.keySet().forEach(this::resumeIfPaused);
        hosts.values().forEach(host -> {
            SimProcess process = host.occupant();
            if (process != null) {
                process.zooKeeper().heal();
            }
        });
    }

    private void resumeIfPaused(int id) {
        SimProcess process = host(id).occupant();
        if (process != null && process.threads().isPaused()) {
            resume(id);
        }
    }

    /** The broker cannot reach ZooKeeper any more. */
    public void cutFromZooKeeper(int id) {
        SimProcess process = host(id).occupant();
        if (process != null) {
            world.note("cut broker " + id + " from ZooKeeper");
            process.zooKeeper().cut();
        }
    }

    /** Lets time pass event by event, with the invariants checked after each. */
    public void run(Duration duration) {
        world.run(duration);
    }

    /** Lets time pass until the condition holds; throws with the end of the trace if it does not within {@code limit}. */
    public void await(String what, BooleanSupplier condition, Duration limit) {
        if (!world.runUntil(condition, limit)) {
            List<String> trace = world.trace();
            throw new IllegalStateException("waited in vain for: " + what + System.lineSeparator()
                    + String.join(System.lineSeparator(), trace.subList(Math.max(0, trace.size() - 40), trace.size())));
        }
    }

    /** Creates the topic with one partition on all brokers. */
    public void createTopic(int minInsyncReplicas) {
        createTopic(minInsyncReplicas, new TreeMap<>());
    }

    /** Creates the topic with one partition on all brokers, with further settings. */
    public void createTopic(int minInsyncReplicas, SortedMap<String, String> overrides) {
        createTopic(1, minInsyncReplicas, overrides);
    }

    /** Creates the topic with so many partitions on all brokers, with further settings. */
    public void createTopic(int partitions, int minInsyncReplicas, SortedMap<String, String> overrides) {
        SortedMap<String, String> configs = new TreeMap<>(overrides);
        configs.put("min.insync.replicas", Integer.toString(minInsyncReplicas));
        createTopic(new TopicSpec(PARTITION.topic(), partitions, hosts.size(), configs));
    }

    /** Creates the topic, on fewer brokers than there are. */
    public void createTopic(TopicSpec spec) {
        requestTopic(spec);
        await(
                "the topic has a leader",
                () -> leader(new TopicPartition(spec.name(), 0)).isPresent(),
                Duration.ofSeconds(30));
    }

    /** Asks the controller for the topic, and does not wait. */
    public void requestTopic(TopicSpec spec) {
        if (spec.configs().getOrDefault("cleanup.policy", "").contains("compact")) {
            compacted.add(spec.name());
        }
        if (Boolean.parseBoolean(spec.configs().get("unclean.leader.election.enable"))) {
            checks.allowUnclean(spec.name());
        }
        TopicId id =
                TopicId.random(world.fork(spec.name().equals(PARTITION.topic()) ? "topic" : "topic/" + spec.name()));
        ask(token -> new ClusterEvent.TopicCreationRequested(token, spec, id, 0));
    }

    private Cleanup cleanup(TopicPartition partition) {
        return compacted.contains(partition.topic()) ? Cleanup.COMPACT : Cleanup.DELETE;
    }

    /** Moves the leadership to another member of the ISR. */
    public void transferLeader(int to) {
        world.note("transfer leadership to " + to);
        transferLeader(PARTITION, to);
    }

    /** The same for any partition. */
    public void transferLeader(TopicPartition partition, int to) {
        ask(token -> new ClusterEvent.LeaderTransferRequested(token, partition, to));
    }

    /** Asks every broker; the one that is the controller does it. */
    public void ask(LongFunction<ClusterEvent.Request> request) {
        ask(request, response -> {});
    }

    /** The same, for a caller that wants each broker's response. */
    public void ask(LongFunction<ClusterEvent.Request> request, Consumer<Answer> responses) {
        for (SimHost host : hosts.values()) {
            SimProcess process = host.process();
            if (process != null) {
                process.threads().enter(() -> process.ask(request, responses.andThen(this::onControllerAnswer)));
            }
        }
    }

    private void onControllerAnswer(Answer answer) {
        boolean notMine = answer instanceof Answer.Refused refused && refused.error() == ErrorCode.NOT_CONTROLLER;
        // What a reassignment has become is in the controller's notice, and shorter there.
        if (!notMine && !(answer instanceof Answer.Reassignments)) {
            world.note(() -> "controller answers " + answer);
        }
    }

    /** The running broker that leads in the highest leader epoch, if any does. */
    public Optional<Integer> leader() {
        return leader(PARTITION);
    }

    /** The partition of the offsets topic that stores the group. */
    public static TopicPartition offsetsOf(String group) {
        return new TopicPartition(
                GroupCoordinator.OFFSETS_TOPIC, (group.hashCode() & Integer.MAX_VALUE) % OFFSETS_PARTITIONS);
    }

    /** All partitions of the transaction topic. */
    public List<TopicPartition> transactionPartitions() {
        return IntStream.range(0, settings.transactionPartitions())
                .mapToObj(index -> new TopicPartition(TopicNames.TRANSACTIONS, index))
                .toList();
    }

    /** The one of them that stores the transactional id. */
    public TopicPartition transactionsOf(String id) {
        return new TopicPartition(
                TopicNames.TRANSACTIONS, (id.hashCode() & Integer.MAX_VALUE) % settings.transactionPartitions());
    }

    /** The running broker that leads that partition in the highest leader epoch, if any does. */
    public Optional<Integer> leader(TopicPartition of) {
        int leader = -1;
        int epoch = -1;
        for (SimHost host : hosts.values()) {
            Partition partition = partitionOf(host.id(), of).orElse(null);
            if (partition != null && partition.view().leadsIn(partition.view().leaderEpoch())) {
                if (partition.view().leaderEpoch() > epoch) {
                    leader = host.id();
                    epoch = partition.view().leaderEpoch();
                }
            }
        }
        return leader < 0 ? Optional.empty() : Optional.of(leader);
    }

    /** The replica of the broker that ZooKeeper names as the leader, once that leads in the recorded epoch. */
    public Optional<Partition> currentLeader(TopicPartition partition) {
        PartitionState state = checks.recorded(partition);
        return state == null || !state.hasLeader()
                ? Optional.empty()
                : partitionOf(state.leader(), partition)
                        .filter(replica -> replica.view().leadsIn(state.leaderEpoch()));
    }

    /** The replica on a running broker. */
    public Optional<Partition> partitionOf(int id) {
        return partitionOf(id, PARTITION);
    }

    /** The replica of that partition on a running broker. */
    public Optional<Partition> partitionOf(int id, TopicPartition partition) {
        SimProcess process = host(id).process();
        return process == null
                ? Optional.empty()
                : process.replication().replicas().find(partition);
    }

    /** By running broker: how often its process cut a log below the high watermark. */
    SortedMap<Integer, Long> cutsBelowHighWatermark() {
        SortedMap<Integer, Long> cuts = new TreeMap<>();
        for (SimHost host : hosts.values()) {
            SimProcess process = host.process();
            if (process != null) {
                cuts.put(host.id(), process.replication().replicas().belowHighWatermarkCuts());
            }
        }
        return cuts;
    }

    /** A controller decided something. */
    void noticed(Notice notice) {
        world.note(() -> "controller: " + notice.kind() + ": " + notice.text());
    }

    /** The size of the in-sync set as ZooKeeper has it, by the leader's own knowledge: all brokers have caught up. */
    public boolean allCaughtUp() {
        Optional<Integer> leader = leader();
        if (leader.isEmpty()) {
            return false;
        }
        long end = partitionOf(leader.get()).orElseThrow().log().end().offset();
        return hosts.keySet().stream()
                .allMatch(id -> partitionOf(id)
                        .map(partition -> partition.log().end().offset() == end
                                && partition.view().highWatermark() == end)
                        .orElse(false));
    }

    /** Starts all brokers, and waits until each has been told who the controller is, which then knows them all. */
    public void startAll(Duration limit) {
        brokerIds().forEach(this::start);
        await(
                "all brokers are registered",
                () -> hosts.values().stream()
                        .filter(host -> !host.isAway())
                        .map(SimHost::process)
                        .allMatch(process ->
                                process != null && process.metadata().view().controllerId() >= 0),
                limit);
    }

    /** Heals everything and starts the brokers that do not run. */
    public void healAndStart(Duration limit) {
        heal();
        // A process that was asked to stop while it was paused begins to.
        run(Duration.ZERO);
        // A broker refuses writes until it measures its disk again, and some checks that follow write only once.
        await("brokers find room on their disks", () -> brokerIds().stream().noneMatch(this::refusesWrites), limit);
        await("processes that stop are gone", () -> brokerIds().stream().noneMatch(this::isStopping), limit);
        brokerIds().stream().filter(id -> !isRunning(id)).forEach(this::start);
    }

    private boolean refusesWrites(int id) {
        SimProcess process = host(id).process();
        return process != null && !process.replication().disks().isWritable();
    }

    /** Heals and restarts everything, waits until all replicas have caught up, and compares them and the oracle. */
    public void healAndVerify(Duration limit) {
        healAndStart(limit);
        await("all replicas have caught up", this::allCaughtUp, limit);
        run(Duration.ofSeconds(2));
        checks.compareReplicas();
    }

    /** A broker says for acks=all that it has the record: from now on it may not be lost. */
    public void acknowledging(int brokerId, TopicPartition partition, long offset, String value) {
        acknowledging(brokerId, partition, offset, value, null);
    }

    /** The same in a response for several partitions, whose request found that state. */
    public void acknowledging(
            int brokerId, TopicPartition partition, long offset, String value, @Nullable PartitionState atArrival) {
        world.note(() -> "broker " + brokerId + " acknowledges " + value + "@" + offset + " of " + partition);
        checks.acknowledged(brokerId, partition, offset, value, atArrival);
        if (partition.equals(PARTITION)) {
            acked.add(offset, value);
        }
    }

    /** Sends one record with acks=all to that broker; its acknowledgement, if it comes, is remembered. */
    public void produce(int to, String value) {
        producer.produce(to, value);
    }

    private SimHost host(int id) {
        if (id < 1 || id > hostsInOrder.size()) {
            throw new IllegalArgumentException("no broker " + id);
        }
        return hostsInOrder.get(id - 1);
    }
}
