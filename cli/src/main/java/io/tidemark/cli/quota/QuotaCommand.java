package io.tidemark.cli.quota;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaKey;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark quota}. */
@Command(
        name = "quota",
        description = "Limit what users, client ids and addresses may use.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark quota set --user app producer_byte_rate=10MiB", "  tidemark quota list"},
        subcommands = {QuotaCommand.Show.class, QuotaDescribe.class, QuotaCommand.Put.class, QuotaCommand.Delete.class})
public final class QuotaCommand {
    private QuotaCommand() {}

    /** Reports a mistake in the arguments as one of usage. */
    static <T> T parsed(Supplier<T> parse) {
        try {
            return parse.get();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    @Command(
            name = "list",
            description = {"List the quotas.", "With options, only the entries that have the given parts."},
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark quota list", "  tidemark quota list --user app -o json"})
    static final class Show implements Callable<Integer> {
        private static final Listing<ClientQuota> LISTING = Listing.<ClientQuota>of(
                        QuotaText::json, quota -> quota.entity().toString())
                .text("USER", quota -> quota.entity().user().toString())
                .text("CLIENT-ID", quota -> quota.entity().clientId().toString())
                .text("IP", quota -> quota.entity().ip().toString())
                .text("QUOTAS", quota -> QuotaText.of(quota.values()));

        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private EntityOptions entity = new EntityOptions();

        @Override
        public Integer call() {
            Predicate<QuotaEntity> wanted = parsed(entity::filter);
            List<ClientQuota> quotas = cluster.ask("cannot list the quotas", Admin::describeQuotas).stream()
                    .filter(quota -> wanted.test(quota.entity()))
                    .toList();
            output.output().list(LISTING, quotas);
            return ExitCode.OK;
        }
    }

    /** What set and delete share. */
    static final class Edit {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private EntityOptions entity = new EntityOptions();

        @Mixin
        private DryRun dryRun = new DryRun();

        /** Prints what made a difference, and returns whether anything did. */
        boolean apply(QuotaChange change) {
            ClientQuota before = cluster.ask(
                            "cannot change the quotas of " + change.entity(),
                            admin -> admin.alterQuotas(List.of(change), dryRun.effect()))
                    .getFirst();
            ClientQuota after = change.applyTo(before);
            boolean differs = !after.equals(before);
            JsonObject json = QuotaText.json(after);
            json.add("previous", QuotaText.json(before.values()));
            json.addProperty("changed", differs && !dryRun.isAsked());

            List<String> lines = new ArrayList<>();
            String verb = !differs ? "No change to" : dryRun.isAsked() ? "Would change" : "Changed";
            lines.add(verb + " the quotas of " + after.entity() + (differs ? ":" : "."));
            for (QuotaKey key : QuotaKey.values()) {
                Double from = before.values().get(key);
                Double to = after.values().get(key);
                if (!Objects.equals(from, to)) {
                    lines.add("  " + key.key() + ": " + text(key, from) + " -> " + text(key, to));
                }
            }
            output.output().lines(json, after.entity().toString(), lines);
            return differs;
        }

        private static String text(QuotaKey key, @Nullable Double value) {
            return value == null ? "not set" : QuotaText.of(key, value);
        }
    }

    @Command(
            name = "set",
            description = {
                "Set quotas of a user, a client id, both, or an IP address.",
                "Each quota holds on each broker separately, and at once. The entry's other quotas stay."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark quota set --user app producer_byte_rate=10MiB",
                "  tidemark quota set --default-user request_percentage=200 --dry-run",
                "  tidemark quota set --ip 192.0.2.7 connection_creation_rate=20"
            })
    static final class Put implements Callable<Integer> {
        @Mixin
        private Edit edit = new Edit();

        @Parameters(
                paramLabel = "KEY=VALUE",
                arity = "1..*",
                completionCandidates = QuotaText.Keys.class,
                description = "producer_byte_rate or consumer_byte_rate, such as 10MiB; request_percentage, of one"
                        + " thread; controller_mutation_rate, in partitions; for an address,"
                        + " connection_creation_rate. Rates are per second")
        private List<String> values = new ArrayList<>();

        @Override
        public Integer call() {
            edit.apply(parsed(() -> new QuotaChange(edit.entity.entity(), QuotaText.parse(values), Set.of())));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "delete",
            description = {
                "Delete quotas of one entry.",
                "Its clients then fall under the next entry that matches them. Exit code 2 if it has none of these quotas."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark quota delete --user app",
                "  tidemark quota delete --default-user request_percentage --yes"
            })
    static final class Delete implements Callable<Integer> {
        @Mixin
        private Edit edit = new Edit();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Parameters(
                paramLabel = "KEY",
                arity = "0..*",
                completionCandidates = QuotaText.Keys.class,
                description = "the quotas to delete; default: all")
        private List<String> keys = new ArrayList<>();

        @Override
        public Integer call() {
            QuotaChange change = parsed(() -> new QuotaChange(
                    edit.entity.entity(),
                    Map.of(),
                    keys.isEmpty()
                            ? EnumSet.allOf(QuotaKey.class)
                            : keys.stream().map(QuotaKey::parse).collect(Collectors.toSet())));
            confirmation.require(
                    "This deletes " + (keys.isEmpty() ? "all quotas" : String.join(", ", keys)) + " of "
                            + change.entity() + ", which also affects connected clients.",
                    "no quota was deleted");
            return edit.apply(change) ? ExitCode.OK : ExitCode.CHECK_FAILED;
        }
    }
}
