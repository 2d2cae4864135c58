package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterMachine;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Command;
import io.tidemark.coordination.cluster.Decision;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ClusterUpdate.DeletedTopic;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.runtime.Cancellable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One controller's term. It decides events one at a time on the latest decided state, and pipelines their writes. Each
 * decision is adopted and carried out, in order, once its writes are committed. Runs on the controller's loop.
 */
final class Term implements UpdateSource, Pushes.Outcome {
    private static final Logger LOG = LoggerFactory.getLogger(Term.class);

    private final ControllerPorts ports;
    private final Mandate mandate;
    private final ClusterMachine machine;
    private final WriteQueue writes;
    private final Pushes pushes;
    private final CommandRunner runner;
    private final Runnable onOver;
    private final Consumer<Notice> onNotice;
    private final Supplier<Runnable> electing;
    private final Runnable onPurges;

    /** The latest decided state, on which the next event is decided. */
    private ClusterState decided;
    /** The latest committed state, which is pushed to brokers. Any thread may read it. */
    private volatile ClusterState committed;

    /** Of {@link #committed}. */
    private SharedUpdates updates;

    private final Deque<Pending> pending = new ArrayDeque<>();
    private final SortedMap<Command.TimerKey, Cancellable> timers = new TreeMap<>(CommandRunner.TIMER_ORDER);
    private final SortedMap<Long, Consumer<Answer>> requests = new TreeMap<>();
    private boolean over;

    private static final class Pending {
        private final Decision decision;
        private boolean committed;

        Pending(Decision decision) {
            this.decision = decision;
        }
    }

    /** What a term needs besides its ports. */
    record Office(
            Mandate mandate,
            ClusterMachine machine,
            Runnable onOver,
            Consumer<Notice> onNotice,
            Supplier<Runnable> electing,
            Runnable onPurges) {}

    Term(ControllerPorts ports, Office office, StateStore store, ClusterState loaded) {
        this.ports = ports;
        this.mandate = office.mandate();
        this.machine = office.machine();
        this.onOver = office.onOver();
        this.onNotice = office.onNotice();
        this.electing = office.electing();
        this.onPurges = office.onPurges();
        this.writes = new WriteQueue(store::commit);
        this.decided = loaded;
        this.committed = loaded;
        this.updates = new SharedUpdates(loaded, ports.brokerId());
        this.pushes = new Pushes(mandate, ports.brokerId(), ports.commands(), ports.loop(), this, this);
        this.runner = new CommandRunner(ports, this);
    }

    ClusterState committed() {
        return committed;
    }

    Pushes pushes() {
        return pushes;
    }

    /** Decides a request. The response follows the commit, or is NOT_CONTROLLER if the term ends first. */
    void request(ClusterEvent.Request request, Consumer<Answer> answer) {
        requests.put(request.token(), answer);
        handle(request);
    }

    int openRequests() {
        return requests.size();
    }

    /** Decides an event and sends its writes. */
    void handle(ClusterEvent event) {
        if (over) {
            return;
        }
        Decision decision = machine.decide(decided, event, ports.clock().earliestWallMs(), monotonicMs());
        Runnable onCommitted = changesLeaders(decision) ? electing.get() : () -> {};
        decided = decision.next();
        Pending entry = new Pending(decision);
        pending.add(entry);
        Consumer<StateStore.Outcome> onOutcome = outcome -> {
            if (outcome == StateStore.Outcome.COMMITTED) {
                entry.committed = true;
                onCommitted.run();
                adopt();
            } else if (!machine.rules().keeps(SafetyRule.DOUBT_ENDS_TERM)) {
                pending.clear();
                decided = committed;
            } else if (!over) {
                LOG.warn(
                        "a ZooKeeper write in controller epoch {} was rejected or lost: resigning",
                        mandate.controllerEpoch());
                onOver.run();
            }
        };
        if (event instanceof ClusterEvent.IsrProposed) {
            writes.commitBatched(decision.writes(), onOutcome);
        } else {
            writes.commit(decision.writes(), onOutcome);
        }
    }

    private long monotonicMs() {
        return machine.rules().keeps(SafetyRule.GONE_BY_MONOTONIC_TIME)
                ? TimeUnit.NANOSECONDS.toMillis(ports.clock().monotonicNs())
                : ports.clock().wallMs();
    }

    private boolean changesLeaders(Decision decision) {
        for (StateWrite write : decision.writes()) {
            if (write instanceof StateWrite.PutPartitionState put) {
                VersionedState before = decided.partition(put.state().partition());
                if (before != null && before.state().leader() != put.state().leader()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Ends the term: stops timers and pushes, and fails pending requests with NOT_CONTROLLER. */
    void end() {
        over = true;
        writes.clear();
        pushes.close();
        timers.values().forEach(Cancellable::cancel);
        timers.clear();
        List<Consumer<Answer>> waiting = new ArrayList<>(requests.values());
        requests.clear();
        waiting.forEach(answer -> answer.accept(ControllerLoop.NOT_CONTROLLER));
    }

    void resign() {
        LOG.info("resigning from controller epoch {} at an operator's request", mandate.controllerEpoch());
        onOver.run();
    }

    void startTimer(Command.StartTimer timer) {
        cancelTimer(timer.key());
        timers.put(timer.key(), ports.loop().schedule(timer.delay(), () -> {
            timers.remove(timer.key());
            handle(timer.event().firedAt(ports.clock().wallMs()));
        }));
    }

    void cancelTimer(Command.TimerKey key) {
        Cancellable timer = timers.remove(key);
        if (timer != null) {
            timer.cancel();
        }
    }

    void reply(long token, Answer answer) {
        Optional.ofNullable(requests.remove(token)).ifPresent(waiting -> waiting.accept(answer));
    }

    private void adopt() {
        while (!over && !pending.isEmpty() && pending.peek().committed) {
            Decision decision = pending.remove().decision;
            committed = decision.next();
            updates = new SharedUpdates(committed, ports.brokerId());
            decision.notices().forEach(onNotice);
            decision.commands().forEach(runner::run);
            if (!committed.isStarting() && !committed.purges().isEmpty()) {
                onPurges.run();
            }
        }
    }

    @Override
    public ClusterUpdate full() {
        return updates.full();
    }

    @Override
    public ClusterUpdate delta(SortedMap<String, SortedSet<Integer>> partitions, List<DeletedTopic> deletions) {
        return updates.delta(partitions, deletions);
    }

    @Override
    public void deletionsApplied(BrokerRegistration broker, List<DeletedTopic> topics) {
        handle(new ClusterEvent.DeletionsApplied(
                broker.id(),
                broker.brokerEpoch(),
                topics.stream().map(DeletedTopic::id).toList()));
    }

    @Override
    public void copiesDeleted(int brokerId, List<PartitionState> told) {
        handle(new ClusterEvent.CopiesDeleted(brokerId, told));
    }

    @Override
    public void deposed(int brokerId) {
        LOG.warn("broker {} has seen a controller epoch newer than {}: resigning", brokerId, mandate.controllerEpoch());
        onOver.run();
    }
}
