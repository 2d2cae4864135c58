package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.net.Metadata;

/** The changes that a topic's page offers. They check nothing, because their dry runs do. */
record TopicActions(String name, int leastTotal, FieldValue total) {
    static final String GROW_PATH = "topic-add-partitions";
    static final String DELETE_PATH = "topic-delete";

    static TopicActions of(Request request, Metadata.Topic topic) {
        return new TopicActions(topic.name(), topic.partitions().size() + 1, new FieldValue(request.text("total")));
    }

    static Change growth(Request request) {
        String name = request.required("name");
        Link page = Section.topic(name);
        Invocation command =
                Invocation.of("topic", "add-partitions").argument(name).optionIfGiven("--total", request.text("total"));
        Link back = page.with("total", request.text("total")).at("grow");
        return new Change(Section.TOPICS, "Add partitions to topic " + name, command, back, page).withTopics(name);
    }

    static Change deletion(Request request) {
        String name = request.required("name");
        Invocation command = Invocation.of("topic", "delete").argument(name);
        return new Change(Section.TOPICS, "Delete topic " + name, command, Section.topic(name), Section.TOPICS.link())
                .withTopics(name);
    }

    Link edit() {
        return SettingsForm.link(name);
    }

    Link produce() {
        return Link.to("records-produce").with("topic", name);
    }

    Link grow() {
        return Link.to(GROW_PATH).with("name", name);
    }

    Link delete() {
        return Link.to(DELETE_PATH).with("name", name);
    }
}
