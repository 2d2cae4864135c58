package io.tidemark.model.internal;

/**
 * A leader has committed a log whose last batch it had not written, so no batch shows that commit's epoch.
 *
 * @param leaderEpoch in which it committed
 * @param lastEpoch of the last batch that it committed
 * @param endOffset behind that batch
 */
public record InheritedCommit(int leaderEpoch, int lastEpoch, long endOffset) {}
