package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.coordination.internal.BrokerVerdicts;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.model.internal.FollowerTimings;
import io.tidemark.model.internal.FollowerTimings.Samples;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a {@link HealthMonitor} that finds a slow broker: samples become a report, and all reports a verdict. On the monitor's loop. */
final class SlowBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(SlowBrokers.class);
    private static final int ROUNDS_IN_PERIOD = 5;

    /** A partition gives at most one sample in each threshold, and one busy partition has to fill a window. */
    private static final int THRESHOLDS_IN_PERIOD = 50;

    private final FollowerTimings timings;
    private final BrokerVerdicts verdicts;
    private final LongSupplier monotonicNs;
    private final Duration round;
    private final SlowVerdict verdict = new SlowVerdict();
    private final SortedMap<Integer, SampleWindows> windows = new TreeMap<>();
    private Duration threshold = Duration.ZERO;
    private int rounds;
    private List<Verdict> published = List.of();

    SlowBrokers(FollowerTimings timings, BrokerVerdicts verdicts, LongSupplier monotonicNs, Duration round) {
        this.timings = timings;
        this.verdicts = verdicts;
        this.monotonicNs = monotonicNs;
        this.round = round;
    }

    /** Returns {@link HealthReport#slow} of this broker. Call once in each round. */
    SortedMap<Integer, Long> observe(SortedMap<Integer, BrokerRegistration> brokers) {
        AutopilotSettings settings = verdicts.settings();
        Duration wanted = SlowVerdict.isWanted(settings) ? settings.slow() : Duration.ZERO;
        rounds++;
        if (!wanted.equals(threshold)) {
            threshold = wanted;
            var _ = timings.take(threshold);
            windows.clear();
            rounds = 0;
        } else if (round.multipliedBy(rounds).compareTo(period()) >= 0) {
            SortedMap<Integer, Samples> taken = timings.take(threshold);
            windows.keySet().retainAll(brokers.keySet());
            brokers.forEach((id, broker) -> windowsOf(broker).add(taken.getOrDefault(id, Samples.NONE)));
            rounds = 0;
        }
        SortedMap<Integer, Long> slow = new TreeMap<>();
        windows.forEach((id, ofFollower) -> {
            if (ofFollower.isSlow()) {
                slow.put(id, ofFollower.processNonce());
            }
        });
        return slow;
    }

    /** Publishes the verdict. Returns the impairments with that of a demoted slow broker, unless that broker is failing too. */
    SortedMap<Integer, Impairment> addTo(
            SortedMap<Integer, Impairment> impairments,
            SortedMap<Integer, BrokerRegistration> brokers,
            SortedMap<Integer, HealthReport> reports) {
        AutopilotSettings settings = verdicts.settings();
        Optional<SlowVerdict.Slow> found = verdict.at(monotonicNs.getAsLong(), brokers, reports, settings, period());
        if (found.isEmpty()) {
            publish(List.of());
            return impairments;
        }
        SlowVerdict.Slow slow = found.get();
        String reason = "leaders " + slow.reporters() + " found it over "
                + settings.slow().toMillis() + " ms behind their other followers";
        boolean demotes = settings.mode().demotes();
        publish(List.of(new Verdict(slow.brokerId(), Verdict.Kind.SLOW, demotes, reason)));
        SortedMap<Integer, Impairment> all = new TreeMap<>(impairments);
        Impairment other = all.get(slow.brokerId());
        if (demotes && (other == null || other.level() == Impairment.Level.RECOVERING)) {
            all.put(slow.brokerId(), new Impairment(slow.processNonce(), Impairment.Level.SLOW, "is slow: " + reason));
        }
        return all;
    }

    private void publish(List<Verdict> latest) {
        if (latest.equals(published)) {
            return;
        }
        if (latest.isEmpty()) {
            LOG.info("broker {} no longer counts as slow", published.getFirst().brokerId());
        } else {
            Verdict slow = latest.getFirst();
            LOG.warn("broker {} is slow: {}{}", slow.brokerId(), slow.reason(), slow.demoted() ? "" : " (advice only)");
        }
        published = latest;
        verdicts.report(Verdict.Kind.SLOW, latest);
    }

    private Duration period() {
        return Duration.ofNanos(
                Math.max(round.toNanos() * ROUNDS_IN_PERIOD, threshold.toNanos() * THRESHOLDS_IN_PERIOD));
    }

    private SampleWindows windowsOf(BrokerRegistration broker) {
        SampleWindows found = windows.get(broker.id());
        if (found == null || found.processNonce() != broker.processNonce()) {
            found = new SampleWindows(broker.processNonce());
            windows.put(broker.id(), found);
        }
        return found;
    }
}
