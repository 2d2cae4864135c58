package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.TimeSearch;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.internal.tier.TierReader;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A leader's searches by time, in its tier and then in its local log. {@link TimeSearch.GivenUp} also means that the tier is not ready. */
final class TimeSearcher {
    private final Log log;
    private final ReplicaTier tier;

    TimeSearcher(Log log, ReplicaTier tier) {
        this.log = log;
        this.tier = tier;
    }

    /** As {@link Log#search}. */
    TimeSearch.Result search(TimeSearch search) {
        if (!tier.isTiered()) {
            return log.search(search);
        }
        TierReader reader = tier.reader();
        while (tier.knowsWholeLog() && reader != null) {
            long localStart = log.startOffset();
            long logStart = tier.logStartFor(localStart);
            TimeSearch.Result tiered = logStart < localStart
                    ? reader.search(
                            new TimeSearch(
                                    search.timestampMs(),
                                    Math.min(localStart, search.boundOffset()),
                                    search.isWanted()),
                            logStart)
                    : new TimeSearch.None();
            if (!(tiered instanceof TimeSearch.None)) {
                return tiered;
            }
            if (logStart < localStart && tierEndsBelow(Math.min(localStart, search.boundOffset()))) {
                // The record may be among lost ones, which no consumer skips until they are trimmed (R5).
                break;
            }
            TimeSearch.Result local = log.search(search);
            // Otherwise neither search has seen what was evicted between them.
            if (log.startOffset() == localStart) {
                return local;
            }
        }
        return new TimeSearch.GivenUp();
    }

    private boolean tierEndsBelow(long offset) {
        return tier.range().filter(range -> range.endOffset() < offset).isPresent();
    }

    /** The first of the records below the bound that have the largest timestamp. */
    TimeSearch.Result largestTimestamp(long boundOffset, BooleanSupplier isWanted) {
        TimeSearch.Result local = bisect(log::search, boundOffset, isWanted);
        if (!tier.isTiered() || local instanceof TimeSearch.GivenUp) {
            return local;
        }
        // Each step of a bisection would load a block, and this guess is wrong only if its record was deleted.
        long localMs = local instanceof TimeSearch.Found found ? found.timestampMs() : 0;
        long largestMs =
                Math.max(localMs, tier.range().map(TierRange::maxTimestampMs).orElse(0L));
        TimeSearch.Result guessed = search(new TimeSearch(largestMs, boundOffset, isWanted));
        return guessed instanceof TimeSearch.None ? bisect(this::search, boundOffset, isWanted) : guessed;
    }

    /**
     * Finds the largest timestamp in at most 64 searches; those above every segment's largest timestamp
     * read nothing. The segments' own maximum is not enough: its record may be deleted, compacted away or uncommitted.
     */
    private static TimeSearch.Result bisect(
            Function<TimeSearch, TimeSearch.Result> records, long boundOffset, BooleanSupplier isWanted) {
        TimeSearch.Result largest = new TimeSearch.None();
        long foundMs = -1;
        long atMostMs = Long.MAX_VALUE;
        while (foundMs < atMostMs) {
            long middleMs = (foundMs + 1 + atMostMs) >>> 1;
            TimeSearch.Result result = records.apply(new TimeSearch(middleMs, boundOffset, isWanted));
            if (result instanceof TimeSearch.Found found) {
                largest = found;
                foundMs = Math.max(middleMs, found.timestampMs());
            } else if (result instanceof TimeSearch.None) {
                atMostMs = middleMs - 1;
            } else {
                return result;
            }
        }
        return largest;
    }
}
