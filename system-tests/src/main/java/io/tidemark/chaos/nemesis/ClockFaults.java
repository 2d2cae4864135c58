package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.broker.Switches;
import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.cluster.Server;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One machine has the wrong time, until the fault is healed by a step to the right time. */
final class ClockFaults {
    /** Most are ahead by more than the default retention, because that is where a clock can delete. */
    private static final List<Duration> OFFSETS = List.of(
            Duration.ofDays(400), Duration.ofDays(30), Duration.ofDays(8), Duration.ofHours(2), Duration.ofDays(-30));

    private static final Duration ELECTION_PATIENCE = Duration.ofSeconds(10);

    private ClockFaults() {}

    static Optional<ActiveFault> step(Strike strike) {
        return shift(strike, "steps by ");
    }

    /** Strikes first in its round, so that nothing else keeps the broker from catching up. */
    static Optional<ActiveFault> atStart(Strike strike) {
        Cluster cluster = strike.cluster();
        Server server = cluster.server(strike.hosts().getFirst());
        server.stop();
        Optional<ActiveFault> fault = shift(strike, "starts off by ");
        server.release();
        strike.expect("a broker whose clock is wrong is in sync", cluster::isInSync);
        // A follower decides little by its clock, so the broker gets its partitions back.
        cluster.await(cluster::restorePreferredLeaders, ELECTION_PATIENCE);
        return fault;
    }

    private static Optional<ActiveFault> shift(Strike strike, String how) {
        Switches switches =
                strike.cluster().testbed().disks().switches(strike.hosts().getFirst());
        Duration offset = OFFSETS.get(strike.random().nextInt(OFFSETS.size()));
        switches.offsetMachineClock(offset);
        return ActiveFault.of(
                "wall clock " + how + offset.toHours() + " h", () -> switches.offsetMachineClock(Duration.ZERO));
    }
}
