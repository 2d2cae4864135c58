package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterMachine;
import io.tidemark.coordination.cluster.ClusterSettings;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Decision;
import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.internal.AutopilotControl;
import io.tidemark.coordination.internal.BrokerVerdicts;
import io.tidemark.coordination.internal.StoreAccess;
import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.coordination.zookeeper.ZkContent.Controller;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.internal.FollowerTimings;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller of one broker: it stands for election and, while elected, handles events one at a time. It is a shell;
 * {@link ClusterMachine} makes the decisions. Methods may be called from any thread and do not block; callbacks run on
 * the controller's loop.
 */
public final class ControllerLoop implements ControllerElection.Listener {
    /** The response of a broker that is not, or no longer, the controller. The request's outcome is unknown. */
    public static final Answer NOT_CONTROLLER =
            new Answer.Refused(ErrorCode.NOT_CONTROLLER, "this broker is not the controller");

    private static final Logger LOG = LoggerFactory.getLogger(ControllerLoop.class);
    private static final int MAX_OPEN_REQUESTS = 10_000;
    private static final Duration RELOAD_PAUSE = Duration.ofMillis(500);

    private final ControllerPorts ports;
    private final ClusterSettings settings;
    private final ClusterMachine machine;
    private final Listener listener;
    private final ControllerElection election;
    private final ProbePace pace = new ProbePace();
    private final @Nullable DeadController deadController;

    /** Set on the loop; any thread may read its committed state. */
    private volatile @Nullable Term term;

    private @Nullable HealthMonitor monitor;
    private SortedMap<Integer, Impairment> impairments = new TreeMap<>();
    private SortedMap<Integer, StoreReport> stores = new TreeMap<>();
    private final BrokerVerdicts verdicts = new BrokerVerdicts();
    private volatile @Nullable StoreAccess store;
    private volatile FollowerTimings timings = threshold -> new TreeMap<>();
    private @Nullable BrokerWatch<BrokerRegistration> brokers;
    private @Nullable DeadBrokers deadBrokers;
    private UnreadableNodes unreadable = new UnreadableNodes();
    private Cancellable reload = () -> {};
    private Cancellable survey = () -> {};
    private long lastToken;
    private boolean stopped;
    /** Incremented at each election and resignation, so that a state loaded for an earlier term is dropped. */
    private long office;

    /** Null, unless {@link SafetyRule#TERM_STARTS_FROM_ZOOKEEPER} is waived. */
    private @Nullable ClusterState remembered;

    /** Receives controller events, on the controller's loop. */
    public interface Listener {
        /** Reports the current controller, which may be this broker; null while none is known. */
        void controllerIs(@Nullable Controller controller);

        /** This broker has become the controller and has loaded the state. */
        void tookOffice(int controllerEpoch);

        /** Reports an event that is worth counting. */
        void noticed(Notice notice);

        /** Whether this process has not yet heard from any controller, as after a stop of the whole cluster. */
        default boolean isColdStart() {
            return false;
        }

        /** The highest storage format of the cluster that this broker has seen. */
        default int storageFormat() {
            return StorageFormat.FIRST;
        }

        /** Called after each committed decision that leaves {@linkplain ClusterState#purges purges} to carry out. */
        default void purgesPending() {}

        /** Called when a decision changes leaders. The returned task runs if and when the decision is committed. */
        default Runnable electing() {
            return () -> {};
        }
    }

    public ControllerLoop(ControllerPorts ports, ClusterSettings settings, Listener listener) {
        this.ports = ports;
        this.settings = settings;
        this.machine = new ClusterMachine(settings);
        this.listener = listener;
        this.election = new ControllerElection(
                ports.session(), ports.loop(), ports.brokerId(), ports.peer(), this, settings.rules());
        FailureDetection detection = ports.detection();
        this.deadController = detection == null ? null : new DeadController(ports, detection, election);
    }

    /** Stands for election from now on, unless it was stopped. */
    public void start() {
        ports.loop().execute(() -> {
            if (!stopped) {
                election.start();
            }
        });
    }

    /** Starts to detect brokers that are registered but cannot serve, until {@link #stop}. Call at most once. */
    public void monitorHealth(HealthMonitor.Setup setup) {
        ports.loop().execute(() -> {
            monitor = new HealthMonitor(ports, setup, this);
            monitor.start();
        });
    }

    /** Lets the monitor cover the store of tiered topics. Call before {@link #monitorHealth}. Not part of the API. */
    public void monitorStore(StoreAccess access) {
        store = access;
    }

    /** Lets the monitor report slow followers. Call before {@link #monitorHealth}. Not part of the API. */
    public void monitorFollowers(FollowerTimings ofLeaders) {
        timings = ofLeaders;
    }

    FollowerTimings timings() {
        return timings;
    }

    /** Which brokers this one finds silent or slow, whether or not it is the controller. Not part of the API. */
    public BrokerVerdicts verdicts() {
        return verdicts;
    }

    SafetyRules rules() {
        return settings.rules();
    }

    @Nullable
    StoreAccess store() {
        return store;
    }

    /** The brokers' reports of one round; on the loop. */
    void storesAre(SortedMap<Integer, StoreReport> latest) {
        boolean matters = !latest.equals(stores)
                || latest.values().stream().anyMatch(each -> !each.successors().isEmpty());
        stores = latest;
        Term current = term;
        if (current != null && matters) {
            current.handle(new ClusterEvent.StoresReported(latest));
        }
    }

    /** The monitor's verdict of one round; on the loop. */
    void impairmentsAre(SortedMap<Integer, Impairment> latest) {
        boolean matters = !latest.equals(impairments)
                || latest.values().stream().anyMatch(each -> each.level() == Impairment.Level.UNRESPONSIVE);
        impairments = latest;
        Term current = term;
        if (current != null && matters) {
            current.handle(new ClusterEvent.BrokersImpaired(latest));
        }
    }

    /**
     * Takes over from another controller if {@code unfit} matches it; on the loop. That controller is not asked,
     * because its thread may be stuck.
     */
    void replaceControllerIf(IntPredicate unfit) {
        Controller other = election.watched();
        if (other != null && unfit.test(other.brokerId())) {
            LOG.warn("the controller, broker {}, is unresponsive or unreachable: taking over", other.brokerId());
            election.takeOver(other);
        }
    }

    /**
     * Warms up the controller's code, since a process's first term is otherwise slow ({@link ControllerWarmup}). Does
     * nothing on the active controller.
     */
    public void rehearse() {
        ports.loop().execute(() -> {
            if (term == null) {
                ControllerWarmup.start(ports.session(), machine, listener.storageFormat());
            }
        });
    }

    /** Resigns, and stops standing for election. */
    public void stop() {
        ports.loop().execute(() -> {
            stopped = true;
            if (monitor != null) {
                monitor.stop();
            }
            election.stop();
            endTerm();
        });
    }

    /**
     * Submits a request. A broker that is not the controller responds with NOT_CONTROLLER at once. One that ceases to
     * be the controller gives its pending requests the same response, and their outcome is then unknown.
     *
     * @param request creates the event from the token that it is given
     */
    public void request(LongFunction<ClusterEvent.Request> request, Consumer<Answer> answer) {
        ports.loop().execute(() -> {
            Term current = term;
            if (current == null) {
                answer.accept(NOT_CONTROLLER);
            } else if (current.openRequests() >= MAX_OPEN_REQUESTS) {
                answer.accept(new Answer.Refused(
                        ErrorCode.THROTTLED, "the controller already has " + MAX_OPEN_REQUESTS + " pending requests"));
            } else {
                ClusterEvent.Request event = request.apply(++lastToken);
                unreadable.refusal(event).ifPresentOrElse(answer, () -> current.request(event, answer));
            }
        });
    }

    /** What the autopilot in this broker may ask of it. Not part of the API. */
    public AutopilotControl autopilot() {
        return new AutopilotPort(this, ports);
    }

    /** The committed state while this broker is the controller; empty otherwise. */
    public Optional<ClusterState> state() {
        return Optional.ofNullable(term).map(Term::committed);
    }

    /** Handles a broker's report that its disk failed. */
    public void brokerStorageFailed(int brokerId, long brokerEpoch) {
        event(new ClusterEvent.BrokerStorageFailed(brokerId, brokerEpoch));
    }

    /** Handles the end of the push stream to that broker epoch, when this broker did not close it. */
    public void brokerStreamBroke(int brokerId, long brokerEpoch) {
        ports.loop().execute(() -> {
            DeadBrokers current = deadBrokers;
            if (current != null) {
                current.streamBroke(brokerId, brokerEpoch);
            }
        });
    }

    /** Handles the end of a controller's push stream to this broker. */
    public void controllerStreamEnded() {
        if (deadController != null) {
            ports.loop().execute(deadController::streamEnded);
        }
    }

    /** Triggers the return of leaderships to preferred leaders. */
    public void preferredElectionDue() {
        event(new ClusterEvent.PreferredElectionDue());
    }

    private void event(ClusterEvent event) {
        ports.loop().execute(() -> {
            Term current = term;
            if (current != null) {
                current.handle(event);
            }
        });
    }

    @Override
    public void elected(Mandate mandate) {
        LOG.info("broker {} is the controller with epoch {}", ports.brokerId(), mandate.controllerEpoch());
        office++;
        load(mandate);
    }

    @Override
    public void resigned() {
        LOG.info("broker {} is no longer the controller", ports.brokerId());
        endTerm();
    }

    @Override
    public void controllerIs(@Nullable Controller controller) {
        listener.controllerIs(controller);
    }

    private void load(Mandate mandate) {
        long mine = office;
        TermStart start = new TermStart(ports, mandate, machine.rules());
        new StateLoader(ports.session(), mandate, listener.storageFormat(), loaded -> {
                    if (mine != office) {
                        return;
                    }
                    if (loaded instanceof StateLoader.Loaded.State state) {
                        prepare(mandate, state, start);
                        return;
                    }
                    if (loaded instanceof StateLoader.Loaded.Failed failed) {
                        LOG.error("the controller cannot start: {}", failed.problem());
                    } else if (loaded instanceof StateLoader.Loaded.Disconnected lost) {
                        LOG.warn("the controller cannot start: {}", lost.problem());
                    }
                    reload = ports.loop().schedule(RELOAD_PAUSE, () -> {
                        if (mine == office) {
                            load(mandate);
                        }
                    });
                })
                .start();
    }

    private void prepare(Mandate mandate, StateLoader.Loaded.State loaded, TermStart start) {
        unreadable = loaded.unreadable();
        unreadable.notices().forEach(this::noticed);
        StateStore store = new StateStore(ports.session(), mandate, loaded.carried(), settings);
        ClusterState state =
                remembered == null ? loaded.state() : loaded.state().remembering(remembered);
        long mine = office;
        Runnable onOver = () -> {
            if (mine == office) {
                election.resign();
            }
        };
        Consumer<Decision> onPrepared = prepared -> {
            if (mine == office) {
                prepared.notices().forEach(this::noticed);
                begin(mandate, store, prepared.next(), onOver);
            }
        };
        if (!loaded.rollback().isEmpty()) {
            LOG.info("removing the partitions that an earlier controller had not finished creating");
        }
        store.commitParts(loaded.rollback(), outcome -> {
            if (outcome != StateStore.Outcome.COMMITTED) {
                onOver.run();
            } else if (mine == office && listener.isColdStart()) {
                Runnable proceed = () -> start.prepare(store, state, unreadable, true, onPrepared, onOver);
                survey = start.survey(state, settings.sessionTimeout(), proceed, onOver);
            } else if (mine == office) {
                start.prepare(store, state, unreadable, false, onPrepared, onOver);
            }
        });
    }

    private void begin(Mandate mandate, StateStore store, ClusterState state, Runnable onOver) {
        Term begun = new Term(
                ports,
                new Term.Office(mandate, machine, onOver, this::noticed, listener::electing, listener::purgesPending),
                store,
                state);
        term = begun;
        FailureDetection detection = ports.detection();
        deadBrokers = detection == null ? null : new DeadBrokers(ports, detection, mandate, begun, pace);
        listener.tookOffice(mandate.controllerEpoch());
        if (!impairments.isEmpty()) {
            begun.handle(new ClusterEvent.BrokersImpaired(impairments));
        }
        if (!stores.isEmpty()) {
            begun.handle(new ClusterEvent.StoresReported(stores));
        }
        BrokerWatch<BrokerRegistration> watch = BrokerWatch.ofRegistrations(
                ports.session(), Runnable::run, registrations -> brokersChanged(begun, registrations));
        brokers = watch;
        watch.start();
    }

    private void brokersChanged(Term begun, SortedMap<Integer, BrokerRegistration> registrations) {
        begun.handle(new ClusterEvent.BrokersChanged(unreadable.usable(registrations)));
        DeadBrokers suspicions = deadBrokers;
        if (deadController != null && suspicions != null) {
            deadController.takeProven().ifPresent(suspicions::isProven);
        }
    }

    private void noticed(Notice notice) {
        switch (notice.kind()) {
            case UNREADABLE_NODE -> LOG.error("{}: {}", notice.kind(), notice.text());
            case RECOVERY_ELECTION, UNCLEAN_ELECTION -> LOG.warn("{}: {}", notice.kind(), notice.text());
            case CAPACITY_REACHED ->
                // Debug level: clients can cause these at any rate, and get the same text in their response.
                LOG.debug("{}: {}", notice.kind(), notice.text());
            default -> LOG.info("{}: {}", notice.kind(), notice.text());
        }
        listener.noticed(notice);
    }

    private void endTerm() {
        office++;
        reload.cancel();
        survey.cancel();
        BrokerWatch<BrokerRegistration> watch = brokers;
        if (watch != null) {
            watch.close();
            brokers = null;
        }
        DeadBrokers suspicions = deadBrokers;
        if (suspicions != null) {
            suspicions.close();
            deadBrokers = null;
        }
        Term ended = term;
        if (ended != null) {
            term = null;
            remembered = machine.rules().keeps(SafetyRule.TERM_STARTS_FROM_ZOOKEEPER) ? null : ended.committed();
            ended.end();
        }
    }
}
