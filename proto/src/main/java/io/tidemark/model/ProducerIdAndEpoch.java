package io.tidemark.model;

/** One instance of a producer. A greater epoch fences the lower ones of the same id. */
public record ProducerIdAndEpoch(long id, short epoch) {}
