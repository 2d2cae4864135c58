package io.tidemark.cli.demo;

import io.tidemark.cli.autopilot.AutopilotReport;
import io.tidemark.cli.demo.SelfHealingReport.Scene;
import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Explanation;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.Units;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Adds a broker, freezes another, and then kills that one for good, all under load. It only starts and signals processes: every move and
 * every election is the cluster's own. The new broker comes first, so that three remain to rebuild on.
 */
final class SelfHealing {
    static final int BROKERS = 4;

    private static final int PARTITIONS = 12;
    private static final int REPLICAS = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration SETTLE = Duration.ofSeconds(10);
    private static final Duration GONE = Duration.ofSeconds(15);

    /** The brokers share a disk that may be nearly full, and with so short a settle time a cold JVM would count as slow. */
    private static final Map<String, String> SETTINGS = Map.of(
            "autopilot.mode", "on",
            "autopilot.settle.ms", Long.toString(SETTLE.toMillis()),
            "autopilot.broker.gone.ms", Long.toString(GONE.toMillis()),
            "autopilot.disk.percent", "95",
            "broker.slow.threshold.ms", "0");

    private final LocalCluster cluster;
    private final Admin admin;
    private final SteadyLoad load;
    private final DemoProgress counts;
    private final Progress progress;
    private final Clock clock;
    private final Set<List<Object>> shownDecisions = new HashSet<>();

    private SelfHealing(
            LocalCluster cluster, Admin admin, SteadyLoad load, DemoProgress counts, Progress progress, Clock clock) {
        this.cluster = cluster;
        this.admin = admin;
        this.load = load;
        this.counts = counts;
        this.progress = progress;
        this.clock = clock;
    }

    /** @param cluster with {@link #BROKERS} brokers, not started */
    static SelfHealingReport run(LocalCluster cluster, DemoProgress counts, Progress progress) {
        cluster.startZooKeeper();
        IntStream.range(1, BROKERS).forEach(cluster::launch);
        IntStream.range(1, BROKERS).forEach(cluster::awaitReady);
        List<Endpoint> bootstrap = cluster.bootstrapEndpoints().subList(0, BROKERS - 1);
        Clock clock = new SystemClock();
        try (Admin admin = Tidemark.admin(new Admin.Settings(bootstrap, PATIENCE));
                SteadyLoad load = new SteadyLoad(clock, bootstrap, PARTITIONS)) {
            return new SelfHealing(cluster, admin, load, counts, progress, clock).play();
        } catch (CompletionException e) {
            throw e.getCause() instanceof TidemarkException failure ? Explanation.of(failure) : e;
        }
    }

    private SelfHealingReport play() {
        prepare();
        Scene fill = addBroker();
        Scene silence = freezeBroker();
        Scene rebuild = loseBroker(silence.broker());
        load.stop();
        await("the last acknowledgements", load::hasEnded);

        ReadBack read = new ReadBack(PARTITIONS);
        counts.doing(() -> Units.count(read.consumed()) + " records consumed");
        read.consume(cluster.bootstrapEndpoints());
        BitSet acked = load.acked();
        SelfHealingReport.Records records = new SelfHealingReport.Records(
                acked.cardinality(), read.consumed(), read.lostOf(acked), read.duplicated(), read.outOfOrder());
        progress.step("");
        return new SelfHealingReport(fill, silence, rebuild, records, decisions());
    }

    private void prepare() {
        ConfigChange change = new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(SETTINGS), new TreeSet<>());
        admin.alterBrokerConfigs(change, Wire.Effect.APPLIED).join();
        progress.step("the autopilot is on, with short times: it settles for " + SETTLE.toSeconds()
                + " s (default 10 min), and gives up a broker after " + GONE.toSeconds() + " s (15 min)");
        SortedMap<String, String> configs = new TreeMap<>(Map.of("min.insync.replicas", "2"));
        admin.createTopic(new Wire.TopicCreation(Demo.TOPIC, PARTITIONS, REPLICAS, configs))
                .join();
        load.start();
        awaitWrites();
        progress.step("producing with acks=all to " + PARTITIONS + " partitions of " + REPLICAS + " replicas");
        progress.step("see it in a browser: tidemark console -b " + cluster.bootstrap());
    }

    private Scene addBroker() {
        announce("1. A new broker joins.");
        showWaitFor("broker " + BROKERS + " to start");
        cluster.launch(BROKERS);
        cluster.awaitReady(BROKERS);
        long startNs = begin();
        showPlacement();
        awaitMoves("broker " + BROKERS + " to get its share", () -> replicasOn(BROKERS) > 0);
        Scene scene = end(BROKERS, replicasOn(BROKERS), startNs);
        showPlacement();
        return scene;
    }

    private Scene freezeBroker() {
        int controller = admin.describeLiveBrokers().join().controllerId();
        int broker = IntStream.range(1, BROKERS)
                .filter(id -> id != controller)
                .boxed()
                .max(Comparator.comparingLong(this::ledBy))
                .orElseThrow();
        long led = ledBy(broker);
        announce("2. Broker " + broker
                + " falls silent (SIGSTOP): its connections stay open, as those of a dead VM do.");
        cluster.pause(Integer.toString(broker));
        long startNs = begin();
        awaitWrites();
        Scene scene = end(broker, led, startNs);
        if (decisions().stream()
                .noneMatch(
                        each -> each.action().equals("silent") && each.subject().equals(Integer.toString(broker)))) {
            progress.note(
                    "the autopilot did not demote it, so the ordinary 6 s limits did; is this machine overloaded?");
        }
        progress.step("all partitions take writes again after " + Units.count(scene.tookMs()) + " ms");
        return scene;
    }

    private Scene loseBroker(int broker) {
        announce("3. Broker " + broker + " is lost for good (SIGKILL).");
        cluster.kill(Integer.toString(broker));
        long startNs = begin();
        long lost = replicasOn(broker);
        showPlacement();
        awaitMoves("its replicas to be rebuilt", () -> replicasOn(broker) == 0);
        Scene scene = end(broker, lost, startNs);
        showPlacement();
        return scene;
    }

    private void announce(String scene) {
        progress.step("");
        progress.step(scene);
    }

    private long begin() {
        var _ = load.takeLongestWaitMs();
        return clock.monotonicNs();
    }

    private Scene end(int broker, long partitions, long startNs) {
        long tookMs = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - startNs);
        // A write that is still waiting belongs to this scene.
        awaitWrites();
        return new Scene(broker, partitions, tookMs, load.takeLongestWaitMs());
    }

    /** Until every partition has acknowledged a record that is sent from now on. */
    private void awaitWrites() {
        int records = load.sent() + PARTITIONS;
        await("writes to all partitions", () -> load.hasAcked(records));
    }

    private void awaitMoves(String what, BooleanSupplier goal) {
        await(what, () -> {
            Pause.rest(POLL);
            // The goal is read first, so that the decisions include the one that reached it.
            boolean isReached = goal.getAsBoolean();
            return decisions().stream().allMatch(each -> AutopilotReport.isAboutBroker(each) || each.endedAtMs() > 0)
                    && isReached
                    && partitions().allMatch(each -> !each.isReassigning() && !each.isUnderReplicated());
        });
    }

    private void showWaitFor(String what) {
        counts.doing(
                () -> "waiting for " + what + "; " + Units.count(load.acked().cardinality()) + " acknowledged");
    }

    private void await(String what, BooleanSupplier condition) {
        showWaitFor(what);
        if (!Pause.until(condition, PATIENCE)) {
            AutopilotStatus status = admin.describeAutopilot(false).join();
            status.duties().stream()
                    .filter(duty -> !duty.reason().isEmpty())
                    .forEach(duty -> progress.note(Output.word(duty.duty()) + ": " + duty.reason()));
            AutopilotReport.remarks(status).forEach(progress::note);
            throw new CommandFailure(
                    ExitCode.TIMED_OUT,
                    "gave up waiting for " + what + " after " + PATIENCE.toSeconds() + " s",
                    "run it with --keep, then tidemark autopilot status");
        }
    }

    /** The oldest first. Prints those that are new. */
    private List<Decision> decisions() {
        List<Decision> all =
                new ArrayList<>(admin.describeAutopilot(false).join().history());
        Collections.reverse(all);
        for (Decision each : all) {
            if (shownDecisions.add(List.of(each.atMs(), each.action(), each.subject()))) {
                String broker = AutopilotReport.isAboutBroker(each) ? " " + AutopilotReport.subject(each) : "";
                progress.step("autopilot, " + each.action() + broker + ": " + each.reason());
            }
        }
        return all;
    }

    private void showPlacement() {
        List<Integer> inSync = partitions().flatMap(each -> each.isr().stream()).toList();
        progress.step(IntStream.rangeClosed(1, BROKERS)
                .mapToObj(id -> Integer.toString(Collections.frequency(inSync, id)))
                .collect(Collectors.joining(", ", "replicas in sync on brokers 1 to " + BROKERS + ": ", "")));
    }

    private long replicasOn(int broker) {
        return partitions().filter(each -> each.replicas().contains(broker)).count();
    }

    private long ledBy(int broker) {
        return partitions().filter(each -> each.leader() == broker).count();
    }

    private Stream<Metadata.Partition> partitions() {
        return admin.describeTopic(Demo.TOPIC).join().topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream());
    }
}
