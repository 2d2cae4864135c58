package io.tidemark.cli.console.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.client.admin.ClusterUsage;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClientViewTest {
    private static final ClientUsage HEAVY = new ClientUsage("web", "", "<i>heavy", 1_500, 0, 20, 3, 0, List.of());
    private static final ClientUsage SLOWED =
            new ClientUsage("etl", "", "slowed", 1_000, 0, 1, 1, 40, List.of("fair_share", "producer_byte_rate"));
    private static final ClusterUsage USAGE = new ClusterUsage(
            new TreeMap<>(Map.of(1, new BrokerUsage(List.of(HEAVY, SLOWED), 7), 2, new BrokerUsage(List.of(HEAVY), 0))),
            new TreeMap<>(Map.of(3, "it is not running")));
    private static final Quotas QUOTAS = Quotas.of(List.of(new ClientQuota(
            QuotaEntity.ofClient(Part.named("etl"), Part.ABSENT), Map.of(QuotaKey.PRODUCER_BYTE_RATE, 1_000.0))));

    @Test
    void shouldPutThrottledClientsFirstAndSayWhy() {
        assertThat(text(page("", USAGE, QUOTAS)))
                .contains(
                        "Clients 2 Throttled 1 In 4.0 kB/s",
                        "no figures from broker 3: it is not running",
                        "leaves out 7")
                .containsSubsequence(
                        "slowed etl 40 % of the time",
                        "more than its share",
                        "producer_byte_rate: 1kB/s per broker, set for user=etl",
                        "&lt;i&gt;heavy web no 3.0 kB/s 0 B/s 40/s 6.0 % 1, 2",
                        "etl - - producer_byte_rate=1kB/s");
    }

    @Test
    void shouldKeepSharesOfAllClientsInASearch() {
        assertThat(page("q=WEB", USAGE, QUOTAS))
                .contains("width=\"75.0%\"", "No quota names")
                .doesNotContain("slowed");
    }

    @Test
    void shouldShowEachBrokerIfAsked() {
        assertThat(text(page("per-broker=on", USAGE, QUOTAS)))
                .contains("Clients 2 ", "1.5 kB/s 0 B/s 20/s 3.0 % 1 ", "1.5 kB/s 0 B/s 20/s 3.0 % 2 ");
    }

    @Test
    void shouldShowWhicheverTheUserMaySee() {
        assertThat(text(page("", USAGE, null)))
                .contains("producer_byte_rate 1.0 kB/s")
                .doesNotContain("Quotas");
        assertThat(text(page("", null, QUOTAS)))
                .contains("producer_byte_rate=1kB/s")
                .doesNotContain("Throttled");
    }

    private static String page(String query, @Nullable ClusterUsage usage, @Nullable Quotas quotas) {
        return Templates.render(
                "clients", ClientView.of(Request.of(Request.Method.GET, "clients", query), usage, quotas));
    }

    private static String text(String html) {
        return html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ").replace("&#x3D;", "=");
    }
}
