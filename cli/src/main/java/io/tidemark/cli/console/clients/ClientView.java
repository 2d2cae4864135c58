package io.tidemark.cli.console.clients;

import io.tidemark.cli.clients.UsageReport;
import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Rows;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.quota.QuotaText;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.ClusterUsage;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.QuotaEntity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The model of the template {@code clients}. The search applies to the quotas too. Pure.
 *
 * @param usage null if it is not known, as {@code quotas} is; they need different rights
 */
record ClientView(
        Map<String, FieldValue> form,
        boolean isFiltered,
        boolean isPerBroker,
        @Nullable Usage usage,
        @Nullable QuotaList quotas) {
    static final int QUOTAS_PER_PAGE = 20;

    private static final Columns<ClusterUsage.Row> COLUMNS = Columns.<ClusterUsage.Row>none()
            .text("Client id", row -> row.usage().clientId())
            .text("User", row -> row.usage().user())
            .number("Throttled", row -> row.usage().throttledPercentage())
            .number("In", row -> row.usage().bytesInPerSecond())
            .number("Out", row -> row.usage().bytesOutPerSecond())
            .number("Requests", row -> row.usage().requestsPerSecond())
            .number("Thread time", row -> row.usage().requestPercentage())
            .unsorted("Brokers");

    record Usage(List<String> missing, List<String> omissions, Tiles tiles, Columns.Table<Client> table) {}

    record Tiles(String clients, String throttled, String in, String out) {}

    /** @param throttled null if it is not */
    record Client(
            String id,
            ClientUsage client,
            @Nullable Status throttled,
            List<String> reasons,
            List<Share> shares,
            String brokers) {}

    /** @param bar the figure's part of the sum over all clients */
    record Share(String text, Bar bar) {}

    record QuotaList(List<Quota> rows, Pager pager) {}

    record Quota(QuotaEntity entity, List<String> limits) {}

    private record Sums(double in, double out, double requests, double time) {
        static Sums of(List<ClusterUsage.Row> rows) {
            return new Sums(
                    sum(rows, ClientUsage::bytesInPerSecond),
                    sum(rows, ClientUsage::bytesOutPerSecond),
                    sum(rows, ClientUsage::requestsPerSecond),
                    sum(rows, ClientUsage::requestPercentage));
        }

        private static double sum(List<ClusterUsage.Row> rows, ToDoubleFunction<ClientUsage> figure) {
            return rows.stream()
                    .map(ClusterUsage.Row::usage)
                    .mapToDouble(figure)
                    .sum();
        }

        List<Share> shares(ClientUsage client) {
            return List.of(
                    new Share(Figures.bytesPerSecond(client.bytesInPerSecond()), Bar.of(client.bytesInPerSecond(), in)),
                    new Share(
                            Figures.bytesPerSecond(client.bytesOutPerSecond()),
                            Bar.of(client.bytesOutPerSecond(), out)),
                    new Share(
                            Figures.perSecond(client.requestsPerSecond()),
                            Bar.of(client.requestsPerSecond(), requests)),
                    new Share(
                            UsageReport.decimal(client.requestPercentage()) + " %",
                            Bar.of(client.requestPercentage(), time)));
        }
    }

    static ClientView of(Request request, @Nullable ClusterUsage usage, @Nullable Quotas quotas) {
        boolean isPerBroker = request.flag("per-broker");
        return new ClientView(
                request.form("q", "sort", "reverse"),
                request.flag("q"),
                isPerBroker,
                usage == null
                        ? null
                        : usage(request, usage, isPerBroker, Objects.requireNonNullElse(quotas, Quotas.NONE)),
                quotas == null ? null : quotas(request, quotas));
    }

    private static Usage usage(Request request, ClusterUsage usage, boolean isPerBroker, Quotas quotas) {
        List<ClusterUsage.Row> clients = usage.summed(ClusterUsage.Order.BYTES);
        Sums sums = Sums.of(clients);
        List<ClusterUsage.Row> found = (isPerBroker ? usage.perBroker(ClusterUsage.Order.BYTES) : clients)
                .stream()
                        .filter(row -> Rows.isFound(
                                request,
                                row.usage().clientId(),
                                row.usage().user(),
                                row.usage().host()))
                        .sorted(Comparator.comparing(row -> !isThrottled(row)))
                        .toList();
        return new Usage(
                UsageReport.missing(usage),
                UsageReport.omissions(usage),
                new Tiles(
                        Units.count(clients.size()),
                        Units.count(
                                clients.stream().filter(ClientView::isThrottled).count()),
                        Figures.bytesPerSecond(sums.in),
                        Figures.bytesPerSecond(sums.out)),
                COLUMNS.table(request, found, row -> client(row, isPerBroker, sums, quotas)));
    }

    private static Client client(ClusterUsage.Row row, boolean isPerBroker, Sums sums, Quotas quotas) {
        ClientUsage client = row.usage();
        String brokers = row.brokers().stream().map(String::valueOf).collect(Collectors.joining(", "));
        return new Client(
                Rows.id(client.user(), client.host(), client.clientId(), isPerBroker ? brokers : ""),
                client,
                isThrottled(row) ? Status.warning(Math.round(client.throttledPercentage()) + " % of the time") : null,
                client.throttledBy().stream()
                        .map(reason -> quotas.explain(reason, client))
                        .toList(),
                sums.shares(client),
                brokers);
    }

    private static boolean isThrottled(ClusterUsage.Row row) {
        return !row.usage().throttledBy().isEmpty();
    }

    private static QuotaList quotas(Request request, Quotas quotas) {
        List<ClientQuota> found = quotas.entries().stream()
                .filter(quota -> Rows.isFound(
                        request,
                        quota.entity().user().name(),
                        quota.entity().clientId().name(),
                        quota.entity().ip().name()))
                .toList();
        Pager pager = Pager.of(request, "quotas", QUOTAS_PER_PAGE, found.size());
        return new QuotaList(pager.slice(found).stream().map(ClientView::quota).toList(), pager);
    }

    private static Quota quota(ClientQuota quota) {
        return new Quota(
                quota.entity(),
                quota.values().entrySet().stream()
                        .map(each -> QuotaText.of(Map.of(each.getKey(), each.getValue())))
                        .toList());
    }
}
