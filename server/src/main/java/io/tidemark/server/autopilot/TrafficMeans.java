package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.internal.Rate;
import io.tidemark.client.reassign.internal.Traffic;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.server.autopilot.RateMeans.Interval;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Each partition's traffic, as means over 30 minutes and over 24 hours. A broker's traffic is summed from the partitions
 * that it has now, so a move shows at once. Pure.
 */
final class TrafficMeans {
    private static final Duration RECENT = Duration.ofMinutes(30);
    static final Duration DAY = Duration.ofHours(24);

    /** A longer time between two readings counts as this much. */
    private static final Duration LONGEST_GAP = Duration.ofHours(3);

    private static final long FLOOR_BYTES_PER_SECOND = 5_000_000;

    /** A low throttle means a small network, where less traffic matters. */
    private static final int THROTTLE_PER_FLOOR = 10;

    private final SafetyRules rules;
    private final Map<TopicPartition, Flow> flows = new HashMap<>();

    /** What consumers read from each broker's followers. It does not move with a leadership. */
    private final Map<Integer, RateMeans> followerReads = new HashMap<>();

    private OptionalLong lastNanos = OptionalLong.empty();
    private long observedNanos;
    private double observedSlots;
    private Traffic sent = new Traffic(new TreeMap<>(), partition -> Rate.ZERO, 0);
    private Traffic received = sent;

    /** One partition's means. */
    private static final class Flow {
        private final RateMeans appended = new RateMeans();
        private final RateMeans read = new RateMeans();
        private double lastAppended;
        private boolean isMeasured;
    }

    TrafficMeans(SafetyRules rules) {
        this.rules = rules;
    }

    void observe(Reading reading, Map<TopicPartition, Sighting> earlier) {
        flows.keySet().retainAll(earlier.keySet());
        long elapsed = reading.nanos() - lastNanos.orElse(reading.nanos());
        if (elapsed > 0) {
            measure(earlier, reading.layout(), advance(elapsed, reading.view().settings()));
        }
        lastNanos = OptionalLong.of(reading.nanos());
        sum(reading);
    }

    /** Whether the readings cover a day. Before that, the long mean cannot tell a hot spot from a daily wave. */
    boolean coversADay() {
        return observedSlots >= RateMeans.SLOTS;
    }

    /** To consumers, followers and the tier. */
    Traffic sent() {
        return sent;
    }

    /** From producers, leaders and a mirror's source. */
    Traffic received() {
        return received;
    }

    /** The bytes per second that a copy of the partition must keep up with. */
    long inflow(ClusterLayout.Partition partition) {
        Flow flow = flows.get(partition.name());
        return flow == null
                ? 0
                : Math.round(Math.max(flow.lastAppended, flow.appended.rate().recent()));
    }

    private Interval advance(long nanos, AutopilotSettings settings) {
        long counted = Math.min(nanos, settings.scaled(LONGEST_GAP).toNanos());
        observedNanos += counted;
        double from = observedSlots;
        observedSlots +=
                (double) counted * RateMeans.SLOTS / settings.scaled(DAY).toNanos();
        // The time before the first reading has no weight.
        double fadeNanos = (double) settings.scaled(RECENT).toNanos();
        double share = StrictMath.expm1(-counted / fadeNanos) / StrictMath.expm1(-observedNanos / fadeNanos);
        return new Interval(nanos / 1e9, share, from, observedSlots);
    }

    private void measure(Map<TopicPartition, Sighting> earlier, ClusterLayout layout, Interval interval) {
        Map<Integer, Long> readFromFollowers = new HashMap<>();
        for (ClusterLayout.Partition now : layout.partitions().values()) {
            Sighting before = earlier.get(now.name());
            if (before != null && before.hasLeaderOf(now)) {
                compare(before, now, interval, readFromFollowers);
            } else if (!rules.keeps(SafetyRule.RATE_SURVIVES_LEADER_CHANGE)) {
                flows.remove(now.name());
            }
        }
        for (Flow flow : flows.values()) {
            if (!flow.isMeasured) {
                flow.appended.skip(interval);
                flow.read.skip(interval);
            }
            flow.isMeasured = false;
        }
        followerReads.keySet().retainAll(layout.brokers().keySet());
        for (int id : layout.brokers().keySet()) {
            followerReadsOf(id).add(readFromFollowers.getOrDefault(id, 0L), interval);
        }
    }

    private void compare(
            Sighting before, ClusterLayout.Partition now, Interval interval, Map<Integer, Long> readFromFollowers) {
        long appended = before.appendedUntil(now);
        for (int broker : now.state().replicas()) {
            long read = before.readUntil(now, broker);
            if (broker == now.state().leader() && appended >= 0 && read >= 0) {
                Flow flow = flows.computeIfAbsent(now.name(), name -> new Flow());
                flow.appended.add(appended, interval);
                flow.read.add(read, interval);
                flow.isMeasured = true;
                flow.lastAppended = appended / interval.seconds();
            } else if (broker != now.state().leader() && read > 0) {
                readFromFollowers.merge(broker, read, Long::sum);
            }
        }
    }

    private void sum(Reading reading) {
        SortedMap<Integer, Rate> out = new TreeMap<>();
        SortedMap<Integer, Rate> in = new TreeMap<>();
        for (ClusterLayout.Broker broker : reading.layout().brokers().values()) {
            if (broker.availability() == ClusterLayout.Availability.READY) {
                out.put(broker.id(), followerReadsOf(broker.id()).rate());
                in.put(broker.id(), Rate.ZERO);
            }
        }
        for (ClusterLayout.Partition partition : reading.layout().partitions().values()) {
            out.computeIfPresent(partition.state().leader(), (id, sum) -> sum.plus(sentBy(partition)));
            Rate appended = appendedTo(partition);
            for (int broker : partition.state().replicas()) {
                if (!partition.state().adding().contains(broker)) {
                    in.computeIfPresent(broker, (id, sum) -> sum.plus(appended));
                }
            }
        }
        long floor = Math.min(
                FLOOR_BYTES_PER_SECOND, reading.view().settings().throttleBytesPerSecond() / THROTTLE_PER_FLOOR);
        sent = new Traffic(out, this::sentBy, floor);
        received = new Traffic(in, this::appendedTo, floor);
    }

    private RateMeans followerReadsOf(int broker) {
        return followerReads.computeIfAbsent(broker, id -> new RateMeans());
    }

    private Rate appendedTo(ClusterLayout.Partition partition) {
        Flow flow = flows.get(partition.name());
        return flow == null ? Rate.ZERO : flow.appended.rate();
    }

    private Rate sentBy(ClusterLayout.Partition partition) {
        Flow flow = flows.get(partition.name());
        int copies = partition.state().replicationFactor() - 1 + (DiskSpace.isTiered(partition) ? 1 : 0);
        return flow == null
                ? Rate.ZERO
                : flow.read.rate().plus(flow.appended.rate().times(copies));
    }
}
