package io.tidemark.server.autopilot;

import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.Finding;
import java.util.List;

/**
 * What the autopilot's last round has left for requests, health and metrics.
 *
 * @param nextDueNanos monotonic time at which the next round begins
 * @param status without verdicts, which change between rounds
 */
record Snapshot(int controllerEpoch, long nextDueNanos, AutopilotStatus status, List<Finding> findings) {}
