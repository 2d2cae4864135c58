package io.tidemark.server.settings;

import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.ClusterView;
import java.util.Optional;

/** Which topics take dead letters. The prefix and the opt-in keep a mistyped name from writing to an application's topic. */
public final class DeadLetterTopics {
    public static final String PREFIX = "dlq.";
    public static final String OPT_IN = "errors.deadletterqueue.group.enable";

    private DeadLetterTopics() {}

    /** Why the topic cannot take dead letters now, if it cannot. */
    public static Optional<String> objection(ClusterView view, String name) {
        TopicState topic = view.topics().get(name);
        if (!name.startsWith(PREFIX)) {
            return Optional.of("the name of topic " + name + " does not start with " + PREFIX);
        } else if (topic == null) {
            return Optional.of("topic " + name + " does not exist");
        }
        return Boolean.parseBoolean(
                        topic.configs().getOrDefault(OPT_IN, "false").trim())
                ? Optional.empty()
                : Optional.of("topic " + name + " does not have " + OPT_IN + "=true");
    }
}
