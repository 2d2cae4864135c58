package io.tidemark.model;

/**
 * A topic's objects in the bucket that are yet to be deleted, because the topic was deleted or its tiering disabled.
 *
 * @param topic the name that it had
 * @param partitions how many it had
 * @param generation the objects of this and all lower generations are deleted, unless a higher one has taken them over
 * @param sinceMs wall time at which the purge was recorded
 */
public record TierPurge(TopicId topicId, String topic, int partitions, int generation, long sinceMs) {}
