package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import java.util.List;
import java.util.SortedMap;

/**
 * What one page of a search reads.
 *
 * @param topicId that the offsets belong to
 * @param notes sentences about what the ranges leave out
 */
record Plan(String topicId, SortedMap<Integer, Range> ranges, List<String> notes) {}
