package io.tidemark.cli.console.clients;

import io.tidemark.cli.console.sample.Lookup;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.admin.ClusterUsage;
import java.time.Duration;

/** The page of who uses the cluster. */
public final class ClientPage {
    private static final Section SECTION = Section.CLIENTS;
    private static final Duration QUOTAS_PERIOD = Duration.ofSeconds(5);

    private ClientPage() {}

    public static void addTo(Context context) {
        Lookup<Section, Quotas> quotas = context.sampling()
                .onDemand(
                        QUOTAS_PERIOD,
                        "the quotas",
                        _ -> Quotas.of(context.admin().describeQuotas().join()));
        context.routes()
                .get(SECTION.path(), request -> show(request, context.watch().usage(), quotas.get(SECTION)));
    }

    private static Page show(Request request, Sample<ClusterUsage> usage, Sample<Quotas> quotas) {
        return usage.value() == null && quotas.value() == null
                ? Page.withoutData(SECTION, SECTION.label(), usage, quotas)
                : Page.of(
                        SECTION,
                        SECTION.label(),
                        "clients",
                        ClientView.of(request, usage.value(), quotas.value()),
                        usage,
                        quotas);
    }
}
