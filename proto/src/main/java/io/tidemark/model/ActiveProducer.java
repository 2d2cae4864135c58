package io.tidemark.model;

/**
 * What a partition knows of a producer. Each number is -1 where it is unknown or there is none.
 *
 * @param lastTimestampMs of its last batch or marker
 * @param coordinatorEpoch of its last marker
 * @param openTxnFirstOffset where its open transaction begins
 */
public record ActiveProducer(
        ProducerIdAndEpoch producer,
        int lastSequence,
        long lastTimestampMs,
        int coordinatorEpoch,
        long openTxnFirstOffset) {}
