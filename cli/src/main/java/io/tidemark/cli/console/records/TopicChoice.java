package io.tidemark.cli.console.records;

import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.client.net.Metadata;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The first page of the section, on which a topic is chosen. Pure. */
record TopicChoice(FieldValue find, List<Row> rows, Pager pager, boolean hasTopics) {
    record Row(String name, String partitions, Link newest, Link tail) {}

    static Page page(Request request, Sample<Metadata> sample) {
        Metadata metadata = sample.value();
        if (metadata == null) {
            return Page.withoutData(Section.RECORDS, "Records", sample);
        }
        String find = request.text("find").strip().toLowerCase(Locale.ROOT);
        List<Metadata.Topic> topics = metadata.topics().values().stream()
                .filter(topic -> topic.name().toLowerCase(Locale.ROOT).contains(find))
                .sorted(Comparator.comparing(topic -> topic.name().startsWith("__")))
                .toList();
        Pager pager = Pager.of(request, "page", Pager.ROWS, topics.size());
        List<Row> rows = pager.slice(topics).stream()
                .map(topic -> new Row(
                        topic.name(),
                        Units.count(topic.partitions().size()),
                        Section.records(topic.name()),
                        Section.records(topic.name()).with("from", Output.word(Query.From.TAIL))))
                .toList();
        TopicChoice view = new TopicChoice(
                new FieldValue(request.text("find")),
                rows,
                pager,
                !metadata.topics().isEmpty());
        return Page.of(Section.RECORDS, "Records", "record-topics", view, sample);
    }
}
