package io.tidemark.server.settings;

import io.tidemark.groups.ConsumerTiming;
import io.tidemark.model.ConfigEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The session timeout and the heartbeat interval of one type of group. */
record TimingKeys(GroupKey session, GroupKey heartbeat) {
    /** Overrides that were stored under another broker's defaults must not make healthy members expire. */
    ConsumerTiming timing(Map<String, String> overrides) {
        int sessionMs = session.valueOf(overrides);
        return new ConsumerTiming(
                sessionMs, conflict(overrides).isPresent() ? Math.max(1, sessionMs / 3) : heartbeat.valueOf(overrides));
    }

    Optional<String> conflict(Map<String, String> overrides) {
        int sessionMs = session.valueOf(overrides);
        int heartbeatMs = heartbeat.valueOf(overrides);
        boolean isOverridden = overrides.containsKey(session.name()) || overrides.containsKey(heartbeat.name());
        return !isOverridden || heartbeatMs < sessionMs
                ? Optional.empty()
                : Optional.of(heartbeat.name() + " (" + heartbeatMs + ") must be less than " + session.name() + " ("
                        + sessionMs + ")");
    }

    List<ConfigEntry> describe(Map<String, String> overrides) {
        ConsumerTiming timing = timing(overrides);
        return List.of(
                heartbeat.entry(overrides, timing.heartbeatIntervalMs()),
                session.entry(overrides, timing.sessionTimeoutMs()));
    }
}
