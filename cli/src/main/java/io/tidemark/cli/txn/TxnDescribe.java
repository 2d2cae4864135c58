package io.tidemark.cli.txn;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.PropertyTable;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.runtime.SystemClock;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark txn describe}. */
@Command(
        name = "describe",
        description = {
            "Show a transactional id, or the producers of a partition.",
            "A producer that keeps a first offset and has no transactional id has a hanging transaction: no coordinator will end it."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark txn describe billing-1", "  tidemark txn describe --partition orders/0 -o json"})
final class TxnDescribe extends TxnSubcommand {
    @Mixin
    private ReportOption output = new ReportOption();

    @Parameters(paramLabel = "TRANSACTIONAL_ID", arity = "0..1", description = "transactional id")
    private @Nullable String id;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "TOPIC/PARTITION",
            description = "show this partition's producers and their open transactions; default: show the id")
    private @Nullable String partition;

    @Override
    void run(Admin admin) {
        requireOneOf(id, partition);
        if (id != null) {
            print(describe(admin, "cannot describe transaction " + id, id));
        } else if (partition != null) {
            printProducers(admin, PartitionName.parse(partition));
        }
    }

    private void print(TxnDescription transaction) {
        long nowMs = new SystemClock().wallMs();
        output.output()
                .facts(
                        TxnFormat.json(transaction, nowMs),
                        new PropertyTable(transaction.transactionalId())
                                .with("transactional id", transaction.transactionalId())
                                .with("state", Output.word(transaction.state()))
                                .with("producer", transaction.producer().id())
                                .with("epoch", transaction.producer().epoch())
                                .with("timeout", TxnFormat.duration(transaction.timeoutMs()))
                                .with("started", TxnFormat.time(transaction.startTimeMs()))
                                .with("age", TxnFormat.duration(TxnFormat.ageMs(transaction, nowMs)))
                                .with("partitions", TxnFormat.partitions(transaction)));
    }

    private void printProducers(Admin admin, TopicPartition named) {
        String what = "cannot describe the producers of " + PartitionName.of(named);
        List<ActiveProducer> producers = producers(admin, what, named);
        TransactionList all = producers.stream().anyMatch(each -> each.openTxnFirstOffset() >= 0)
                ? cluster.answer(what, admin.transactions().list())
                : new TransactionList(List.of(), List.of(), true);
        Output out = output.output();
        out.list(
                Listing.<ActiveProducer>of(
                                each -> json(named, each, all),
                                each -> Long.toString(each.producer().id()))
                        .number("PRODUCER", each -> each.producer().id())
                        .number("EPOCH", each -> each.producer().epoch())
                        .amount("LAST SEQUENCE", each -> TxnFormat.number(each.lastSequence()))
                        .text("LAST TIMESTAMP", each -> TxnFormat.time(each.lastTimestampMs()))
                        .amount("FIRST OFFSET", each -> TxnFormat.number(each.openTxnFirstOffset()))
                        .text("TRANSACTIONAL ID", each -> idOf(each, all).orElse(TxnFormat.NONE)),
                producers);
        TxnFormat.gap(all).ifPresent(out::note);
    }

    private static JsonObject json(TopicPartition partition, ActiveProducer producer, TransactionList all) {
        JsonObject json = TxnFormat.json(partition, producer);
        json.addProperty("transactionalId", idOf(producer, all).orElse(null));
        return json;
    }

    /** The id of the producer's transaction, if that is open both in the partition and at a coordinator. */
    private static Optional<String> idOf(ActiveProducer producer, TransactionList all) {
        return all.openOf(producer.producer().id())
                .filter(open -> producer.openTxnFirstOffset() >= 0)
                .map(TxnDescription::transactionalId);
    }
}
