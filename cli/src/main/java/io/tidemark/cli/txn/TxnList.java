package io.tidemark.cli.txn;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import io.tidemark.runtime.SystemClock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark txn list}. */
@Command(
        name = "list",
        description = {
            "List transactional ids and the state of their last transaction.",
            "Asks every broker. If ids may be missing, the command fails and prints no JSON, YAML or names."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark txn list --state open", "  tidemark txn list --older-than 5m -o json"})
final class TxnList extends TxnSubcommand {
    private static final String OPEN = "open";

    @Mixin
    private OutputOption output = new OutputOption();

    @Option(
            names = "--state",
            paramLabel = "STATE",
            split = ",",
            completionCandidates = States.class,
            description = "only these states: ${COMPLETION-CANDIDATES}; open means ongoing or prepare-*; default: all")
    private List<String> states = new ArrayList<>();

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "only transactions that have been open for this long, such as 30s, 5m or 2h; default: all")
    private @Nullable Integer olderThanSeconds;

    /** The names that {@code --state} takes. */
    static final class States implements Iterable<String> {
        private static final List<String> NAMES = Stream.concat(
                        Stream.of(OPEN), Stream.of(TxnState.values()).map(Output::word))
                .toList();

        @Override
        public Iterator<String> iterator() {
            return NAMES.iterator();
        }
    }

    @Override
    void run(Admin admin) {
        states = states.stream().map(TxnList::stateNamed).toList();
        TransactionList list =
                cluster.answer("cannot list transactions", admin.transactions().list());
        long nowMs = new SystemClock().wallMs();
        Output out = output.output();
        if (list.problems().isEmpty() || !out.isForPrograms()) {
            out.list(
                    Listing.<TxnDescription>of(each -> TxnFormat.summary(each, nowMs), TxnDescription::transactionalId)
                            .text("TRANSACTIONAL ID", TxnDescription::transactionalId)
                            .text("STATE", each -> Output.word(each.state()))
                            .number("PRODUCER", each -> each.producer().id())
                            .number("EPOCH", each -> each.producer().epoch())
                            .amount("TIMEOUT", each -> TxnFormat.duration(each.timeoutMs()))
                            .amount("AGE", each -> TxnFormat.duration(TxnFormat.ageMs(each, nowMs))),
                    list.transactions().stream()
                            .filter(each -> matches(each, nowMs))
                            .toList());
        }
        TxnFormat.gap(list).ifPresent(why -> {
            if (!list.problems().isEmpty()) {
                throw new CommandFailure(ExitCode.FAILED, why, "check tidemark cluster health, then retry");
            }
            out.note(why);
        });
    }

    /** Also takes the spellings of Kafka's tools and of the metrics: PrepareCommit, prepare_commit. */
    private static String stateNamed(String given) {
        return States.NAMES.stream()
                .filter(name -> name.replace("-", "").equalsIgnoreCase(given.replaceAll("[-_]", "")))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.USAGE,
                        "--state must be one of " + String.join(", ", States.NAMES) + ", not "
                                + Document.quote(given)));
    }

    private boolean matches(TxnDescription transaction, long nowMs) {
        boolean inState = states.isEmpty()
                || states.contains(Output.word(transaction.state()))
                || (states.contains(OPEN) && transaction.state().isOpen());
        return inState
                && (olderThanSeconds == null || TxnFormat.ageMs(transaction, nowMs) >= olderThanSeconds * 1_000L);
    }
}
