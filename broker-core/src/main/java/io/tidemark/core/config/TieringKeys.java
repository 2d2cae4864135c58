package io.tidemark.core.config;

import java.util.Map;

/** The names of a topic's keys for tiered storage, and what the controller reads from stored overrides. Pure. */
public final class TieringKeys {
    public static final String ENABLE = "remote.storage.enable";
    public static final String COPY_DISABLE = "remote.log.copy.disable";
    public static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";
    public static final String LOCAL_MS = "local.retention.ms";
    public static final String LOCAL_BYTES = "local.retention.bytes";

    private TieringKeys() {}

    /** Whether the overrides ask for tiered storage. */
    public static boolean isEnabled(Map<String, String> overrides) {
        return value(overrides, ENABLE).equals("true");
    }

    /** Whether the overrides ask for the topic's tier to be deleted. A value that is not understood does not. */
    public static boolean asksForPurge(Map<String, String> overrides) {
        return value(overrides, ENABLE).equals("false")
                && value(overrides, DELETE_ON_DISABLE).equals("true");
    }

    private static String value(Map<String, String> overrides, String key) {
        return overrides.getOrDefault(key, "false").trim();
    }
}
