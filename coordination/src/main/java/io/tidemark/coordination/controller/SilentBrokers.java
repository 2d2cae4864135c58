package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.coordination.internal.BrokerVerdicts;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The short limit of a {@link HealthMonitor}: runs the fast rounds of pings and stall checks. {@link SilenceHistory} and
 * {@link SilenceVerdict} decide. Runs on the controller's loop.
 */
final class SilentBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(SilentBrokers.class);

    private final ControllerPorts ports;
    private final HealthMonitor.Setup setup;
    private final BrokerVerdicts verdicts;
    private final Runnable afterEvaluation;
    private final SilenceVerdict verdict;
    private SilenceHistory history = new SilenceHistory();
    private SilenceReports reports = SilenceReports.NONE;
    private boolean stalling;
    private boolean stalled;
    private Runnable leaveSilentServer = () -> {};
    private boolean current;
    private boolean running;
    private boolean stopped;

    /** @param afterEvaluation runs whenever {@link #addTo} or {@link #impairments} may have changed */
    SilentBrokers(
            ControllerPorts ports, HealthMonitor.Setup setup, ControllerLoop controller, Runnable afterEvaluation) {
        this.ports = ports;
        this.setup = setup;
        this.verdicts = controller.verdicts();
        this.verdict = new SilenceVerdict(controller.rules());
        this.afterEvaluation = afterEvaluation;
    }

    /** Starts the rounds if the settings ask for them. They end by themselves. */
    void startIfEnabled() {
        if (!running && isEnabled(verdicts.settings())) {
            running = true;
            runRound();
        }
    }

    void stop() {
        stopped = true;
    }

    /** @param upToDate false from the loss of a connection to ZooKeeper until the reports have been read again */
    void reportsAre(SilenceReports latest, boolean upToDate) {
        boolean changed = upToDate != current || !latest.hasSameReporters(reports);
        reports = latest;
        current = upToDate;
        evaluate();
        if (running && changed) {
            // The next regular round may come almost a round after the confirmation has ended.
            ports.loop().schedule(SilenceVerdict.round(verdicts.settings()), this::evaluate);
        }
    }

    /** Counts a response from the broker's peer address, on any connection. */
    void onResponse(BrokerRegistration broker) {
        if (history.onResponse(broker) && !stopped) {
            afterEvaluation.run();
        }
    }

    /** The report with what this broker now finds by the short limit. */
    HealthReport addTo(HealthReport report) {
        SortedMap<Integer, Long> silent = history.silent();
        BrokerRegistration self = reports.brokers().get(ports.brokerId());
        if (self != null && stalled) {
            silent.put(self.id(), self.processNonce());
        }
        return report.withSilent(silent).withStalling(stalling);
    }

    /** By broker id. */
    SortedMap<Integer, Impairment> impairments() {
        SortedMap<Integer, Impairment> impaired = verdict.impairments();
        impaired.keySet().retainAll(reports.brokers().keySet());
        return impaired;
    }

    boolean isDemoted(int brokerId) {
        return verdict.isDemoted(brokerId);
    }

    /** Whether this broker should take over from that controller. */
    boolean shouldReplace(int controller) {
        return current && verdict.isDemoted(controller) && !reports.isFailing(ports.brokerId());
    }

    private boolean isEnabled(AutopilotSettings settings) {
        return settings.mode() != Mode.OFF
                && !settings.silence().isZero()
                && settings.silence().compareTo(setup.timeout()) < 0;
    }

    private void runRound() {
        if (stopped) {
            return;
        }
        AutopilotSettings settings = verdicts.settings();
        if (isEnabled(settings)) {
            ports.loop().schedule(SilenceVerdict.round(settings), this::runRound);
            checkSelf();
            checkPeers(settings);
            evaluate();
        } else {
            running = false;
            history = new SilenceHistory();
            stalling = false;
            stalled = false;
            verdict.clear();
            announce();
        }
    }

    private void checkSelf() {
        Optional<String> found = setup.watchdog().checkUrgent(SilenceHistory.ROUNDS / 2);
        if (found.isPresent() && !stalling) {
            LOG.info("acknowledgements of broker {} are held up: {}", ports.brokerId(), found.get());
        }
        // The first broker to stall holds up the producers, so this one may get no append by which to notice that it
        // stalls too.
        stalling = found.isPresent()
                || (reports.isAnotherStalling(ports.brokerId())
                        && setup.watchdog().probeDisks());
        stalled = setup.watchdog().hasUrgentStall(SilenceHistory.ROUNDS);
    }

    private void checkPeers(AutopilotSettings settings) {
        List<BrokerRegistration> watched = Witnesses.watchedBy(ports.brokerId(), reports.brokers());
        SilenceHistory.Round round = history.endRound(watched);
        // The silent machine may also run the member of ZooKeeper that this broker uses.
        if (round.reported() && settings.mode().demotes()) {
            leaveSilentServer.run();
        }
        if (round.overdue()) {
            leaveSilentServer = ports.session().probeServer();
        }
        Duration timeout = settings.silence().multipliedBy(2);
        for (BrokerRegistration broker : watched) {
            setup.pinger().pingSteadily(broker, timeout, () -> ports.loop().execute(() -> onResponse(broker)));
        }
    }

    private void evaluate() {
        AutopilotSettings settings = verdicts.settings();
        if (running && !stopped && isEnabled(settings)) {
            verdict.evaluate(reports, current, settings, ports.clock().monotonicNs());
            announce();
        }
    }

    private void announce() {
        afterEvaluation.run();
        verdicts.report(Verdict.Kind.SILENT, verdict.verdicts());
    }
}
