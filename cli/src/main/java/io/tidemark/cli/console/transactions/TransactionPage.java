package io.tidemark.cli.console.transactions;

import io.tidemark.cli.console.sample.CoordinatorReads;
import io.tidemark.cli.console.sample.Lookup;
import io.tidemark.cli.console.sample.Responses;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.TransactionAdmin;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.Finding;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The page of open transactions. */
public final class TransactionPage {
    private static final Section SECTION = Section.TRANSACTIONS;
    private static final Duration PERIOD = Duration.ofMillis(1500);

    /** No request for a transaction's partitions begins after this time. */
    private static final Duration MAX_ROUND = Duration.ofSeconds(2);

    private final Context context;
    private final Lookup<Section, OpenTransactions> transactions;
    private final Lookup<Section, List<Finding>> findings;

    private TransactionPage(Context context) {
        this.context = context;
        this.transactions = context.sampling().onDemand(PERIOD, "the open transactions", _ -> read(context));
        this.findings = context.sampling().onDemand(PERIOD, "hanging transactions", _ -> readFindings(context.admin()));
    }

    public static void addTo(Context context) {
        context.routes().get(SECTION.path(), new TransactionPage(context)::show);
    }

    private static OpenTransactions read(Context context) {
        TransactionAdmin admin = context.admin().transactions().withTimeout(CoordinatorReads.TIMEOUT);
        Clock clock = context.sampling().clock();
        TransactionList list = admin.list().join();
        long endNs = clock.monotonicNs() + MAX_ROUND.toNanos();
        return OpenTransactions.read(list, admin::describe, () -> clock.monotonicNs() - endNs < 0);
    }

    /** The cluster's health has them too, but does not tell whether the brokers refused them or are too old to have any. */
    private static List<Finding> readFindings(Admin admin) {
        Map<Integer, CompletableFuture<List<Finding>>> asked = new TreeMap<>();
        admin.describeLiveBrokers()
                .join()
                .brokers()
                .forEach((id, broker) -> asked.put(id, admin.describeHealth(broker.client())));
        return Responses.ofThoseWhoRespond(asked, CoordinatorReads.TIMEOUT).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    private Page show(Request request) {
        Sample<OpenTransactions> sample = transactions.get(SECTION);
        Sample<List<Finding>> reported = findings.get(SECTION);
        return sample.find()
                .map(open ->
                        TransactionView.of(request, open, sample.atMs(), reported.find(), context.commands()::line))
                .map(view -> Page.of(SECTION, SECTION.label(), "transactions", view, sample, reported))
                .orElseGet(() -> Page.withoutData(SECTION, SECTION.label(), sample));
    }
}
