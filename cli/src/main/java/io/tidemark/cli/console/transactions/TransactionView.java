package io.tidemark.cli.console.transactions;

import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.PartitionList;
import io.tidemark.cli.console.view.Rows;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.support.Units;
import io.tidemark.cli.txn.TxnFormat;
import io.tidemark.model.Finding;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The model of the template {@code transactions}. Pure.
 *
 * @param hanging the brokers' findings, each with the command that ends it
 */
record TransactionView(
        String gap,
        Tiles tiles,
        List<String> hanging,
        Pager hangingPager,
        Map<String, FieldValue> form,
        boolean isFiltered,
        Columns.Table<Row> table) {
    static final int HANGING_PER_PAGE = 10;

    private static final Columns<TxnDescription> COLUMNS = Columns.<TxnDescription>none()
            .text("Transactional id", TxnDescription::transactionalId)
            .text("State", TxnDescription::state)
            .number("Age", each -> (double) -each.startTimeMs())
            .number("Timeout", TxnDescription::timeoutMs)
            .unsorted("Partitions");

    record Tiles(String open, String oldest, String hanging, String ids) {}

    /**
     * @param bar how much of its timeout has passed
     * @param unread why its partitions are not known; empty if they are
     * @param abort empty once its outcome is decided
     */
    record Row(
            String id,
            String name,
            String producer,
            Status status,
            boolean isOverdue,
            String age,
            Bar bar,
            String timeout,
            PartitionList partitions,
            String unread,
            String abort) {}

    /**
     * @param atMs when they were read; ages count to then, so they do not grow while the cluster is unreachable
     * @param findings of all brokers; absent if they are not known
     * @param line writes a command for a shell
     */
    static TransactionView of(
            Request request,
            OpenTransactions all,
            long atMs,
            Optional<List<Finding>> findings,
            Function<Invocation, String> line) {
        List<String> hanging = findings.orElse(List.of()).stream()
                .filter(finding -> finding.kind() == Finding.Kind.HANGING_TRANSACTION)
                .map(Finding::text)
                .distinct()
                .toList();
        Pager hangingPager = Pager.of(request, "hanging", HANGING_PER_PAGE, hanging.size());
        long oldestMs = all.open().stream()
                .mapToLong(each -> TxnFormat.ageMs(each, atMs))
                .max()
                .orElse(-1);
        List<TxnDescription> found = all.open().stream()
                .filter(each -> Rows.isFound(request, each.transactionalId()))
                .toList();
        return new TransactionView(
                all.gap(),
                new Tiles(
                        Units.count(all.open().size()),
                        oldestMs < 0 ? Figures.UNKNOWN : TxnFormat.duration(oldestMs),
                        findings.isPresent() ? Units.count(hanging.size()) : "unknown",
                        Units.count(all.ids())),
                hangingPager.slice(hanging),
                hangingPager,
                request.form("q", "sort", "reverse"),
                request.flag("q"),
                COLUMNS.table(request, found, each -> row(each, all, atMs, line)));
    }

    private static Row row(TxnDescription each, OpenTransactions all, long atMs, Function<Invocation, String> line) {
        String id = each.transactionalId();
        long ageMs = TxnFormat.ageMs(each, atMs);
        boolean isOngoing = each.state() == TxnState.ONGOING;
        return new Row(
                Rows.id(id),
                id,
                "producer " + each.producer().id() + ", epoch "
                        + each.producer().epoch(),
                isOngoing
                        ? Status.good("Ongoing")
                        : Status.busy(each.state() == TxnState.PREPARE_COMMIT ? "Committing" : "Aborting"),
                ageMs > each.timeoutMs(),
                TxnFormat.duration(ageMs),
                Bar.of((double) ageMs, each.timeoutMs()),
                TxnFormat.duration(each.timeoutMs()),
                PartitionList.of(each.partitions()),
                all.unread().getOrDefault(id, ""),
                isOngoing ? line.apply(Invocation.of("txn", "abort").argument(id)) : "");
    }
}
