package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.model.ConfigEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The form for a topic's settings. Each field comes back with the value that it first showed, so that only the user's edits are sent, and
 * another's change meanwhile is not undone. Pure.
 */
record SettingsForm(String name, List<Field> fields, FieldValue others, boolean isUnchanged) {
    static final String PATH = "topic-settings";

    private static final String SET = "set.";
    private static final String WAS = "was.";
    private static final String UNSET = "unset.";

    /** @param inherited what is in force unless the topic sets a value; null if it is not known */
    record Field(
            String key,
            String doc,
            boolean isOwn,
            FieldValue was,
            FieldValue value,
            boolean isUnset,
            TopicSettings.@Nullable Value inherited) {}

    /** @param entries empty if they are not known */
    static SettingsForm of(Request request, Map<String, String> own, List<ConfigEntry> entries) {
        SortedMap<String, Field> fields = new TreeMap<>();
        own.forEach((key, value) -> fields.put(key, field(request, key, "", value, null)));
        List<ConfigEntry> all = new ArrayList<>(entries.isEmpty() ? List.of() : LiveConfig.topicOnlyDefaults());
        all.addAll(entries);
        for (ConfigEntry entry : all) {
            String value = entry.values().get(ConfigEntry.Source.TOPIC);
            TopicSettings.Row row = TopicSettings.row(entry);
            fields.put(
                    entry.key(),
                    field(request, entry.key(), entry.doc(), value, value == null ? row.value() : row.replaced()));
        }
        return new SettingsForm(
                request.required("name"),
                fields.values().stream()
                        .sorted(Comparator.comparing(field -> !field.isOwn()))
                        .toList(),
                new FieldValue(request.text("others")),
                request.flag("unchanged"));
    }

    private static Field field(
            Request request, String key, String doc, @Nullable String own, TopicSettings.@Nullable Value inherited) {
        // A browser drops line breaks from a text field, which would look like an edit.
        String was = own == null ? "" : own.replaceAll("[\r\n]", "");
        FieldValue value = new FieldValue(request.parameters().getOrDefault(SET + key, was));
        return new Field(key, doc, own != null, new FieldValue(was), value, request.flag(UNSET + key), inherited);
    }

    static Link link(String topic) {
        return Link.to(PATH).with("name", topic);
    }

    /** The form again, if nothing in it was changed. */
    static Optional<Link> correction(Request request) {
        Change change = change(request);
        return change.command().options().isEmpty()
                ? Optional.of(change.back().with("unchanged", "on"))
                : Optional.empty();
    }

    static Change change(Request request) {
        String name = request.required("name");
        Invocation command = Invocation.of("topic", "alter").argument(name);
        Link back = link(name).with("others", request.text("others"));
        for (String key : keys(request)) {
            String value = request.text(SET + key).strip();
            boolean isEdited = !value.equals(request.text(WAS + key).strip());
            if (request.flag(UNSET + key) || (isEdited && value.isEmpty())) {
                command = command.option("--unset", key);
                back = back.with(UNSET + key, "on");
            } else if (isEdited) {
                command = command.option("--config", key + "=" + value);
                back = back.with(SET + key, value);
            }
        }
        return new Change(
                        Section.TOPICS,
                        "Change the settings of topic " + name,
                        NewTopic.withSettings(command, request.text("others")),
                        back,
                        Section.topic(name))
                .withTopics(name);
    }

    private static List<String> keys(Request request) {
        return request.parameters().keySet().stream()
                .filter(field -> field.startsWith(SET))
                .map(field -> field.substring(SET.length()))
                .toList();
    }

    Link action() {
        return link(name);
    }

    Link topic() {
        return Section.topic(name);
    }
}
