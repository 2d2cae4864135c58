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
    /** The key of the settings that a run with TLS, SASL and ACLs has. */
    public static final String SECURE = "secure";

    /** The key of the settings that names the second distribution of a run with two versions. */
    public static final String BESIDE = "beside";

    /** Copies and sorts the settings. */
    public RunInfo {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        Objects.requireNonNull(workload, "workload");
        Objects.requireNonNull(promises, "promises");
    }

    /** Whether the cluster has TLS, SASL and ACLs. */
    public boolean isSecure() {
        return settings.containsKey(SECURE);
    }

    /** Whether its brokers run two versions. */
    public boolean hasTwoVersions() {
        return settings.containsKey(BESIDE);
    }
}
