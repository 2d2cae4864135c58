package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.client.net.Metadata;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The list of topics, as the parameters {@code search}, {@code problems} and {@code internal} narrow it. Pure.
 *
 * @param shown how many topics and partitions pass the filters
 * @param hidden the internal topics that would pass them too; null if there are none
 */
record TopicList(
        Request request,
        Columns.Table<TopicSummary> table,
        String shown,
        @Nullable Hidden hidden,
        boolean allowsChanges) {
    private static final Columns<TopicSummary> COLUMNS = Columns.<TopicSummary>none()
            .text("Name", each -> each.name().toLowerCase(Locale.ROOT))
            .text("State", TopicSummary::state)
            .number("Partitions", each -> each.topic().partitions().size())
            .number("Replication", TopicSummary::replicationFactor)
            .number(
                    "Size",
                    each -> each.totals()
                            .map(totals -> (double) totals.sizeBytes())
                            .orElse(Double.NaN))
            .number("Bytes in", each -> each.rate().map(Storage.Rate::bytes).orElse(Double.NaN))
            .number("Records in", each -> each.rate().map(Storage.Rate::records).orElse(Double.NaN))
            .unsorted("Own settings");

    /** @param link to the same list with them */
    record Hidden(String count, Link link) {}

    static TopicList of(Request request, Collection<Metadata.Topic> topics, Storage storage, boolean allowsChanges) {
        String search = request.text("search").strip().toLowerCase(Locale.ROOT);
        List<TopicSummary> matching = topics.stream()
                .filter(topic -> topic.name().toLowerCase(Locale.ROOT).contains(search))
                .map(topic -> TopicSummary.of(topic, storage))
                .filter(each -> !request.flag("problems") || each.state().isProblem())
                .toList();
        List<TopicSummary> shown = matching.stream()
                .filter(each -> request.flag("internal") || !each.isInternal())
                .toList();
        long partitions = shown.stream()
                .mapToLong(each -> each.topic().partitions().size())
                .sum();
        int hidden = matching.size() - shown.size();
        return new TopicList(
                request,
                COLUMNS.table(request, shown, Function.identity()),
                Figures.count(shown.size(), "topic") + ", " + Figures.count(partitions, "partition"),
                hidden == 0
                        ? null
                        : new Hidden(
                                Figures.count(hidden, "internal topic"),
                                request.link().without("page").with("internal", "on")),
                allowsChanges);
    }

    Map<String, FieldValue> form() {
        return request.form("search", "sort", "reverse");
    }

    boolean wantsProblems() {
        return request.flag("problems");
    }

    boolean wantsInternal() {
        return request.flag("internal");
    }

    boolean isFiltered() {
        return wantsProblems() || !request.text("search").isBlank();
    }

    Link unfiltered() {
        return request.link().without("search").without("problems").without("page");
    }

    Link newTopic() {
        return Link.to(NewTopic.PATH);
    }
}
