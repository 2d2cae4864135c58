package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PointInTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The form that moves a group's offsets, and the {@code group seek} that it asks for. Pure.
 *
 * @param topics suggestions; any other can be typed
 * @param mistake in what was sent last; empty if there is none
 */
record SeekForm(Link action, List<Choice> choices, Map<String, FieldValue> form, List<String> topics, String mistake) {
    static final String PATH = "group-seek";

    /** {@code --to} tells its kinds apart by their form, so a value of the wrong form would seek somewhere else than was chosen. */
    private enum Target {
        EARLIEST("The earliest record", "", "no value"),
        LATEST("The end", "", "no value"),
        TIME("A time", "\\d{4}-.+|-\\d+[a-z]+|@.+", "a time such as 2026-03-01T10:00, or an age such as -5m"),
        OFFSET("An offset", "\\d+", "a whole number that is not negative"),
        SHIFT("A shift in records", "[+-]?\\d+", "a whole number such as -100 or +10");

        private final String label;
        private final Pattern values;
        private final String expected;

        Target(String label, String values, String expected) {
            this.label = label;
            this.values = Pattern.compile(values);
            this.expected = expected;
        }

        static Target named(String word) {
            return Stream.of(values())
                    .filter(each -> Output.word(each).equals(word))
                    .findFirst()
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.USAGE,
                            "to must be earliest, latest, time, offset or shift, not \"" + word + "\""));
        }

        /** Empty if the value fits. */
        String mistake(String value) {
            return values.matcher(value).matches()
                    ? ""
                    : "\"" + label + "\" takes " + expected + ", not \"" + value + "\"";
        }

        String option(String value) {
            return switch (this) {
                case EARLIEST, LATEST -> Output.word(this);
                case TIME -> PointInTime.withoutSpaces(value);
                case OFFSET -> value;
                case SHIFT -> Character.isDigit(value.charAt(0)) ? "+" + value : value;
            };
        }
    }

    record Choice(String word, String label, boolean isChosen) {}

    static SeekForm of(Request request, Group group) {
        return new SeekForm(
                Link.to(PATH).with("id", group.id()),
                Stream.of(Target.values())
                        .map(each -> new Choice(
                                Output.word(each), each.label, Output.word(each).equals(request.text("to"))))
                        .toList(),
                request.form("value", "topic"),
                group.partitions().stream()
                        .map(row -> row.partition().topic())
                        .distinct()
                        .limit(Pager.ROWS)
                        .toList(),
                request.flag("to") ? mistake(request) : "");
    }

    /** The group's page with the filled form, if that has a mistake. */
    static Optional<Link> correction(Request request) {
        return mistake(request).isEmpty() ? Optional.empty() : Optional.of(back(request));
    }

    /** For a form that needs no {@link #correction}. */
    static Change change(Request request) {
        String id = request.text("id");
        Invocation command = Invocation.of("group", "seek")
                .argument(id)
                .optionIfGiven("--topic", request.text("topic"))
                .option("--to", Target.named(request.text("to")).option(value(request)));
        return new Change(Section.GROUPS, "Move the offsets of group " + id, command, back(request), Section.group(id));
    }

    private static String mistake(Request request) {
        return Target.named(request.text("to")).mistake(value(request));
    }

    private static String value(Request request) {
        return request.text("value").strip();
    }

    private static Link back(Request request) {
        return new Link(Section.group("").path(), request.parameters());
    }
}
