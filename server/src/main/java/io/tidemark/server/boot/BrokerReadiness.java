package io.tidemark.server.boot;

import io.tidemark.server.grpc.Health;
import io.tidemark.server.http.Readiness;
import io.tidemark.server.status.BrokerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * How far this broker has come: registered, told the whole state since, and in sync with its leaders. Thread-safe.
 */
final class BrokerReadiness implements Readiness {
    private final Health health;
    private final CountDownLatch firstReady = new CountDownLatch(1);
    private boolean registered;
    private boolean wasRegistered;
    private boolean told;
    private boolean inSync;
    private int refusedLeaderships;
    private boolean stopping;
    private Optional<String> stall = Optional.empty();
    private Optional<String> unresponsive = Optional.empty();

    BrokerReadiness(Health health) {
        this.health = health;
        health.holds(Health.Condition.RESPONSIVE);
    }

    synchronized void registered() {
        registered = true;
        wasRegistered = true;
        show();
    }

    synchronized void registrationLost() {
        registered = false;
        inSync = false;
        show();
    }

    /** @param outside number of partitions that the broker holds without being in their in-sync sets */
    synchronized void told(int outside) {
        told = true;
        inSync = outside == 0;
        show();
    }

    /** @param what makes no progress, according to the watchdog; empty if all is well */
    synchronized void stalled(Optional<String> what) {
        stall = what;
        show();
    }

    /** @param reason for which the cluster has demoted this broker; empty if it has not */
    synchronized void unresponsive(Optional<String> reason) {
        unresponsive = reason;
        show();
    }

    /** @param partitions that the broker is named to lead and that take no writes */
    synchronized void refusesToLead(int partitions) {
        refusedLeaderships = partitions;
        show();
    }

    synchronized void stopping() {
        stopping = true;
        health.stopping();
    }

    @Override
    public synchronized List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (stopping) {
            missing.add("the broker is stopping");
        }
        if (!registered) {
            missing.add("not registered in ZooKeeper");
        }
        if (!told) {
            missing.add("not told the cluster's state by a controller yet");
        }
        stall.ifPresent(missing::add);
        unresponsive.ifPresent(reason -> missing.add("the broker " + reason));
        if (refusedLeaderships > 0) {
            missing.add("cannot lead " + refusedLeaderships + " of its partitions; see the broker's log");
        }
        return missing;
    }

    synchronized BrokerState state() {
        if (stopping) {
            return BrokerState.STOPPING;
        }
        if (!registered) {
            return wasRegistered ? BrokerState.UNREGISTERED : BrokerState.STARTING;
        }
        return told ? BrokerState.RUNNING : BrokerState.WAITING;
    }

    /** Opens when the broker is ready for the first time. */
    CountDownLatch firstReady() {
        return firstReady;
    }

    private void show() {
        if (stopping) {
            return;
        }
        boolean ready = missing().isEmpty();
        show(Health.Condition.READY, ready);
        // Peers ping this one, so it must not depend on their own verdict.
        show(Health.Condition.RESPONSIVE, stall.isEmpty());
        // What it was told under an earlier registration may not hold any more.
        show(Health.Condition.IN_SYNC, ready && inSync);
        if (registered && told) {
            firstReady.countDown();
        }
    }

    private void show(Health.Condition condition, boolean holds) {
        if (holds) {
            health.holds(condition);
        } else {
            health.fails(condition);
        }
    }
}
