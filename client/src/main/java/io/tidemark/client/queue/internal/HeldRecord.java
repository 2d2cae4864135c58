package io.tidemark.client.queue.internal;

import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;

/**
 * One delivery of a record.
 *
 * @param deliveries includes this one
 */
public record HeldRecord(TopicPartition partition, LogRecord record, int deliveries, Hold hold) {}
