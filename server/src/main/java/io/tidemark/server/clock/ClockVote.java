package io.tidemark.server.clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides the cluster's time. Pure. The first row that applies:
 *
 * <pre>
 *   most of the brokers that were read agree, and at least two        confirmed: their median
 *   no peer sent its time, none is awaited, ZooKeeper agrees          confirmed
 *   another machine agrees with the time that was confirmed before    confirmed: that time
 *   no peer sent its time, one is awaited, ZooKeeper agrees           as before if that was confirmed, else unconfirmed
 *   otherwise                                                         disputed
 * </pre>
 *
 * <p>ZooKeeper never outvotes a broker and breaks no tie, because it may run on the machine whose clock is wrong.
 */
final class ClockVote {
    /** The largest difference at which two clocks still agree. */
    static final Duration TOLERANCE = Duration.ofMinutes(1);

    private static final long TOLERANCE_MS = TOLERANCE.toMillis();

    private ClockVote() {}

    static boolean agree(long origin, long other) {
        return Math.abs(origin - other) <= TOLERANCE_MS;
    }

    /** The time of the brokers' majority. A majority always includes the median. */
    static OptionalLong majority(Readings readings) {
        List<Long> origins = readings.brokers().stream().sorted().toList();
        long median = origins.get((origins.size() - 1) / 2);
        long votes = origins.stream().filter(origin -> agree(origin, median)).count();
        return votes >= 2 && 2 * votes > origins.size() ? OptionalLong.of(median) : OptionalLong.empty();
    }

    /** @param awaitsPeers whether brokers that did not respond are still waited for */
    static Verdict decide(Verdict before, Readings readings, boolean awaitsPeers) {
        OptionalLong majority = majority(readings);
        if (majority.isPresent()) {
            return Verdict.confirmed(majority.getAsLong());
        }
        List<Long> others = readings.others();
        if (others.isEmpty()) {
            return before.wasConfirmed() ? before : Verdict.unconfirmed(readings.own());
        }
        boolean onlyZooKeeperAgrees = readings.peers().isEmpty() && agree(readings.own(), others.getFirst());
        if (onlyZooKeeperAgrees && !awaitsPeers) {
            return Verdict.confirmed(readings.own());
        }
        if (before.wasConfirmed() && others.stream().anyMatch(origin -> agree(origin, before.origin()))) {
            return Verdict.confirmed(before.origin());
        }
        if (onlyZooKeeperAgrees) {
            return before.wasConfirmed() ? before : Verdict.unconfirmed(readings.own());
        }
        return disputed(before, readings);
    }

    /**
     * Without a confirmed time to continue from, uses the latest reading: a record that looks too young is only kept
     * longer.
     */
    private static Verdict disputed(Verdict before, Readings readings) {
        List<Long> all = new ArrayList<>(readings.others());
        all.add(readings.own());
        long latest = Collections.max(all);
        long origin = before.wasConfirmed() ? before.origin() : latest;
        return new Verdict(
                Verdict.Kind.DISPUTED,
                origin,
                Math.min(origin, Collections.min(all)),
                Math.max(origin, latest),
                before.wasConfirmed());
    }
}
