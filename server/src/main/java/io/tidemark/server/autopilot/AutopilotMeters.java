package io.tidemark.server.autopilot;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.runtime.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The autopilot's gauges. All are 0 on a broker that is not the controller. */
final class AutopilotMeters {
    private final MeterRegistry registry;
    private final Supplier<Optional<Snapshot>> snapshot;

    AutopilotMeters(MeterRegistry registry, Supplier<Optional<Snapshot>> snapshot) {
        this.registry = registry;
        this.snapshot = snapshot;
    }

    void register(Clock clock, Supplier<List<Verdict>> verdicts) {
        for (Verdict.Kind kind : Verdict.Kind.values()) {
            gauge(
                            "tidemark.autopilot.brokers",
                            now -> verdicts.get().stream()
                                    .filter(each -> each.kind() == kind)
                                    .count())
                    .description("brokers with this verdict, demoted or not")
                    .tag("verdict", DutyReport.word(kind))
                    .register(registry);
        }
        for (Mode mode : Mode.values()) {
            gauge("tidemark.autopilot.mode", now -> now.status().mode() == mode ? 1 : 0)
                    .description("1 for the autopilot's mode")
                    .tag("mode", DutyReport.word(mode))
                    .register(registry);
        }
        for (State state : State.values()) {
            gauge(
                            "tidemark.autopilot.duties",
                            now -> duties(now)
                                    .filter(each -> each.state() == state)
                                    .count())
                    .description("the autopilot's duties in this state")
                    .tag("state", DutyReport.word(state))
                    .register(registry);
        }
        for (Duty duty : Duty.values()) {
            gauge(
                            "tidemark.autopilot.moves",
                            now -> duties(now)
                                    .filter(each -> each.duty() == duty)
                                    .mapToInt(DutyStatus::moves)
                                    .sum())
                    .description("moves that a duty advises or has open")
                    .tag("duty", DutyReport.word(duty))
                    .register(registry);
        }
        gauge("tidemark.autopilot.holds", now -> now.status().holds().size())
                .description("reasons for which the autopilot holds still")
                .register(registry);
        gauge("tidemark.autopilot.round.overdue", now -> Math.max(0, clock.monotonicNs() - now.nextDueNanos()) / 1e9)
                .description("for how long the autopilot's next round has been due without ending")
                .baseUnit("seconds")
                .register(registry);
    }

    private Gauge.Builder<Supplier<Number>> gauge(String name, ToDoubleFunction<Snapshot> value) {
        return Gauge.builder(
                name, () -> snapshot.get().map(value::applyAsDouble).orElse(0.0));
    }

    private static Stream<DutyStatus> duties(Snapshot now) {
        return now.status().duties().stream();
    }
}
