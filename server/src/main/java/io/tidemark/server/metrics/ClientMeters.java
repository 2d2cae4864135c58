package io.tidemark.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.tidemark.model.ClientUsage;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.quota.ClientName;
import io.tidemark.server.quota.Throttling;
import io.tidemark.text.internal.Escapes;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Who uses this broker most, and who is throttled. Clients choose their ids, so each metric has series for the largest values and one for the rest. */
public final class ClientMeters {
    static final int MAX_SERIES = 100;
    static final Duration REFRESH = Duration.ofSeconds(5);

    private static final int MAX_LABEL_LENGTH = 255;
    private static final Tags OTHERS = tags(ClientName.OTHERS.user(), "", "");

    private final Throttling throttling;
    private final List<Ranking> rankings;

    private static final class Ranking {
        private final MultiGauge gauge;
        private final ToDoubleFunction<ClientUsage> value;
        private volatile Map<Tags, Double> shown = Map.of();

        Ranking(MultiGauge gauge, ToDoubleFunction<ClientUsage> value) {
            this.gauge = gauge;
            this.value = value;
        }

        /** Names that differ only in what a label cannot show share a series. */
        void show(List<ClientUsage> all) {
            List<ClientUsage> ranked = all.stream()
                    .filter(usage -> value.applyAsDouble(usage) > 0)
                    .sorted(Comparator.comparingDouble(value).reversed())
                    .toList();
            Map<Tags, Double> largest = new HashMap<>(Map.of(OTHERS, 0.0));
            for (int i = 0; i < ranked.size(); i++) {
                ClientUsage usage = ranked.get(i);
                Tags tags = i < MAX_SERIES ? tags(usage.user(), usage.host(), usage.clientId()) : OTHERS;
                largest.merge(tags, value.applyAsDouble(usage), Double::sum);
            }
            shown = largest;
            // A series that stays is not registered again: a scrape meanwhile could see it twice, and would fail.
            gauge.register(largest.keySet().stream()
                    .<MultiGauge.Row<?>>map(tags -> MultiGauge.Row.of(tags, () -> shown.getOrDefault(tags, 0.0)))
                    .toList());
        }
    }

    private ClientMeters(MeterRegistry registry, Throttling throttling) {
        this.throttling = throttling;
        rankings = List.of(
                ranking(
                        registry,
                        "produce.rate.bytes",
                        "bytes a second that it produces",
                        ClientUsage::bytesInPerSecond),
                ranking(registry, "fetch.rate.bytes", "bytes a second that it fetches", ClientUsage::bytesOutPerSecond),
                ranking(
                        registry,
                        "request.ratio",
                        "threads that its requests keep busy",
                        each -> each.requestPercentage() / 100),
                ranking(
                        registry,
                        "throttled.ratio",
                        "how much of the time it waits",
                        each -> each.throttledPercentage() / 100));
    }

    /** Keeps the metrics current while the scheduler runs. */
    public static void register(MeterRegistry registry, Scheduler scheduler, Throttling throttling) {
        for (String reason : Throttling.REASONS) {
            FunctionCounter.builder(
                            "tidemark.throttle",
                            throttling,
                            each -> each.waited(reason).toNanos() / 1e9)
                    .description("how long connections were made to wait")
                    .baseUnit("seconds")
                    .tag("reason", reason)
                    .register(registry);
        }
        ClientMeters meters = new ClientMeters(registry, throttling);
        meters.refresh();
        scheduler.scheduleEvery(REFRESH, meters::refresh);
    }

    private static Ranking ranking(
            MeterRegistry registry, String name, String description, ToDoubleFunction<ClientUsage> value) {
        return new Ranking(
                MultiGauge.builder("tidemark.client." + name)
                        .description("of one client, " + description)
                        .register(registry),
                value);
    }

    private static Tags tags(String user, String host, String clientId) {
        return Tags.of(
                "user",
                Escapes.masked(user, MAX_LABEL_LENGTH),
                "host",
                host,
                "client.id",
                Escapes.masked(clientId, MAX_LABEL_LENGTH));
    }

    private void refresh() {
        List<ClientUsage> all = throttling.usage();
        rankings.forEach(ranking -> ranking.show(all));
    }
}
