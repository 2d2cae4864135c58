package io.tidemark.cli.console.records;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.support.Units;
import io.tidemark.model.Isolation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state and the matches of a search, for the template {@code record-results}. Pure.
 *
 * @param percent empty unless it has an end that it has not reached
 * @param action stops or resumes it; null once it has ended
 * @param exports for this page, and for the whole search if it has more
 * @param nothing what to say if there are no rows
 */
record Results(
        Status status,
        String summary,
        String amountRead,
        String percent,
        @Nullable Action action,
        SearchForm.@Nullable Problem problem,
        List<String> notes,
        List<RecordRow> rows,
        List<Exports> exports,
        String nothing,
        @Nullable Action nextPage) {
    record Action(String label, Link link) {}

    record Exports(String label, Link jsonLines, Link csv) {}

    static Results of(Request request, Search.State state) {
        Query query = state.query();
        Findings findings = state.findings();
        boolean hasEnded = state.phase() == Search.Phase.DONE || state.phase() == Search.Phase.FAILED;
        return new Results(
                status(state),
                summary(query, findings.matches().size()),
                "Read " + Figures.count(findings.records(), "record") + ", " + Units.bytes(findings.bytes()),
                hasEnded || query.from() == Query.From.TAIL ? "" : Long.toString((long) (100 * findings.share())),
                hasEnded ? null : action(request, state.phase()),
                SearchForm.Problem.of(state.failure()),
                findings.notes(),
                findings.matches().stream()
                        .map(match -> RecordRow.of(query, findings.topicId(), match))
                        .toList(),
                exports(request, state),
                nothing(state, request.flag(RecordPages.AFTER)),
                findings.nextPage() == null ? null : nextPage(request, query));
    }

    private static List<Exports> exports(Request request, Search.State state) {
        Findings findings = state.findings();
        if (findings.matches().isEmpty()) {
            return List.of();
        }
        Link link = new Link(RecordPages.EXPORT, request.parameters());
        Exports page = exports("Export this page", link);
        boolean hasMore = !findings.isDone() || findings.nextPage() != null || request.flag(RecordPages.AFTER);
        return hasMore && state.query().from() != Query.From.TAIL
                ? List.of(
                        page,
                        exports(
                                "Export all pages",
                                link.without(RecordPages.SEARCH).without(RecordPages.AFTER)))
                : List.of(page);
    }

    private static Exports exports(String label, Link link) {
        return new Exports(label, link.with("as", Export.JSON_LINES), link.with("as", Export.CSV));
    }

    private static Status status(Search.State state) {
        return switch (state.phase()) {
            case READING -> Status.busy(state.query().from() == Query.From.TAIL ? "Live" : "Searching");
            case RETRYING -> Status.warning("Retrying");
            case STOPPED -> Status.neutral("Stopped");
            case DONE -> Status.good("Done");
            case FAILED -> Status.bad("Failed");
        };
    }

    private static String summary(Query query, int matches) {
        String order = switch (query.from()) {
            case NEWEST -> ", newest first";
            case TAIL -> ", newest first; the last " + Query.MAX_MATCHES + " are kept";
            case START -> ", oldest first";
            case OFFSET -> " from offset " + query.start().offset();
            case TIME ->
                " from "
                        + RecordRow.time(
                                Objects.requireNonNull(query.start().position()).timestampMs()) + " UTC";
            case RECORD -> " at offset " + query.start().offset();
        };
        return Figures.count(matches, query.filter().matchesAll() ? "record" : "matching record") + order;
    }

    private static Action action(Request request, Search.Phase phase) {
        return phase == Search.Phase.STOPPED
                ? new Action("Continue", new Link(RecordPages.RESUME, request.parameters()))
                : new Action("Stop", new Link(RecordPages.STOP, request.parameters()));
    }

    private static Action nextPage(Request request, Query query) {
        return new Action(
                query.isNewestFirst() ? "Older records" : "Newer records",
                request.link()
                        .with(RecordPages.AFTER, request.text(RecordPages.SEARCH))
                        .without(RecordPages.SEARCH));
    }

    private static String nothing(Search.State state, boolean isLaterPage) {
        Query query = state.query();
        return switch (state.phase()) {
            case FAILED -> "";
            case STOPPED -> "Nothing was found before the search stopped.";
            case READING, RETRYING ->
                query.from() == Query.From.TAIL ? "Waiting for new records." : "Nothing has been found yet.";
            case DONE -> isLaterPage ? "There are no further records." : whyNothing(query, state.findings());
        };
    }

    private static String whyNothing(Query query, Findings findings) {
        if (findings.undecoded().leftOut() > 0) {
            return "No match was found, but " + Units.count(findings.undecoded().leftOut()) + " of "
                    + Figures.count(findings.records(), "record") + " could not be decoded.";
        } else if (findings.records() > 0) {
            return "No record matches.";
        } else if (!findings.notes().isEmpty()) {
            return "No record was read.";
        }
        String none =
                query.isolation() == Isolation.READ_COMMITTED ? "There is no committed record" : "There is no record";
        return switch (query.from()) {
            case RECORD -> none + " at this offset. Compaction and transactions leave offsets without one.";
            case OFFSET -> none + " from this offset on.";
            case TIME -> none + " from this time on.";
            case NEWEST, START, TAIL -> none + " here. A live tail shows new ones as they arrive.";
        };
    }
}
