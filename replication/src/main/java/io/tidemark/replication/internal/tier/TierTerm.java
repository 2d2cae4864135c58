package io.tidemark.replication.internal.tier;

/**
 * One role of a tiered replica. A leader that waits for its tier keeps its term when it begins to serve.
 *
 * @param number counts the replica's terms, since a role may stop and start again in one leader epoch
 */
public record TierTerm(long number, int generation, int leaderEpoch, boolean isLeader) {}
