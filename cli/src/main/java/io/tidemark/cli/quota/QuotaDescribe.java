package io.tidemark.cli.quota;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaKey;
import io.tidemark.model.QuotaTable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark quota describe}. */
@Command(
        name = "describe",
        description = "Show which quotas hold for a client, and from which entries.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark quota describe --user app --client-id billing",
            "  tidemark quota describe --ip 192.0.2.7 -o json"
        })
final class QuotaDescribe implements Callable<Integer> {
    private static final Listing<Row> LISTING = Listing.<Row>of(
                    Row::json, row -> row.key().key())
            .text("QUOTA", row -> row.key().key())
            .text("PER BROKER", Row::value)
            .text(
                    "ENTRY",
                    row -> row.match().map(match -> match.entity().toString()).orElse("-"));

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "the client's principal; default: " + QuotaEntity.ANONYMOUS)
    private @Nullable String user;

    @Option(names = "--client-id", paramLabel = "ID", description = "the client's id; default: one without an entry")
    private @Nullable String clientId;

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "the client's IP address; default: none")
    private @Nullable String ip;

    private record Row(QuotaKey key, Optional<QuotaTable.Match> match) {
        String value() {
            return match.map(found -> QuotaText.of(key, found.value())).orElse("unlimited");
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("key", key.key());
            json.addProperty(
                    "value", match.map(found -> QuotaText.number(found.value())).orElse(null));
            json.add("entry", match.isPresent() ? QuotaText.json(match.get().entity()) : JsonNull.INSTANCE);
            return json;
        }
    }

    @Override
    public Integer call() {
        boolean namesClient = user != null || clientId != null;
        if (!namesClient && ip == null) {
            throw new CommandFailure(
                    ExitCode.USAGE, "name a client with --user, --client-id or --ip", "tidemark quota list");
        }
        Optional<String> address = QuotaCommand.parsed(() -> Optional.ofNullable(ip)
                .map(text -> QuotaEntity.Part.address(text).name()));
        QuotaTable table = new QuotaTable(cluster.ask("cannot read the quotas", Admin::describeQuotas));
        Stream<Row> ofClient = Stream.of(QuotaKey.values())
                .filter(key -> namesClient && key != QuotaKey.CONNECTION_CREATION_RATE)
                .map(key -> new Row(
                        key,
                        table.ofClient(
                                key,
                                Objects.requireNonNullElse(user, QuotaEntity.ANONYMOUS),
                                Objects.requireNonNullElse(clientId, ""))));
        Stream<Row> ofAddress =
                address.stream().map(each -> new Row(QuotaKey.CONNECTION_CREATION_RATE, table.ofAddress(each)));
        List<Row> rows = Stream.concat(ofClient, ofAddress).toList();
        output.output().list(LISTING, rows);
        return ExitCode.OK;
    }
}
