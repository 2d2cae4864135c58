package io.tidemark.cli.txn;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import io.tidemark.runtime.SystemClock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark txn abort}. */
@Command(
        name = "abort",
        description = {
            "Abort an ongoing transaction, or a hanging one in one partition.",
            "By id, the transaction is aborted in all its partitions, and its producer is fenced.",
            "An id whose stored record cannot be decoded is deleted.",
            "By partition, it is refused while a coordinator may still end the transaction.",
            "Prompts on a terminal; otherwise requires --yes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark txn abort billing-1",
            "  tidemark txn abort --partition orders/0 --first-offset 1200 --dry-run"
        })
final class TxnAbort extends TxnSubcommand {
    private static final String NOT_DONE = "nothing was aborted";

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "TRANSACTIONAL_ID", arity = "0..1", description = "transactional id")
    private @Nullable String id;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "TOPIC/PARTITION",
            description = "abort a hanging transaction in this partition only; default: abort by id")
    private @Nullable String partition;

    @Option(
            names = "--first-offset",
            paramLabel = "OFFSET",
            description = "where the hanging transaction begins, as txn describe --partition shows it; no default")
    private @Nullable Long firstOffset;

    @Option(
            names = "--force",
            description = "with --partition, abort even if the transaction may still commit elsewhere; default: refuse")
    private boolean force;

    @Override
    void run(Admin admin) {
        requireOneOf(id, partition);
        if (id != null && firstOffset == null && !force) {
            abort(admin, id);
        } else if (partition != null && firstOffset != null && firstOffset >= 0) {
            abortHanging(admin, PartitionName.parse(partition), firstOffset);
        } else {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    id == null
                            ? "--partition requires a non-negative --first-offset"
                            : "--first-offset and --force require --partition");
        }
    }

    private void abort(Admin admin, String named) {
        String what = "cannot abort transaction " + named;
        CompletableFuture<Optional<TxnDescription>> described =
                admin.transactions().describe(named);
        if (described.handle((_, failure) -> isUnreadable(failure)).join()) {
            deleteUnreadable(admin, what, named);
            return;
        }
        TxnDescription found = existing(what, described);
        if (found.state() != TxnState.ONGOING) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    what + ": its state is " + Output.word(found.state()) + ", not ongoing",
                    found.state().isOpen()
                            ? "it ends once all its partitions accept writes; check tidemark cluster health"
                            : "tidemark txn list --state open shows the open transactions");
        }
        confirmation.require(
                named, "This aborts the ongoing transaction of " + named + " and fences its producer.", NOT_DONE);
        TxnDescription before = cluster.answer(what, admin.transactions().abort(named, dryRun.effect()));
        report(
                TxnFormat.json(before, new SystemClock().wallMs()),
                "transaction " + named + " in " + TxnFormat.partitions(before));
    }

    private static boolean isUnreadable(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof TidemarkException refusal && refusal.error() == ErrorCode.POLICY_VIOLATION;
    }

    private void deleteUnreadable(Admin admin, String what, String named) {
        String subject = "the record of " + named + ", which cannot be decoded";
        confirmation.require(
                named,
                "This deletes " + subject + ". If it has an open transaction, abort that by partition afterwards.",
                NOT_DONE);
        TxnDescription before = cluster.answer(what, admin.transactions().abort(named, dryRun.effect()));
        JsonObject json = TxnFormat.json(before, new SystemClock().wallMs());
        json.addProperty("changed", !dryRun.isAsked());
        output.output().sentence(json, named, (dryRun.isAsked() ? "would delete " : "deleted ") + subject);
    }

    private void abortHanging(Admin admin, TopicPartition named, long offset) {
        String name = PartitionName.of(named);
        String subject = "the transaction at offset " + offset + " of " + name;
        String what = "cannot abort " + subject;
        ActiveProducer producer = producers(admin, what, named).stream()
                .filter(each -> each.openTxnFirstOffset() == offset)
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.FAILED,
                        what + ": no open transaction begins there",
                        "tidemark txn describe --partition " + name + " shows the first offsets"));
        if (!force) {
            requireHanging(
                    what, producer, cluster.answer(what, admin.transactions().list()));
        }
        confirmation.require(
                name, "This aborts " + subject + ", even if it is committed in other partitions.", NOT_DONE);
        if (!dryRun.isAsked()) {
            cluster.answer(what, admin.transactions().abortHanging(named, offset));
        }
        report(TxnFormat.json(named, producer), subject);
    }

    static void requireHanging(String what, ActiveProducer producer, TransactionList all) {
        all.openOf(producer.producer().id()).ifPresent(open -> {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    what + ": it is not hanging; its coordinator has it as " + open.transactionalId() + " ("
                            + Output.word(open.state()) + ")",
                    "wait for its timeout, or abort it by its id; --force can leave it committed in part");
        });
        TxnFormat.gap(all).ifPresent(why -> {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    what + ": a coordinator may still have it; " + why,
                    (all.problems().isEmpty() ? "retry with that right" : "check tidemark cluster health, then retry")
                            + "; --force can leave it committed in part");
        });
    }

    private void report(JsonObject json, String subject) {
        json.addProperty("changed", !dryRun.isAsked());
        output.output().sentence(json, subject, (dryRun.isAsked() ? "would abort " : "aborted ") + subject);
    }
}
