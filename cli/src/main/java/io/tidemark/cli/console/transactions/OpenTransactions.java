package io.tidemark.cli.console.transactions;

import io.tidemark.cli.console.sample.CoordinatorReads;
import io.tidemark.cli.txn.TxnFormat;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.TxnDescription;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The open transactions at one time.
 *
 * @param open the oldest first
 * @param unread why a transaction's partitions are not known, by its id
 * @param ids how many transactional ids there are, with or without an open transaction
 * @param gap why transactions may be missing; empty if none is
 */
record OpenTransactions(List<TxnDescription> open, Map<String, String> unread, int ids, String gap) {
    /** A list has no partitions, so they cost a request for each transaction. */
    static final int MAX_DESCRIBED = 200;

    /**
     * Blocks while it adds the partitions of the oldest.
     *
     * @param hasTime asked before each request
     */
    static OpenTransactions read(
            TransactionList list,
            Function<String, CompletableFuture<Optional<TxnDescription>>> describe,
            BooleanSupplier hasTime) {
        Map<String, TxnDescription> open = new LinkedHashMap<>();
        list.transactions().stream()
                .filter(each -> each.state().isOpen())
                .sorted(Comparator.comparingLong(TxnDescription::startTimeMs))
                .forEach(each -> open.put(each.transactionalId(), each));
        Map<String, String> unread = new LinkedHashMap<>();
        open.keySet().forEach(id -> unread.put(id, "not read; tidemark txn describe shows them"));
        CoordinatorReads.each(
                open.keySet().stream().limit(MAX_DESCRIBED).toList(),
                hasTime,
                describe,
                (id, found) -> {
                    unread.remove(id);
                    found.filter(now -> now.state().isOpen())
                            .ifPresentOrElse(now -> open.put(id, now), () -> open.remove(id));
                },
                (id, failure) -> unread.put(id, String.valueOf(failure.getMessage())));
        return new OpenTransactions(
                List.copyOf(open.values()),
                unread,
                list.transactions().size(),
                TxnFormat.gap(list).orElse(""));
    }
}
