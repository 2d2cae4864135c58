package io.tidemark.sim.autopilot;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.sim.Detection;
import io.tidemark.sim.SimCluster;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** For how long at most a controller can have taken each broker for down (A3). A settle time up clears the sum. */
final class DownTimes {
    private final SimCluster cluster;
    private final Awareness awareness;
    private final long clearsMs;
    private final SortedMap<Integer, Spell> up = new TreeMap<>();
    private final SortedMap<Integer, Long> sumsMs = new TreeMap<>();

    /** The registration under which each broker's disk last failed. */
    private final SortedMap<Integer, BrokerRegistration> failed = new TreeMap<>();

    private long lastMs;

    /** @param clearsMs the settle time at most, by the world's clock */
    DownTimes(SimCluster cluster, Awareness awareness, long clearsMs) {
        this.cluster = cluster;
        this.awareness = awareness;
        this.clearsMs = clearsMs;
        this.lastMs = awareness.nowMs();
        cluster.brokerIds().forEach(id -> up.put(id, new Spell(awareness, 0)));
    }

    /** To be called at least at each write. */
    void advance(Stored now) {
        long passedMs = awareness.nowMs() - lastMs;
        lastMs += passedMs;
        up.forEach((id, spell) -> {
            if (spell.isKnownFor(clearsMs)) {
                sumsMs.remove(id);
            } else if (!spell.isKnownFor(0)) {
                sumsMs.merge(id, passedMs, Long::sum);
            }
            // Fast detection may find a process dead before its session ends.
            spell.is(isRegisteredWithDisk(id, now)
                    && (cluster.isRunning(id) || cluster.settings().detection() == Detection.SESSION));
        });
    }

    /** A broker that reports a failed disk is down from then on, although its registration stays until its session ends. */
    private boolean isRegisteredWithDisk(int id, Stored now) {
        BrokerRegistration registration = now.brokers().get(id);
        if (registration == null) {
            failed.remove(id);
            return false;
        }
        if (cluster.hasFailedDisk(id)) {
            failed.put(id, registration);
        }
        return !registration.equals(failed.get(id));
    }

    long atMostMs(int brokerId) {
        return sumsMs.getOrDefault(brokerId, 0L);
    }

    /** Whether the controller must know that the broker is up. */
    boolean isUp(int brokerId) {
        return Objects.requireNonNull(up.get(brokerId)).isKnownFor(0);
    }
}
