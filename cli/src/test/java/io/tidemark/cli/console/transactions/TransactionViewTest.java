package io.tidemark.cli.console.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TransactionViewTest {
    private static final long NOW_MS = 1_000_000;
    private static final Optional<List<Finding>> HEALTHY = Optional.of(List.of());

    private final List<String> described = new ArrayList<>();

    @Test
    void shouldShowOpenTransactionsTheOldestFirst() {
        OpenTransactions open = read(List.of(
                transaction("<i>young", TxnState.ONGOING, 5_000),
                transaction("done", TxnState.COMPLETE_COMMIT, 0),
                transaction("ended-since", TxnState.ONGOING, 1_000),
                transaction("stuck", TxnState.PREPARE_COMMIT, 90_000)));

        assertThat(text(open, HEALTHY, ""))
                .contains("Open 2 Oldest 1 min 30 s Hanging 0 Transactional ids 4")
                .containsSubsequence(
                        "stuck producer 7, epoch 1 Committing Past its timeout 1 min 30 s 1 min 0 s ledger 0, 3",
                        "&lt;i&gt;young producer 7, epoch 1 Command that aborts it txn abort &lt;i&gt;young Ongoing 5 s")
                .doesNotContain("ended-since", "done");
        assertThat(text(open, HEALTHY, "q=STU")).contains("stuck").doesNotContain("young");
    }

    @Test
    void shouldKeepATransactionWhoseCoordinatorHasFallenSilent() {
        assertThat(text(read(List.of(transaction("silent", TxnState.ONGOING, 5_000))), HEALTHY, ""))
                .contains("Ongoing 5 s 1 min 0 s REQUEST_TIMED_OUT: no response");
    }

    @Test
    void shouldDescribeOnlyTheOldest() {
        OpenTransactions open = read(IntStream.range(0, 1_000)
                .mapToObj(i -> transaction("t" + i, TxnState.ONGOING, i))
                .toList());

        assertThat(described).hasSize(OpenTransactions.MAX_DESCRIBED).startsWith("t999");
        assertThat(text(open, HEALTHY, "page=20")).contains("951–1,000 of 1,000", "not read");
    }

    @Test
    void shouldShowHangingTransactionsAndTellWhatIsNotKnown() {
        OpenTransactions none = OpenTransactions.read(
                new TransactionList(List.of(), List.of("broker 2: loading"), true),
                id -> new CompletableFuture<>(),
                () -> true);
        List<Finding> findings = List.of(
                new Finding(Finding.Kind.CLOCK_DISAGREES, "", "the clock is wrong"),
                new Finding(
                        Finding.Kind.HANGING_TRANSACTION, "ledger/0", "run: tidemark txn abort --partition ledger/0"));

        assertThat(text(none, Optional.of(findings), ""))
                .contains("Hanging 1", "txn abort --partition ledger/0", "broker 2: loading")
                .doesNotContain("clock");
        assertThat(text(none, Optional.empty(), "")).contains("Hanging unknown");
    }

    private static TxnDescription transaction(String id, TxnState state, long ageMs) {
        return new TxnDescription(
                id, state, new ProducerIdAndEpoch(7, (short) 1), 60_000, NOW_MS - ageMs, new TreeSet<>());
    }

    private OpenTransactions read(List<TxnDescription> listed) {
        return OpenTransactions.read(
                new TransactionList(listed, List.of(), true),
                id -> describe(listed.stream()
                        .filter(each -> each.transactionalId().equals(id))
                        .findFirst()
                        .orElseThrow()),
                () -> true);
    }

    private CompletableFuture<Optional<TxnDescription>> describe(TxnDescription listed) {
        String id = listed.transactionalId();
        described.add(id);
        if (id.equals("silent")) {
            return CompletableFuture.failedFuture(new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "no response"));
        }
        return CompletableFuture.completedFuture(Optional.of(new TxnDescription(
                id,
                id.equals("ended-since") ? TxnState.COMPLETE_ABORT : listed.state(),
                listed.producer(),
                listed.timeoutMs(),
                listed.startTimeMs(),
                new TreeSet<>(List.of(new TopicPartition("ledger", 0), new TopicPartition("ledger", 3))))));
    }

    private static String text(OpenTransactions open, Optional<List<Finding>> findings, String query) {
        TransactionView view = TransactionView.of(
                Request.of(Request.Method.GET, "transactions", query),
                open,
                NOW_MS,
                findings,
                command -> String.join(" ", command.command()) + " " + String.join(" ", command.arguments()));
        return Templates.render("transactions", view).replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ");
    }
}
