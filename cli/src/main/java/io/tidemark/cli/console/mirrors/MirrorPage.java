package io.tidemark.cli.console.mirrors;

import io.tidemark.cli.console.sample.CoordinatorReads;
import io.tidemark.cli.console.sample.Lookup;
import io.tidemark.cli.console.sample.Responses;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.mirror.LinkSurvey;
import io.tidemark.cli.support.Survey;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.mirror.BrokerMirrors;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The page of links and the lag of their topics. */
public final class MirrorPage {
    private static final Section SECTION = Section.MIRRORS;
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Lookup<Section, LinkSurvey> links;

    private MirrorPage(Context context) {
        this.links = context.sampling().onDemand(PERIOD, "the links", _ -> read(context.admin()));
    }

    public static void addTo(Context context) {
        context.routes().get(SECTION.path(), new MirrorPage(context)::show);
    }

    private static LinkSurvey read(Admin admin) {
        BrokerMirrors agreed = admin.mirrors().describe("").join();
        if (agreed.links().isEmpty()) {
            return LinkSurvey.of(agreed, new Survey<>(new TreeMap<>(), new TreeMap<>()));
        }
        SortedMap<Integer, CompletableFuture<BrokerMirrors>> asked = new TreeMap<>();
        admin.describeLiveBrokers()
                .join()
                .brokers()
                .forEach((id, broker) -> asked.put(id, admin.mirrors().describeLocal(broker.client(), "")));
        SortedMap<Integer, BrokerMirrors> responses = Responses.ofThoseWhoRespond(asked, CoordinatorReads.TIMEOUT);
        SortedMap<Integer, String> silent = new TreeMap<>();
        asked.keySet().stream().filter(id -> !responses.containsKey(id)).forEach(id -> silent.put(id, "no response"));
        return LinkSurvey.of(agreed, new Survey<>(responses, silent));
    }

    private Page show(Request request) {
        Sample<LinkSurvey> sample = links.get(SECTION);
        return sample.find()
                .map(survey -> Page.of(SECTION, SECTION.label(), "mirrors", MirrorView.of(request, survey), sample))
                .orElseGet(() -> Page.withoutData(SECTION, SECTION.label(), sample));
    }
}
