package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Output;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The model of the template {@code records}: the form as it was sent, and below it the results or what is wrong. Pure.
 *
 * @param allPartitions the placeholder of the field for a partition
 */
record SearchForm(
        String topic,
        Link topicPage,
        Map<String, FieldValue> form,
        String allPartitions,
        List<Choice> choices,
        List<Choice> keyFormats,
        List<Choice> valueFormats,
        boolean isUncommitted,
        boolean allowsChanges,
        @Nullable Results results,
        @Nullable Problem problem) {
    record Problem(String cause, String next) {
        String message() {
            return cause.endsWith("?") ? cause : cause + ".";
        }

        static @Nullable Problem of(@Nullable CommandFailure failure) {
            return failure == null ? null : new Problem(String.valueOf(failure.getMessage()), failure.next());
        }
    }

    /** @param partitions of the topic; 0 if that is not known */
    static SearchForm of(
            Request request,
            int partitions,
            Serdes serdes,
            boolean allowsChanges,
            @Nullable Results results,
            @Nullable CommandFailure problem) {
        Query.From from = Query.From.of(request).orElse(Query.From.NEWEST);
        Query.From selected = from == Query.From.RECORD ? Query.From.OFFSET : from;
        return new SearchForm(
                request.text("topic"),
                Section.topic(request.text("topic")),
                request.form(Query.FIELDS.toArray(String[]::new)),
                partitions > 1 ? "all: 0–" + (partitions - 1) : "all",
                List.of(
                        choice(Query.From.NEWEST, "The newest records", selected),
                        choice(Query.From.START, "From the beginning", selected),
                        choice(Query.From.OFFSET, "From an offset", selected),
                        choice(Query.From.TIME, "From a time", selected),
                        choice(Query.From.TAIL, "Live tail", selected)),
                formats(serdes.formats(Part.KEY), request.text(Decoders.KEYS)),
                formats(serdes.formats(Part.VALUE), request.text(Decoders.VALUES)),
                request.flag("uncommitted"),
                allowsChanges,
                results,
                Problem.of(problem));
    }

    Link produce() {
        return Link.to(ProduceForm.PATH).with("topic", topic);
    }

    private static List<Choice> formats(List<String> formats, String selected) {
        return formats.stream().map(format -> Choice.ofFormat(format, selected)).toList();
    }

    private static Choice choice(Query.From from, String label, Query.From selected) {
        return new Choice(Output.word(from), label, from == selected);
    }
}
