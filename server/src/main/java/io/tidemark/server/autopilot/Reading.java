package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.model.BrokerReplicas;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The cluster at one time, as the planners see it.
 *
 * @param nanos monotonic time
 * @param reports by broker id, of the brokers that responded
 * @param pinned the topics that allow only a rebuild
 */
record Reading(
        long nanos,
        long wallMs,
        AutopilotView view,
        ClusterLayout layout,
        SortedMap<Integer, BrokerReplicas> reports,
        SortedSet<String> pinned) {}
