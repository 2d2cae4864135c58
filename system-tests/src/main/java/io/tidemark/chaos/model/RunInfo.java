package io.tidemark.chaos.model;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a run set out to do: {@code run.json}.
 *
 * @param durationMs for how long faults are planned
 * @param settings whatever else a reader needs to know, shown in the report as it is
 */
public record RunInfo(
        String scenario,
        long seed,
        long durationMs,
        Map<String, String> settings,
        WorkloadPlan workload,
        Promises promises) {
    /** Copies and sorts the settings. */
    public RunInfo {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        Objects.requireNonNull(workload, "workload");
        Objects.requireNonNull(promises, "promises");
    }
}
