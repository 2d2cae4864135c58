package io.tidemark.groups.shell;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** A gauge for each state. They show the last count, so that a scrape never waits for the loop. */
public final class StateGauges<S extends Enum<S>> {
    private volatile Map<S, Integer> counts = new HashMap<>();

    public StateGauges(MeterRegistry registry, String name, String description, S[] states) {
        for (S state : states) {
            Gauge.builder(name, () -> counts.getOrDefault(state, 0))
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .description(description)
                    .register(registry);
        }
    }

    public void count(Stream<S> states) {
        Map<S, Integer> next = new HashMap<>();
        states.forEach(state -> next.merge(state, 1, Integer::sum));
        counts = next;
    }
}
