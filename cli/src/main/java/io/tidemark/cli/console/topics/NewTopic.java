package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** The form for a new topic. It checks nothing, because the dry run of {@code topic create} does. */
record NewTopic(Map<String, FieldValue> form, boolean allowsChanges) {
    static final String PATH = "new-topic";

    static NewTopic of(Request request, boolean allowsChanges) {
        return new NewTopic(request.form("name", "partitions", "replication", "settings"), allowsChanges);
    }

    static Change change(Request request) {
        String name = request.text("name").strip();
        Invocation command = Invocation.of("topic", "create")
                .argument(name)
                .optionIfGiven("--partitions", request.text("partitions"))
                .optionIfGiven("--replication-factor", request.text("replication"));
        command = withSettings(command, request.text("settings"));
        return new Change(Section.TOPICS, "Create topic " + name, command, request.link(), Section.topic(name));
    }

    /** @param settings one KEY=VALUE on each line */
    static Invocation withSettings(Invocation bare, String settings) {
        Invocation command = bare;
        for (String line : settings.lines().toList()) {
            command = command.optionIfGiven(
                    "--config",
                    Arrays.stream(line.split("=", 2)).map(String::strip).collect(Collectors.joining("=")));
        }
        return command;
    }

    Link action() {
        return Link.to(PATH);
    }
}
