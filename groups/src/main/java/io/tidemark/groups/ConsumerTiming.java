package io.tidemark.groups;

/** How long the session of a KIP-848 member lasts, and how often the member is told to renew it. */
public record ConsumerTiming(int sessionTimeoutMs, int heartbeatIntervalMs) {}
