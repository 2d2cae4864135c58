package io.tidemark.client.admin;

import io.tidemark.model.TxnDescription;
import java.util.List;
import java.util.Optional;

/**
 * The transactional ids of a cluster, in order, without their partitions.
 *
 * @param problems why ids may be missing; empty if the list is complete
 * @param leadersChecked false if the caller may not describe the transaction topic; a partition of it without a leader then goes unnoticed
 * @param hidesOpen whether open transactions are left out, because the caller may not describe their ids
 */
public record TransactionList(
        List<TxnDescription> transactions, List<String> problems, boolean leadersChecked, boolean hidesOpen) {
    /** A list that hides no open transaction. */
    public TransactionList(List<TxnDescription> transactions, List<String> problems, boolean leadersChecked) {
        this(transactions, problems, leadersChecked, false);
    }

    /** The open transaction of a producer id, which its coordinator will end. */
    public Optional<TxnDescription> openOf(long producerId) {
        return transactions.stream()
                .filter(each -> each.state().isOpen() && each.producer().id() == producerId)
                .findFirst();
    }
}
