package io.tidemark.bench.costs;

import java.util.Map;
import java.util.TreeMap;

/** What the brokers did together. The names of the components are the keys of {@code costs.json}. */
record Cost(
        double systemCalls,
        Map<String, Double> systemCallsByName,
        double contextSwitches,
        double handOffs,
        double bytesAllocated) {
    private static final Cost NONE = new Cost(0, Map.of(), 0, 0, 0);

    Cost dividedBy(double divisor) {
        return NONE.plus(this, 1 / divisor);
    }

    /** Noise can leave a count below zero. */
    Cost less(Cost perSecond, double seconds) {
        return plus(perSecond, -seconds);
    }

    private Cost plus(Cost other, double times) {
        Map<String, Double> byName = new TreeMap<>(systemCallsByName);
        other.systemCallsByName.forEach((name, count) -> byName.merge(name, times * count, Double::sum));
        return new Cost(
                systemCalls + times * other.systemCalls,
                byName,
                contextSwitches + times * other.contextSwitches,
                handOffs + times * other.handOffs,
                bytesAllocated + times * other.bytesAllocated);
    }
}
