package io.tidemark.tiering.guard;

import io.tidemark.runtime.Clock;
import io.tidemark.tiering.store.StoreException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Judges a store by its calls: it is failing while all calls of one operation have failed for some time. Thread-safe. */
final class StoreHealth {
    /** One failure is no outage, and neither are the many that one broken connection or restart causes at once. */
    static final Duration FAILING_AFTER = Duration.ofSeconds(2);

    /** Callers repeat a failed call sooner, so after this time nobody needs the operation, and nothing would tell that it works again. */
    static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(30);

    private final Clock clock;
    private final Map<Operation, Integer> openCalls = new EnumMap<>(Operation.class);
    private final Map<Operation, Failures> failures = new EnumMap<>(Operation.class);

    /** Spares fetches the lock, while nothing has failed. */
    private volatile boolean mayBeFailing;

    private record Failures(long firstNs, long lastNs, StoreStatus status) {
        boolean lasted() {
            return lastNs - firstNs >= FAILING_AFTER.toNanos();
        }
    }

    StoreHealth(Clock clock) {
        this.clock = clock;
    }

    synchronized void onBegin(Operation operation) {
        forgetIfIdle(operation);
        openCalls.merge(operation, 1, Integer::sum);
    }

    synchronized void onSuccess(Operation operation) {
        openCalls.merge(operation, -1, Integer::sum);
        Failures ended = failures.remove(operation);
        if (ended != null && operation == Operation.GET) {
            // Gets never cease, because of the marker. What failed for the same reason as they did has recovered with
            // them.
            failures.values()
                    .removeIf(other -> ended.lasted()
                            && other.status().state() == ended.status().state());
        }
    }

    /** @param failure empty if it says nothing of the store */
    synchronized void onFailure(Operation operation, Optional<StoreException> failure) {
        openCalls.merge(operation, -1, Integer::sum);
        failure.ifPresent(cause -> {
            long now = clock.monotonicNs();
            mayBeFailing = true;
            Failures before = failures.get(operation);
            failures.put(operation, new Failures(before == null ? now : before.firstNs(), now, StoreStatus.of(cause)));
        });
    }

    /** The most specific of the lasting failures. */
    Optional<StoreStatus> failing() {
        return mayBeFailing ? judge() : Optional.empty();
    }

    private synchronized Optional<StoreStatus> judge() {
        Arrays.stream(Operation.values()).forEach(this::forgetIfIdle);
        mayBeFailing = !failures.isEmpty();
        return failures.values().stream()
                .filter(Failures::lasted)
                .map(Failures::status)
                .max(Comparator.comparing(StoreStatus::state));
    }

    private void forgetIfIdle(Operation operation) {
        Failures last = failures.get(operation);
        if (last != null
                && openCalls.getOrDefault(operation, 0) == 0
                && clock.monotonicNs() - last.lastNs() > FORGOTTEN_AFTER.toNanos()) {
            failures.remove(operation);
        }
    }
}
