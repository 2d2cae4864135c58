package io.tidemark.server.broker;

import io.tidemark.server.http.Readiness;
import io.tidemark.server.status.BrokerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Whether this broker is registered, has the cluster's state, and is in sync with its leaders. Thread-safe. */
public final class BrokerReadiness implements Readiness {
    private final BrokerObserver observer;
    private final CompletableFuture<Boolean> firstReady = new CompletableFuture<>();
    private boolean registered;
    private boolean wasRegistered;
    private boolean hasState;
    private boolean inSync;
    private int refusedLeaderships;
    private boolean stopping;
    private Optional<String> stall = Optional.empty();
    private Optional<String> unresponsive = Optional.empty();

    BrokerReadiness(BrokerObserver observer) {
        this.observer = observer;
        observer.conditionIs(BrokerObserver.Condition.RESPONSIVE, true);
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
    synchronized void stateReceived(int outside) {
        hasState = true;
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
        observer.stopping();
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
        if (!hasState) {
            missing.add("no cluster state received from a controller yet");
        }
        stall.ifPresent(missing::add);
        unresponsive.ifPresent(reason -> missing.add("the broker " + reason));
        if (refusedLeaderships > 0) {
            missing.add("cannot lead " + refusedLeaderships + " of its partitions; see the broker's log");
        }
        return missing;
    }

    public synchronized BrokerState state() {
        if (stopping) {
            return BrokerState.STOPPING;
        }
        if (!registered) {
            return wasRegistered ? BrokerState.UNREGISTERED : BrokerState.STARTING;
        }
        return hasState ? BrokerState.RUNNING : BrokerState.WAITING;
    }

    /** Runs the task when the broker is first registered and has the cluster's state; at once if that has happened. */
    public void whenFirstReady(Runnable task) {
        var _ = firstReady.thenRun(task);
    }

    private void show() {
        if (stopping) {
            return;
        }
        boolean ready = missing().isEmpty();
        observer.conditionIs(BrokerObserver.Condition.READY, ready);
        // Peers ping this one, so it must not depend on their own verdict.
        observer.conditionIs(BrokerObserver.Condition.RESPONSIVE, stall.isEmpty());
        // State received under an earlier registration may not hold any more.
        observer.conditionIs(BrokerObserver.Condition.IN_SYNC, ready && inSync);
        if (registered && hasState) {
            firstReady.complete(true);
        }
    }
}
