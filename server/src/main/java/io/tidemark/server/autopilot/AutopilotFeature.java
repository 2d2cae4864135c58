package io.tidemark.server.autopilot;

import io.tidemark.coordination.controller.ControllerLoop;
import io.tidemark.coordination.internal.BrokerVerdicts;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.internal.AutopilotSettings;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerEnvironment;
import io.tidemark.server.broker.BrokerFeature;
import io.tidemark.server.broker.RequestPorts;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.Steps;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.metadata.ClusterView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the autopilot in a broker. The accessors are thread-safe. */
public final class AutopilotFeature implements BrokerFeature {
    private final BrokerContext context;
    private volatile @Nullable Prepared prepared;
    private volatile @Nullable Running running;
    private volatile History history = History.EMPTY;
    private int pushedEpoch = Integer.MIN_VALUE;
    private List<Verdict> audited = List.of();

    private record Prepared(BrokerAssembly broker, EventLoop loop, Journal journal) {}

    private record Running(BrokerVerdicts verdicts, Autopilot autopilot) {}

    public AutopilotFeature(BrokerContext context) {
        this.context = context;
    }

    @Override
    public void beforeRequestLayer(BrokerAssembly broker, Transport.Inbound inbound, RequestPorts ports, Steps steps)
            throws StartFailure, InterruptedException {
        BrokerEnvironment environment = context.environment();
        EventLoops.Loop loop =
                steps.start("autopilot", () -> environment.loops().open("autopilot"), EventLoops.Loop::close);
        prepared = new Prepared(broker, loop, new Journal(inbound.audit(), environment.registry()));
        new AutopilotMeters(environment.registry(), this::snapshot)
                .register(environment.clock(), () -> history.inForce());
        context.health().add(() -> snapshot().map(Snapshot::findings).orElse(List.of()));
        context.health()
                .add(() -> AutopilotFindings.ofSilenceTimeout(
                        LiveConfig.autopilot(context.metadata().view().policy()), environment.unresponsiveTimeout()));
        context.health()
                .add(() -> broker.controller()
                        .state()
                        .map(state -> AutopilotFindings.ofEmptiedBrokers(state.policy()))
                        .orElse(List.of()));
    }

    @Override
    public void onControllerCreated(ControllerLoop controller) {
        BrokerEnvironment environment = context.environment();
        Prepared parts = Objects.requireNonNull(prepared);
        Autopilot.Ports ports = new Autopilot.Ports(
                parts.broker().identity().clusterId(),
                controller.autopilot(),
                controller::state,
                parts.broker().peers()::describeReplicas,
                parts.journal(),
                environment.taskFailures(),
                environment.budget().heapBytes());
        running = new Running(
                controller.verdicts(),
                new Autopilot(ports, parts.loop(), environment.clock(), () -> new Planners(environment.rules())));
        controller.verdicts().onChange(this::onVerdicts);
        afterPush();
    }

    @Override
    public synchronized void afterPush() {
        Running local = running;
        if (local == null) {
            return;
        }
        ClusterView view = context.metadata().view();
        AutopilotSettings settings = LiveConfig.autopilot(view.policy());
        if (view.controllerEpoch() != pushedEpoch
                || !settings.equals(local.verdicts().settings())) {
            pushedEpoch = view.controllerEpoch();
            local.verdicts().settingsAre(settings);
            local.autopilot().wake();
            auditVerdicts();
        }
    }

    public AutopilotApi api() {
        return new AutopilotApi(this::status);
    }

    /** With the plan; empty unless this broker is the controller. */
    public Optional<AutopilotStatus> status() {
        return Optional.ofNullable(running)
                .flatMap(local -> local.autopilot()
                        .snapshot()
                        .map(Snapshot::status)
                        .map(last -> new AutopilotStatus(
                                local.verdicts().settings().mode(),
                                last.readAtMs(),
                                last.holds(),
                                last.duties(),
                                local.verdicts().current(),
                                last.plan(),
                                history.merged(last.history()))));
    }

    private Optional<Snapshot> snapshot() {
        return Optional.ofNullable(running).flatMap(local -> local.autopilot().snapshot());
    }

    private synchronized void onVerdicts(List<Verdict> verdicts) {
        history = history.with(verdicts, context.environment().clock().wallMs());
        auditVerdicts();
    }

    /** Every broker reaches the verdicts, but only the controller acts on them. A silent controller is demoted by its successor. */
    private void auditVerdicts() {
        Prepared parts = Objects.requireNonNull(prepared);
        if (parts.broker().controller().state().isPresent()) {
            parts.journal().onVerdicts(audited, history.inForce());
            audited = history.inForce();
        } else {
            audited = List.of();
        }
    }
}
