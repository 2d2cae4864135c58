package io.tidemark.cli.console.records;

import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Reply;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.console.web.Routes;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.serde.SchemaOptions;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.net.Metadata;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The pages of records. A request for a topic starts a search, and is redirected to an address with the search's id. That is the address
 * which the browser requests every second.
 */
public final class RecordPages {
    static final String STOP = "records-stop";
    static final String RESUME = "records-resume";
    static final String DOWNLOAD = "records-download";
    static final String EXPORT = "records-export";
    static final int MAX_EXPORTS = 2;

    /** The parameter with the id of the search. */
    static final String SEARCH = "search";

    /** The parameter with the id of the previous page's search. */
    static final String AFTER = "after";

    /** Lets most searches show their result with the first response. */
    private static final Duration WAIT = Duration.ofMillis(400);

    private final Searches searches = new Searches();
    private final Semaphore exports = new Semaphore(MAX_EXPORTS);
    private final Function<Query, Source> sources;
    private final Serdes serdes;
    private final boolean allowsChanges;
    private final Supplier<Sample<Metadata>> metadata;
    private final Clock clock;
    private final Executor threads;
    private final Duration wait;

    /** @param wait how long the request that starts a search waits for its end */
    RecordPages(
            Function<Query, Source> sources,
            Serdes serdes,
            boolean allowsChanges,
            Supplier<Sample<Metadata>> metadata,
            Clock clock,
            Executor threads,
            Duration wait) {
        this.sources = sources;
        this.serdes = serdes;
        this.allowsChanges = allowsChanges;
        this.metadata = metadata;
        this.clock = clock;
        this.threads = threads;
        this.wait = wait;
    }

    /** @param serdes opened from these options */
    public static void addTo(Context context, SchemaOptions schemas, Serdes serdes) {
        Semaphore turn = new Semaphore(1, true);
        Executor threads = Executors.newFixedThreadPool(Searches.MAX_KEPT, task -> {
            Thread thread = new Thread(task, "console-search");
            thread.setDaemon(true);
            return thread;
        });
        new RecordPages(
                        query -> new ConsumerSource(context, turn, query),
                        serdes,
                        context.changes().areAllowed(),
                        context.watch()::metadata,
                        context.sampling().clock(),
                        threads,
                        WAIT)
                .addTo(context.routes());
        new SendPages(context.changes(), new ProduceForm(schemas, serdes), context.watch()::metadata, turn)
                .addTo(context.routes());
    }

    void addTo(Routes routes) {
        routes.get(Section.RECORDS.path(), this::show);
        routes.get(DOWNLOAD, this::download);
        routes.get(EXPORT, this::export);
        routes.post(STOP, request -> {
            find(request).ifPresent(Search::stop);
            return new Link(Section.RECORDS.path(), request.parameters());
        });
        routes.post(RESUME, request -> {
            find(request).ifPresent(Search::resume);
            return new Link(Section.RECORDS.path(), request.parameters());
        });
    }

    private Reply show(Request request) {
        if (!request.flag("topic")) {
            return TopicChoice.page(request, metadata.get());
        }
        try {
            if (!request.flag(SEARCH)) {
                return Response.redirect(start(request));
            }
            Search.State state = find(request).orElseThrow(RecordPages::notKept).ask();
            return page(request, Results.of(request, state), null);
        } catch (CommandFailure e) {
            return page(request, null, e);
        }
    }

    private Link start(Request request) {
        Query query = query(request);
        Map<String, String> parameters = identity(request);
        Plan plan = request.flag(AFTER) ? leftByPreviousPage(request) : null;
        long id = searches.add(parameters, new Search(query, plan, () -> sources.apply(query), clock, threads));
        searches.find(id, parameters::equals).ifPresent(search -> {
            search.ask();
            search.awaitEnd(query.from() == Query.From.TAIL ? Duration.ZERO : wait);
        });
        return new Link(Section.RECORDS.path(), parameters).with(SEARCH, id);
    }

    private Plan leftByPreviousPage(Request request) {
        return searches.find(request.number(AFTER, 0), known -> fields(known).equals(fields(request.parameters())))
                .map(previous -> previous.ask().findings().nextPage())
                .orElseThrow(RecordPages::notKept);
    }

    private Optional<Search> find(Request request) {
        return searches.find(request.number(SEARCH, 0), identity(request)::equals);
    }

    /** What tells one search from another. */
    private static Map<String, String> identity(Request request) {
        Map<String, String> parameters = fields(request.parameters());
        if (request.flag(AFTER)) {
            parameters.put(AFTER, request.text(AFTER));
        }
        return parameters;
    }

    /** Those of the form that are filled in. */
    private static Map<String, String> fields(Map<String, String> parameters) {
        Map<String, String> fields = new LinkedHashMap<>();
        Query.FIELDS.forEach(name -> fields.put(name, parameters.getOrDefault(name, "")));
        fields.values().removeIf(String::isEmpty);
        return fields;
    }

    private static CommandFailure notKept() {
        return new CommandFailure(
                ExitCode.USAGE,
                "the console does not have this search; it keeps the last " + Searches.MAX_KEPT,
                "search again");
    }

    private Page page(Request request, @Nullable Results results, @Nullable CommandFailure problem) {
        String topic = request.text("topic");
        int partitions = metadata.get()
                .find()
                .map(all -> all.topics().get(topic))
                .map(known -> known.partitions().size())
                .orElse(0);
        return Page.of(
                Section.RECORDS,
                "Records of " + topic,
                "records",
                SearchForm.of(request, partitions, serdes, allowsChanges, results, problem));
    }

    private Query query(Request request) {
        return Query.of(request, Decoders.of(request, serdes), clock);
    }

    /** Of the page that a search shows, or without a search's id, of all pages. */
    private Response export(Request request) {
        Search.State page = request.flag(SEARCH)
                ? find(request).orElseThrow(RecordPages::notKept).ask()
                : null;
        if (page != null && page.findings().matches().isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "the page has no records now", "go back, and wait for the search");
        }
        Query query = page == null ? query(request) : page.query().unfiltered();
        if (!exports.tryAcquire()) {
            throw new CommandFailure(ExitCode.REFUSED, MAX_EXPORTS + " exports are running", "wait for one to end");
        }
        try (Source source = sources.apply(query)) {
            Export export = new Export(query, source, clock, Export.MAX_BYTES);
            return page == null ? export.ofAll(request.text("as")) : export.ofPage(page.findings(), request.text("as"));
        } finally {
            exports.release();
        }
    }

    private Response download(Request request) {
        Query query = query(request);
        try (Source source = sources.apply(query)) {
            return Download.of(request, query, source);
        }
    }
}
