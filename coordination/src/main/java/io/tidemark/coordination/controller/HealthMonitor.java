package io.tidemark.coordination.controller;

import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.broker.Pinger.Pong;
import io.tidemark.coordination.broker.Pinger.Port;
import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.coordination.internal.StoreAccess;
import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds brokers that keep their ZooKeeper session but cannot serve. Runs in every broker, on the controller's loop.
 *
 * <p>In each round it pings every other registered broker, publishes its findings if they have changed, and evaluates the reports of
 * all brokers ({@link HealthVerdict}). Reports travel through ZooKeeper because that is the channel that still works. A healthy
 * cluster writes nothing. The same reports say who reaches the store of tiered topics ({@link StoreTrials}).
 * {@link SilentBrokers} adds a shorter limit, with faster rounds of its own.
 */
public final class HealthMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    /** Below the default silence timeout, so that a broker that has left is not found silent. */
    private static final Duration LATEST_READ = Duration.ofSeconds(1);

    private final ControllerPorts ports;
    private final ZkSession session;
    private final Setup setup;
    private final ControllerLoop controller;
    private final Duration round;
    private final HealthVerdict verdict = new HealthVerdict();
    private final SupersededLeaders superseded;
    private final @Nullable StoreAccess store;
    private final StoreTrials trials;
    private final SilentBrokers silent;
    private final SlowBrokers slow;
    private final SortedMap<Integer, PingHistory> histories = new TreeMap<>();

    /** By broker id, the client address at which it last responded. */
    private final SortedMap<Integer, Endpoint> reachedClients = new TreeMap<>();

    private final List<BrokerWatch<?>> watches = new ArrayList<>();
    private SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
    private SortedMap<Integer, HealthReport> reports = new TreeMap<>();
    private SortedMap<Integer, String> unresponsive = new TreeMap<>();
    private SortedMap<Integer, Impairment> byLongLimit = new TreeMap<>();
    private SortedMap<Integer, Impairment> byShortLimit = new TreeMap<>();
    private HealthReport observed = HealthReport.EMPTY;
    private boolean connected;
    private boolean reportsAreCurrent;
    private boolean writing;
    private boolean stopped;

    /**
     * What a monitor needs besides the controller's ports.
     *
     * @param timeout how long a broker may be silent before it is reported
     * @param watchdog this broker's watchdog
     * @param onUnresponsive receives the reasons, by broker id, whenever they change
     */
    public record Setup(
            Duration timeout,
            Pinger pinger,
            StallWatchdog watchdog,
            SupersededLeaders.Replicas replicas,
            Consumer<SortedMap<Integer, String>> onUnresponsive) {}

    HealthMonitor(ControllerPorts ports, Setup setup, ControllerLoop controller) {
        this.ports = ports;
        this.session = ports.session();
        this.setup = setup;
        this.controller = controller;
        this.round = setup.timeout().dividedBy(PingHistory.SILENT_ROUNDS);
        this.superseded = new SupersededLeaders(session, setup.replicas());
        this.store = controller.store();
        this.trials = new StoreTrials(ports.brokerId());
        this.silent = new SilentBrokers(ports, setup, controller, this::afterSilenceEvaluation);
        this.slow = new SlowBrokers(controller.timings(), controller.verdicts(), ports.clock()::monotonicNs, round);
    }

    void start() {
        session.onState(state -> {
            connected = state == ZkSession.State.CONNECTED;
            unwatch();
            watch();
        });
        ports.loop().schedule(round, this::runRound);
    }

    void stop() {
        stopped = true;
        silent.stop();
        unwatch();
    }

    private void unwatch() {
        watches.forEach(BrokerWatch::close);
        watches.clear();
        reportsAreCurrent = false;
        passOnReports();
    }

    private void passOnReports() {
        silent.reportsAre(new SilenceReports(brokers, reports), reportsAreCurrent);
    }

    private void watch() {
        if (!connected || stopped) {
            return;
        }
        // The first broker that monitors creates the parent. Requests are ordered, so the watch below finds it.
        session.create(ZkPaths.BROKER_HEALTH, "", CreateMode.PERSISTENT, created -> {});
        // Registrations are read a round late, so that these reads do not compete with a failover.
        Duration delay = round.compareTo(LATEST_READ) < 0 ? round : LATEST_READ;
        watches.add(BrokerWatch.ofRegistrations(session, read -> ports.loop().schedule(delay, read), read -> {
            brokers = read;
            passOnReports();
        }));
        watches.add(new BrokerWatch<>(
                session,
                ZkPaths.BROKER_HEALTH,
                (id, node) -> Optional.of(HealthReport.decode(node.data())),
                Runnable::run,
                read -> {
                    reports = read;
                    reportsAreCurrent = true;
                    passOnReports();
                }));
        watches.forEach(BrokerWatch::start);
    }

    /** Each round schedules the next, so a pause of this process is not counted as another broker's silence. */
    private void runRound() {
        if (stopped) {
            return;
        }
        ports.loop().schedule(round, this::runRound);
        silent.startIfEnabled();
        observed = observe();
        if (watches.stream().anyMatch(BrokerWatch::hasFailed)) {
            unwatch();
            watch();
        } else if (connected) {
            publish();
            evaluate();
        }
    }

    private HealthReport observe() {
        histories.keySet().retainAll(brokers.keySet());
        setup.pinger().retain(brokers.keySet());
        SortedMap<Integer, HealthReport.Finding> findings = new TreeMap<>();
        for (BrokerRegistration broker : brokers.values()) {
            PingHistory history = historyOf(broker);
            boolean isSelf = broker.id() == ports.brokerId();
            if (isSelf) {
                history.onPong(Port.PEER, setup.watchdog().stall().isPresent() ? Pong.STALLED : Pong.OK);
            }
            history.endRound(broker.client().equals(reachedClients.get(broker.id())))
                    .ifPresent(symptom ->
                            findings.put(broker.id(), new HealthReport.Finding(broker.processNonce(), symptom)));
            if (!isSelf) {
                ping(broker, Port.PEER, history);
                ping(broker, Port.CLIENT, history);
            }
        }
        if (store != null && trials.nextRound(store.isSuspect(), storeReports())) {
            store.trial(succeeded -> ports.loop().execute(() -> trials.onTrial(succeeded)));
        }
        return new HealthReport(findings, trials.report()).withSlow(slow.observe(brokers));
    }

    /** Of the registered brokers that have something to tell. */
    private SortedMap<Integer, StoreReport> storeReports() {
        SortedMap<Integer, StoreReport> found = new TreeMap<>();
        reports.forEach((id, report) -> {
            if (brokers.containsKey(id) && !report.store().equals(StoreReport.NONE)) {
                found.put(id, report.store());
            }
        });
        return found;
    }

    private PingHistory historyOf(BrokerRegistration broker) {
        PingHistory history = histories.get(broker.id());
        if (history == null || history.processNonce() != broker.processNonce()) {
            history = new PingHistory(broker.processNonce());
            histories.put(broker.id(), history);
        }
        return history;
    }

    private void ping(BrokerRegistration broker, Port port, PingHistory history) {
        setup.pinger()
                .ping(
                        broker,
                        port,
                        setup.timeout().multipliedBy(2),
                        pong -> ports.loop().execute(() -> {
                            history.onPong(port, pong);
                            if (port == Port.CLIENT) {
                                reachedClients.put(broker.id(), broker.client());
                            } else {
                                silent.onResponse(broker);
                            }
                        }));
    }

    /** Replaces the node instead of setting it, so that one watch on the parent sees every change. The next round repeats a failed write. */
    private void publish() {
        HealthReport own = silent.addTo(observed);
        HealthReport stored = reports.get(ports.brokerId());
        HealthReport before = stored == null ? HealthReport.EMPTY : stored;
        if (writing || own.equals(before)) {
            return;
        }
        String path = ZkPaths.healthReport(ports.brokerId());
        List<ZkOp> operations = new ArrayList<>();
        if (stored != null) {
            operations.add(new ZkOp.Delete(path, ZkSession.ANY_VERSION));
        }
        if (!own.equals(HealthReport.EMPTY)) {
            operations.add(new ZkOp.Create(path, own.encode(), CreateMode.EPHEMERAL));
        }
        if (!own.findings().equals(before.findings())) {
            LOG.info("broker {} reports these brokers as unresponsive: {}", ports.brokerId(), own.findings());
        }
        if (!own.silent().equals(before.silent())) {
            LOG.info(
                    "broker {} reports these brokers as silent: {}",
                    ports.brokerId(),
                    own.silent().keySet());
        }
        if (!own.store().equals(before.store())) {
            LOG.info(
                    "broker {} reports its store as {}; brokers that are to take its tiered partitions: {}",
                    ports.brokerId(),
                    own.store().state(),
                    own.store().successors());
        }
        writing = true;
        session.multi(operations, result -> writing = false);
    }

    private void evaluate() {
        byLongLimit = verdict.nextRound(brokers, reports);
        announceImpairments();
        controller.storesAre(storeReports());
        controller.replaceControllerIf(other -> verdict.shouldReplace(other, ports.brokerId()));
        if (unresponsive.containsKey(ports.brokerId())) {
            superseded.check();
        }
    }

    private void afterSilenceEvaluation() {
        int self = ports.brokerId();
        HealthReport stored = reports.getOrDefault(self, HealthReport.EMPTY);
        if (reportsAreCurrent && !silent.addTo(stored).equals(stored)) {
            publish();
        }
        // Only changes, since the controller goes through all partitions for each.
        SortedMap<Integer, Impairment> latest = silent.impairments();
        if (!latest.equals(byShortLimit)) {
            byShortLimit = latest;
            announceImpairments();
        }
        // A broker that is unfit by the long limit would be replaced in turn.
        if (reportsAreCurrent && verdict.isFitToControl(self)) {
            controller.replaceControllerIf(silent::shouldReplace);
            if (silent.isDemoted(self)) {
                superseded.check();
            }
        }
    }

    private void announceImpairments() {
        SortedMap<Integer, Impairment> impairments = new TreeMap<>(byLongLimit);
        byShortLimit.forEach((id, impairment) -> impairments.merge(id, impairment, HealthMonitor::graver));
        SortedMap<Integer, String> reasons = new TreeMap<>();
        impairments.forEach((id, impairment) -> {
            if (impairment.level() == Impairment.Level.UNRESPONSIVE) {
                reasons.put(id, impairment.reason());
            }
        });
        if (!reasons.equals(unresponsive)) {
            LOG.warn("unresponsive brokers are now: {}", reasons);
            unresponsive = reasons;
            setup.onUnresponsive().accept(Collections.unmodifiableSortedMap(reasons));
        }
        controller.impairmentsAre(slow.addTo(impairments, brokers, reports));
    }

    private static Impairment graver(Impairment byLong, Impairment byShort) {
        Impairment.Level gravest = Impairment.Level.UNRESPONSIVE;
        return byShort.level() == gravest && byLong.level() != gravest ? byShort : byLong;
    }
}
