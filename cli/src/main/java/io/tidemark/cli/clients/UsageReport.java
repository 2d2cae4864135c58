package io.tidemark.cli.clients;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.ClusterUsage;
import io.tidemark.client.admin.ClusterUsage.Row;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.QuotaEntity.Part;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints what {@code client top} has found. */
public final class UsageReport {
    private static final Listing<Row> LISTING = Listing.<Row>of(
                    UsageReport::json, row -> row.usage().clientId())
            .text("USER", row -> name(row.usage().user()))
            .text(
                    "HOST",
                    row -> row.usage().host().isEmpty() ? "-" : row.usage().host())
            .text("CLIENT-ID", row -> name(row.usage().clientId()))
            .text("BROKERS", row -> row.brokers().stream().map(String::valueOf).collect(Collectors.joining(",")))
            .amount("IN/s", row -> Units.bytes(Math.round(row.usage().bytesInPerSecond())))
            .amount("OUT/s", row -> Units.bytes(Math.round(row.usage().bytesOutPerSecond())))
            .amount("REQUESTS/s", row -> decimal(row.usage().requestsPerSecond()))
            .amount("TIME", row -> decimal(row.usage().requestPercentage()) + "%")
            .text("THROTTLED", row -> throttled(row.usage()));

    private UsageReport() {}

    static void print(Output output, ClusterUsage usage, List<Row> rows, int maxRows) {
        List<Row> shown = rows.stream().limit(maxRows).toList();
        JsonArray clients = new JsonArray();
        shown.forEach(row -> clients.add(json(row)));
        JsonArray brokers = new JsonArray();
        usage.byBroker().forEach((id, each) -> {
            JsonObject broker = new JsonObject();
            broker.addProperty("id", id);
            broker.addProperty("omittedClients", each.omitted());
            brokers.add(broker);
        });
        JsonArray missing = new JsonArray();
        usage.missing().forEach((id, why) -> {
            JsonObject broker = new JsonObject();
            broker.addProperty("id", id);
            broker.addProperty("reason", why);
            missing.add(broker);
        });
        JsonObject json = new JsonObject();
        json.add("clients", clients);
        json.add("brokers", brokers);
        json.add("missingBrokers", missing);
        output.tree(json, List.of(), LISTING, shown);

        if (shown.size() < rows.size()) {
            output.progress(shown.size() + " of " + rows.size() + " rows; --limit shows more");
        }
        omissions(usage).forEach(output::progress);
        missing(usage).forEach(output::note);
    }

    /** A phrase for each broker that has more clients than it lists. */
    public static List<String> omissions(ClusterUsage usage) {
        return usage.byBroker().entrySet().stream()
                .filter(broker -> broker.getValue().omitted() > 0)
                .map(broker -> "broker " + broker.getKey() + " lists " + Units.count(BrokerUsage.MAX_CLIENTS)
                        + " clients, and leaves out "
                        + Units.count(broker.getValue().omitted()) + " lighter ones")
                .toList();
    }

    /** A phrase for each broker that gave no figures. */
    public static List<String> missing(ClusterUsage usage) {
        return usage.missing().entrySet().stream()
                .map(broker -> "no figures from broker " + broker.getKey() + ": " + broker.getValue())
                .toList();
    }

    /** As {@code quota list} shows it. */
    private static String name(String text) {
        return (text.isEmpty() ? Part.ABSENT : Part.named(text)).toString();
    }

    public static String decimal(double value) {
        return String.format(Locale.ROOT, "%,.1f", value);
    }

    private static String throttled(ClientUsage usage) {
        return usage.throttledBy().isEmpty()
                ? "-"
                : Math.round(usage.throttledPercentage()) + "% by " + String.join(", ", usage.throttledBy());
    }

    private static JsonObject json(Row row) {
        ClientUsage usage = row.usage();
        JsonArray brokers = new JsonArray();
        row.brokers().forEach(brokers::add);
        JsonArray reasons = new JsonArray();
        usage.throttledBy().forEach(reasons::add);
        JsonObject json = new JsonObject();
        json.addProperty("user", usage.user());
        json.addProperty("host", usage.host());
        json.addProperty("clientId", usage.clientId());
        json.add("brokers", brokers);
        json.addProperty("bytesInPerSecond", usage.bytesInPerSecond());
        json.addProperty("bytesOutPerSecond", usage.bytesOutPerSecond());
        json.addProperty("requestsPerSecond", usage.requestsPerSecond());
        json.addProperty("requestPercentage", usage.requestPercentage());
        json.addProperty("throttledPercentage", usage.throttledPercentage());
        json.add("throttledBy", reasons);
        return json;
    }
}
