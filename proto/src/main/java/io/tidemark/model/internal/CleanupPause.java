package io.tidemark.model.internal;

import io.tidemark.model.BrokerPolicy;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The override of the cluster that stops retention and compaction of users' topics. A restore of ZooKeeper sets it, because the backup's
 * settings may delete what later ones kept (I23). Only an operator takes it away. Pure.
 */
public final class CleanupPause {
    public static final String KEY = "log.cleanup.paused";

    /** For messages. */
    public static final String END_COMMAND = "tidemark config unset cluster " + KEY;

    private CleanupPause() {}

    /** A value that is not understood pauses too. */
    public static boolean isIn(BrokerPolicy policy) {
        String value = policy.configsOf(BrokerPolicy.CLUSTER).get(KEY);
        return value != null && !value.trim().equalsIgnoreCase("false");
    }

    /** The policy with the pause. */
    public static BrokerPolicy addedTo(BrokerPolicy policy) {
        SortedMap<String, String> overrides = new TreeMap<>(policy.configsOf(BrokerPolicy.CLUSTER));
        overrides.put(KEY, "true");
        return policy.withConfigs(BrokerPolicy.CLUSTER, overrides);
    }
}
