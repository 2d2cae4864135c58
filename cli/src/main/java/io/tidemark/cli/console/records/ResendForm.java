package io.tidemark.cli.console.records;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.net.Metadata;
import java.util.Optional;

/**
 * The form that sends a stored record again, for the template {@code record-resend}. The record's bytes never pass through the browser.
 * Pure.
 *
 * @param place such as "partition 0, offset 7"
 * @param source the topic that a dead letter comes from; empty for another record
 */
record ResendForm(
        String topic,
        String place,
        Link recordPage,
        Link action,
        FieldValue to,
        String source,
        boolean isTombstone,
        boolean allowsChanges) {
    static final String PATH = "records-resend";

    /** A dead letter without a copy of its record is of no use to its source, so that is not offered. */
    static Link link(Link recordPage, String topicId, Match match) {
        DeadLetter letter = match.deadLetter();
        return new Link(PATH, recordPage.parameters())
                .with("id", topicId)
                .with("source", letter == null || letter.isEmpty() ? "" : letter.source())
                .with("tombstone", match.value().preview() == null ? "on" : "");
    }

    static ResendForm of(Request request, boolean allowsChanges) {
        Link recordPage = Section.RECORDS.link();
        for (String field : Query.FIELDS) {
            recordPage = recordPage.with(field, request.text(field));
        }
        return new ResendForm(
                request.required("topic"),
                "partition " + request.required("partition") + ", offset " + request.required("offset"),
                recordPage,
                request.link().without("to"),
                new FieldValue(request.text(request.flag("to") ? "to" : "source")),
                request.text("source"),
                request.flag("tombstone"),
                allowsChanges);
    }

    static Change change(Request request, Sample<Metadata> metadata) {
        String topic = request.required("topic");
        Optional<String> id =
                metadata.find().map(all -> all.topics().get(topic)).map(Metadata.Topic::topicId);
        if (id.isPresent() && !id.get().equals(request.required("id"))) {
            throw Reading.recreated(topic);
        }
        String to = request.required("to").strip();
        String place = topic + "/" + request.number("partition", -1) + "/" + request.number("offset", -1);
        return new Change(
                        Section.RECORDS,
                        "Send a record again to " + to,
                        Invocation.of("produce").argument(to).option("--copy-from", place),
                        request.link(),
                        Section.records(to))
                .withTopics(topic, to);
    }
}
