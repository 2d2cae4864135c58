package io.tidemark.client.admin;

import io.tidemark.model.TxnDescription;
import java.util.List;
import java.util.Optional;

/**
 * The transactional ids of a cluster, in order, without their partitions.
 *
 * @param problems why ids may be missing; empty if the list is complete
 * @param leadersChecked false if the caller may not describe the transaction topic; a partition of it without a leader then goes unnoticed
 */
public record TransactionList(List<TxnDescription> transactions, List<String> problems, boolean leadersChecked) {
    /** The open transaction of a producer id, which its coordinator will end. */
    public Optional<TxnDescription> openOf(long producerId) {
        return transactions.stream()
                .filter(each -> each.state().isOpen() && each.producer().id() == producerId)
                .findFirst();
    }
}
