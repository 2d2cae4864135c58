package io.tidemark.sim.tier;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.client.Racks;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the old records of all tiered partitions while faults strike: from the start, from any offset and by time, at leaders and followers. */
final class HistoryReader {
    private static final int ID = 500;
    private static final int LONGEST_PAUSE_MS = 120;
    private static final int MOST_FETCHES = 3;
    private static final int MOST_BYTES = 800;

    private final SimCluster cluster;
    private final TierChecks checks;
    private final Racks racks;
    private final Counts counts;
    private final Probe probe;
    private final SeededRandomness random;

    HistoryReader(SimCluster cluster, TierChecks checks, Racks racks, Counts counts) {
        this.cluster = cluster;
        this.checks = checks;
        this.racks = racks;
        this.counts = counts;
        this.probe = new Probe(cluster, ID);
        this.random = probe.random();
    }

    /** Begins the next read after a pause. */
    void next() {
        probe.after(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MS)), this::read);
    }

    void stop() {
        probe.die();
    }

    private void read() {
        TieredLog log = random.pick(checks.logs());
        if (log.stored().bound().isEmpty()) {
            next();
            return;
        }
        BatchMark batch = random.pick(List.copyOf(log.stored().bound().values()));
        switch (random.nextInt(4)) {
            case 0 -> probe.lookUp(Probe.earliest(log.partition()), found -> onEarliest(log, found));
            case 1 -> search(log, random.pick(batch.details().timestampsMs()) + random.nextInt(2), MOST_FETCHES);
            default -> fetch(log, random.pick(batch.records()).offset());
        }
    }

    private void onEarliest(TieredLog log, OffsetLookup.@Nullable Found found) {
        if (found == null) {
            next();
        } else {
            new ReadChecks(log).checkEarliest(found.offset());
            fetch(log, found.offset());
        }
    }

    private void search(TieredLog log, long timestampMs, int attempts) {
        probe.lookUp(
                new OffsetQuery(log.partition(), null, -1, OffsetQuery.Position.TIMESTAMP, timestampMs, isolation()),
                found -> {
                    if (found != null) {
                        new ReadChecks(log).checkSearch(timestampMs, found);
                        counts.addIf(
                                cluster.partitionOf(
                                                probe.leader(log.partition()).id(), log.partition())
                                        .filter(leader ->
                                                found.offset() < leader.log().startOffset())
                                        .isPresent(),
                                TierCoverage.SEARCHES);
                    }
                    if (found == null && attempts > 1) {
                        probe.after(Probe.BACKOFF, () -> search(log, timestampMs, attempts - 1));
                    } else {
                        next();
                    }
                });
    }

    private void fetch(TieredLog log, long offset) {
        SimHost host = racks.count() > 0 && random.oneIn(2)
                ? cluster.machine(random.pick(cluster.brokerIds()))
                : probe.leader(log.partition());
        fetch(
                log,
                host,
                new Probe.Fetch(
                        log.partition(), offset, 1 + random.nextInt(MOST_BYTES), isolation(), racks.of(host.id())),
                MOST_FETCHES);
    }

    private void fetch(TieredLog log, SimHost host, Probe.Fetch fetch, int left) {
        probe.fetch(host, fetch, fetched -> {
            if (fetched != null) {
                new ReadChecks(log).checkFetch(fetch, fetched);
            }
            if (fetched == null || fetched.error() != ErrorCode.NONE) {
                next();
                return;
            }
            boolean isTiered = !fetched.batches().isEmpty() && fetch.offset() < fetched.localStart();
            counts.addIf(isTiered, TierCoverage.TIER_READS);
            counts.addIf(
                    isTiered && cluster.leader(log.partition()).orElse(host.id()) != host.id(),
                    TierCoverage.FOLLOWER_READS);
            long offset = fetched.batches().isEmpty() ? fetch.offset() : fetched.nextOffset();
            if (left > 1 && offset < fetched.end()) {
                fetch(
                        log,
                        host,
                        new Probe.Fetch(log.partition(), offset, fetch.maxBytes(), fetch.isolation(), fetch.rack()),
                        left - 1);
            } else {
                next();
            }
        });
    }

    private Isolation isolation() {
        return random.oneIn(2) ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
    }
}
