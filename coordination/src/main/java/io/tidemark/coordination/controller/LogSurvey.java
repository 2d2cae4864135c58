package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Incarnation;
import io.tidemark.coordination.cluster.RestoreFence;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.PartitionState;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the replicas for their log ends before a cold controller's first write. A batch of a later epoch than ZooKeeper's shows a restore,
 * also on a broker whose mark does not. The wait for absent brokers lets them announce it before a stale replica is elected.
 *
 * <p>It ends when all have responded, when the wait is over, or when a process responds that an earlier controller has recorded: then the
 * cluster has not stopped, and a failover must not wait. Used once, on the session's loop.
 */
final class LogSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(LogSurvey.class);
    private static final Duration RETRY = Duration.ofMillis(100);

    /** So many times the wait for absent brokers. A process that has just started may take seconds for its first call. */
    private static final int WAITS_FOR_STARTED = 5;

    private final ControllerPorts ports;
    private final ClusterState loaded;
    private final Consumer<Boolean> done;
    private final BrokerWatch<BrokerRegistration> watch;
    private final SortedMap<Integer, List<BrokerCommands.LogQuery>> unanswered = new TreeMap<>();
    private SortedMap<Integer, BrokerRegistration> registered = new TreeMap<>();
    private Cancellable deadline = () -> {};
    private boolean waitsForAbsent = true;
    private boolean over;

    /** @param done is told whether a log is ahead of ZooKeeper */
    LogSurvey(ControllerPorts ports, ClusterState loaded, Consumer<Boolean> done) {
        this.ports = ports;
        this.loaded = loaded;
        this.done = done;
        this.watch = BrokerWatch.ofRegistrations(ports.session(), Runnable::run, this::onRegistrations);
    }

    void start(Duration waitForAbsent) {
        loaded.topics().values().forEach(topic -> topic.partitions().values().forEach(each -> add(each.state())));
        if (unanswered.isEmpty()) {
            finish(false);
            return;
        }
        deadline = ports.loop().schedule(waitForAbsent, () -> {
            waitsForAbsent = false;
            deadline = ports.loop().schedule(waitForAbsent.multipliedBy(WAITS_FOR_STARTED - 1), this::proceed);
            proceedUnlessAwaiting();
        });
        watch.start();
    }

    /** Reports nothing any more. */
    void cancel() {
        over = true;
        deadline.cancel();
        watch.close();
    }

    /**
     * Leaves out what may be ahead without a new restore: a fenced partition, and the old copy of an added replica. A mirror counts, because
     * it copies a batch only once its own epoch is above the source's.
     */
    private void add(PartitionState state) {
        if (RestoreFence.isFenced(state)) {
            return;
        }
        for (int id : state.replicas()) {
            if (!state.isCatchingUp(id)) {
                unanswered
                        .computeIfAbsent(id, first -> new ArrayList<>())
                        .add(new BrokerCommands.LogQuery(state.topicId(), state.partition()));
            }
        }
    }

    private void onRegistrations(SortedMap<Integer, BrokerRegistration> now) {
        SortedMap<Integer, BrokerRegistration> before = registered;
        registered = now;
        now.values().stream()
                .filter(broker -> !broker.equals(before.get(broker.id())))
                .forEach(this::ask);
        proceedUnlessAwaiting();
    }

    private void ask(BrokerRegistration broker) {
        List<BrokerCommands.LogQuery> logs = unanswered.get(broker.id());
        if (!over && logs != null && broker.equals(registered.get(broker.id()))) {
            ports.commands()
                    .describeLogEnds(broker, logs, answer -> ports.loop().execute(() -> onAnswer(broker, answer)));
        }
    }

    private void onAnswer(BrokerRegistration broker, BrokerCommands.@Nullable LogEnds answer) {
        if (over) {
            return;
        }
        if (answer != null && answer.ends().stream().anyMatch(this::isAhead)) {
            LOG.warn(
                    "ZooKeeper was restored from a backup: broker {} has records of a later leader epoch", broker.id());
            finish(true);
        } else if (answer == null || answer.brokerEpoch() != broker.brokerEpoch()) {
            // A process that has not registered yet has not compared its mark either.
            ports.loop().schedule(RETRY, () -> ask(broker));
        } else if (isRecorded(broker)) {
            finish(false);
        } else {
            unanswered.remove(broker.id());
            proceedUnlessAwaiting();
        }
    }

    private void proceedUnlessAwaiting() {
        if (unanswered.keySet().stream().noneMatch(id -> waitsForAbsent || hasStarted(id))) {
            proceed();
        }
    }

    private boolean hasStarted(int brokerId) {
        BrokerRegistration broker = registered.get(brokerId);
        return brokerId == ports.brokerId() || (broker != null && !isRecorded(broker));
    }

    private void proceed() {
        if (!unanswered.isEmpty()) {
            LOG.info("starting without the log ends of brokers {}", unanswered.keySet());
        }
        finish(false);
    }

    private boolean isAhead(BrokerCommands.LogEndAnswer end) {
        VersionedState known = loaded.partition(end.partition());
        return known != null && end.present() && end.lastEpoch() > known.state().leaderEpoch();
    }

    private boolean isRecorded(BrokerRegistration broker) {
        Incarnation recorded = loaded.incarnations().get(broker.id());
        return recorded != null && recorded.registration().processNonce() == broker.processNonce();
    }

    private void finish(boolean isRestored) {
        cancel();
        done.accept(isRestored);
    }
}
