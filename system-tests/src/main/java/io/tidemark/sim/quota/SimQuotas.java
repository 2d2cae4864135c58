package io.tidemark.sim.quota;

import io.tidemark.coordination.broker.QuotaStore;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import io.tidemark.server.quota.Throttle;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.plan.QuotaStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The quotas of a run. Each broker process watches them with the {@link QuotaStore} that ships. An operator changes them at one broker
 * after the other, until all have what the plan says: a change may fail, come late, or be undone by a restore of ZooKeeper.
 */
public final class SimQuotas {
    private static final Duration RETRY = Duration.ofMillis(300);

    private final SimWorld world;
    private final List<SimHost> hosts;
    private final List<QuotaStep> steps;
    private final SortedMap<Integer, Watcher> watchers = new TreeMap<>();
    private final Set<Throttle.Kind> held = EnumSet.noneOf(Throttle.Kind.class);
    private final List<Violation> violations = new ArrayList<>();
    private List<ClientQuota> wanted = List.of();
    private int attempts;

    private record Watcher(SimProcess process, QuotaStore store, QuotaCheck check) {}

    /** @param steps with none, clients are anonymous and have no throttles */
    public SimQuotas(SimWorld world, SortedMap<Integer, SimHost> hosts, List<QuotaStep> steps) {
        this.world = world;
        this.hosts = List.copyOf(hosts.values());
        this.steps = List.copyOf(steps);
    }

    /** The times of the steps count from now. */
    public void start() {
        if (!isOn()) {
            return;
        }
        world.afterEach(this::afterEvent);
        for (QuotaStep step : steps) {
            var _ = world.scheduler().schedule(Duration.ofMillis(step.atMs()), () -> want(step));
        }
        var _ = world.scheduler().scheduleEvery(RETRY, this::alter);
    }

    /** Whether each process that listens has the quotas that the operator wants. */
    public boolean areAdopted() {
        return !isOn() || listening().allMatch(host -> checkOf(host).quotas().equals(wanted));
    }

    public QuotaCounts counts() {
        return new QuotaCounts(
                isOn() ? 1 : 0,
                held.contains(Throttle.Kind.PRODUCE) ? 1 : 0,
                held.contains(Throttle.Kind.FETCH) ? 1 : 0);
    }

    boolean isOn() {
        return !steps.isEmpty();
    }

    /** That of the process which runs there. */
    QuotaCheck checkOf(SimHost host) {
        return watcherOf(host).check();
    }

    void holding(SimHost broker, String clientId, Throttle.Kind kind, Duration wait) {
        held.add(kind);
        world.note(() ->
                "broker " + broker.id() + " holds a " + kind + " of " + clientId + " for " + wait.toMillis() + " ms");
    }

    /** Violations are thrown here, where no broker's code can catch them. */
    private void afterEvent() {
        if (!violations.isEmpty()) {
            throw violations.getFirst();
        }
        for (SimHost host : hosts) {
            if (host.process() != null) {
                watcherOf(host);
            }
        }
    }

    private Watcher watcherOf(SimHost host) {
        SimProcess process = host.running();
        Watcher known = watchers.get(host.id());
        if (known != null && known.process().equals(process)) {
            return known;
        }
        QuotaCheck check = new QuotaCheck(host.id(), process.brokerClock(), violations::add);
        QuotaStore store = process.watchQuotas(all -> {
            world.note(() -> "broker " + host.id() + " has the quotas " + all);
            check.adopt(all);
        });
        Watcher watcher = new Watcher(process, store, check);
        watchers.put(host.id(), watcher);
        return watcher;
    }

    private Stream<SimHost> listening() {
        return hosts.stream().filter(host -> host.process() != null);
    }

    private void want(QuotaStep step) {
        Map<QuotaKey, Double> values = new TreeMap<>();
        values.put(QuotaKey.PRODUCER_BYTE_RATE, (double) step.produceBytes());
        values.put(QuotaKey.CONSUMER_BYTE_RATE, (double) step.fetchBytes());
        values.values().removeIf(value -> value == 0);
        wanted = values.isEmpty() ? List.of() : List.of(new ClientQuota(entityOf(step.scope()), values));
        world.note(() -> "the operator wants the quotas " + wanted);
        alter();
    }

    private void alter() {
        if (areAdopted()) {
            return;
        }
        List<QuotaChange> changes = new ArrayList<>();
        for (QuotaStep.Scope scope : QuotaStep.Scope.values()) {
            changes.add(new QuotaChange(
                    entityOf(scope),
                    new TreeMap<>(),
                    EnumSet.of(QuotaKey.PRODUCER_BYTE_RATE, QuotaKey.CONSUMER_BYTE_RATE)));
        }
        wanted.forEach(
                quota -> changes.add(new QuotaChange(quota.entity(), quota.values(), EnumSet.noneOf(QuotaKey.class))));
        List<SimHost> brokers = listening().toList();
        SimHost broker = brokers.get(attempts++ % brokers.size());
        watcherOf(broker)
                .store()
                .alter(
                        changes,
                        false,
                        outcome -> world.note(() -> "broker " + broker.id() + " changes quotas: " + outcome.error()));
    }

    private static QuotaEntity entityOf(QuotaStep.Scope scope) {
        return switch (scope) {
            case USER -> QuotaEntity.ofClient(Part.DEFAULT, Part.ABSENT);
            case CLIENT -> QuotaEntity.ofClient(Part.ABSENT, Part.DEFAULT);
        };
    }
}
