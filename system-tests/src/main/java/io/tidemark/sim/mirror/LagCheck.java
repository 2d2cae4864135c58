package io.tidemark.sim.mirror;

import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.mirror.kafka.KafkaModel;
import io.tidemark.sim.plan.FaultMix;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** A status without lag claims that the mirror has all that its source had as long ago as the status's age. This checks that claim (M8). */
final class LagCheck {
    private static final Duration PERIOD = Duration.ofMillis(50);

    /** An age is measured by the leader's clock, which the mix of faults may slow. */
    private static final double SLOWEST_CLOCK = 1 - FaultMix.MOST_DRIFT_PPM / 1e6;

    private final Link link;
    private final KafkaModel source;

    /** By the time from which each held: the high watermarks of all partitions. */
    private final NavigableMap<Long, List<Long>> ends = new TreeMap<>();

    /** By partition, at the last look. */
    private SortedMap<Integer, Seen> seen = new TreeMap<>();

    private long lookedNs;

    private record Seen(int leaderEpoch, MirrorStatus status) {}

    LagCheck(Link link, KafkaModel source) {
        this.link = link;
        this.source = source;
    }

    void afterEvent() {
        long nowNs = link.cluster().world().clock().monotonicNs();
        List<Long> now = source.highWatermarks();
        if (ends.isEmpty() || !ends.lastEntry().getValue().equals(now)) {
            // Events of one instant each keep their entry.
            ends.put(ends.isEmpty() ? nowNs : Math.max(nowNs, ends.lastKey() + 1), now);
        }
        if (nowNs - lookedNs >= PERIOD.toNanos()) {
            look();
            lookedNs = nowNs;
        }
    }

    /** Only a status that has changed under the same leader is known to be from after the last look. */
    private void look() {
        SortedMap<Integer, Seen> before = seen;
        seen = new TreeMap<>();
        for (CopiedLog log : link.logs()) {
            int number = log.partition().partition();
            log.leader()
                    .ifPresent(leader -> link.status(leader)
                            .ifPresent(status ->
                                    seen.put(number, new Seen(leader.view().leaderEpoch(), status))));
            Seen old = before.get(number);
            Seen fresh = seen.get(number);
            if (old != null
                    && fresh != null
                    && old.leaderEpoch() == fresh.leaderEpoch()
                    && !old.equals(fresh)
                    && fresh.status().lagOffsets() == 0) {
                judge(log, fresh.status());
            }
        }
    }

    private void judge(CopiedLog log, MirrorStatus status) {
        int number = log.partition().partition();
        link.counts().add(MirrorCoverage.CLAIMS);
        long ageNs = (long) (status.age().toNanos() / SLOWEST_CLOCK);
        Map.Entry<Long, List<Long>> then = ends.floorEntry(lookedNs - ageNs);
        long lowest = (then == null ? ends : ends.tailMap(then.getKey()))
                .values().stream()
                        .mapToLong(each -> number < each.size() ? each.get(number) : 0)
                        .min()
                        .orElse(0);
        if (status.highWatermark() < lowest
                && !log.excuses(
                        Excuse.MISLED_STATUS, link.wasMisled() || log.history().hasLost())) {
            throw MirrorRule.M8.violation(
                    "the source has had offsets up to " + lowest + " for longer than the age of " + status);
        }
    }
}
