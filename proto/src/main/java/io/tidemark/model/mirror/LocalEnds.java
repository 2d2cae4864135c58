package io.tidemark.model.mirror;

import java.util.List;

/**
 * A partition of this cluster, as a cut-over needs to know it.
 *
 * @param transactions those that were open at the end of {@link LogEnds#epochEnd}, and are aborted or still open; by first offset
 */
public record LocalEnds(LogEnds ends, boolean isCompacted, List<Transaction> transactions) {
    /** One producer's transaction in one partition. */
    public record Transaction(long producerId, long firstOffset) {}

    public LocalEnds {
        transactions = List.copyOf(transactions);
    }

    public static LocalEnds unknown(String problem) {
        return new LocalEnds(LogEnds.unknown(problem), false, List.of());
    }
}
