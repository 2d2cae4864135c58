package io.tidemark.cli.reassign;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.Units;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * One YAML document as a JSON tree, and the line of each value. It is made of the parser's events alone: no tag builds an
 * object, and every scalar stays the text that was written, so a topic {@code 007} or {@code null} needs no quotes.
 */
final class YamlTree {
    /** Twice what the most moves of a reassignment take with the longest names. */
    static final int MAX_CHARACTERS = 8_000_000;

    /** Short values cost a hundred times their length in memory. */
    static final int MAX_VALUES = 500_000;

    private static final int MAX_DEPTH = 16;

    private final IdentityHashMap<JsonElement, Integer> lines = new IdentityHashMap<>();
    private final Iterator<Event> events;
    private final JsonElement root;

    private YamlTree(Iterator<Event> events) {
        this.events = events;
        this.root = document();
    }

    /** @throws IllegalArgumentException with words for a person */
    static YamlTree parse(String text) {
        if (text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException("it is YAML, and larger than " + Units.bytes(MAX_CHARACTERS));
        }
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(MAX_CHARACTERS)
                // All at once: each further read copies the whole token so far, which is quadratic in a long one.
                .setBufferSize(text.length() + 1)
                .build();
        try {
            return new YamlTree(new Parse(settings).parseString(text).iterator());
        } catch (MarkedYamlEngineException e) {
            throw malformed(line(e.getProblemMark()), e.getProblem(), e);
        } catch (ReaderException e) {
            long line = 1
                    + text.codePoints()
                            .takeWhile(each -> each != e.getCodePoint())
                            .filter(each -> each == '\n')
                            .count();
            throw malformed(line, "a non-printable character", e);
        } catch (YamlEngineException e) {
            throw new IllegalArgumentException("malformed YAML: " + e.getMessage(), e);
        }
    }

    JsonElement root() {
        return root;
    }

    /** Where a value of this tree begins, as a clause to append. */
    String place(JsonElement value) {
        Integer line = lines.get(value);
        return line == null ? "" : " (line " + line + ")";
    }

    private JsonElement document() {
        events.next();
        if (events.next().getEventId() == Event.ID.StreamEnd) {
            return JsonNull.INSTANCE;
        }
        JsonElement value = value(events.next(), 0);
        events.next();
        Event after = events.next();
        require(after.getEventId() == Event.ID.StreamEnd, after, "multiple documents are not supported");
        return value;
    }

    private JsonElement value(Event first, int depth) {
        require(depth <= MAX_DEPTH, first, "it is nested too deeply");
        require(lines.size() < MAX_VALUES, first, "it has too many values");
        JsonElement value = switch (first.getEventId()) {
            case Scalar -> new JsonPrimitive(((ScalarEvent) first).getValue());
            case SequenceStart -> sequence(depth + 1);
            case MappingStart -> mapping(depth + 1);
            // Who reviews a move is to see its brokers, and a few aliases can stand for a huge tree.
            default -> throw refusal(first, "aliases are not supported");
        };
        lines.put(value, line(first.getStartMark()));
        return value;
    }

    private JsonArray sequence(int depth) {
        JsonArray items = new JsonArray();
        for (Event item = events.next(); item.getEventId() != Event.ID.SequenceEnd; item = events.next()) {
            items.add(value(item, depth));
        }
        return items;
    }

    private JsonObject mapping(int depth) {
        JsonObject fields = new JsonObject();
        for (Event key = events.next(); key.getEventId() != Event.ID.MappingEnd; key = events.next()) {
            require(key instanceof ScalarEvent, key, "a key must be a scalar");
            String name = ((ScalarEvent) key).getValue();
            // One forgotten dash joins two moves, and the first would be lost without a word.
            require(!fields.has(name), key, "the key " + name + " is duplicated");
            fields.add(name, value(events.next(), depth));
        }
        return fields;
    }

    private static void require(boolean condition, Event event, String otherwise) {
        if (!condition) {
            throw refusal(event, otherwise);
        }
    }

    private static IllegalArgumentException refusal(Event event, String problem) {
        return new IllegalArgumentException(problem + " (line " + line(event.getStartMark()) + ")");
    }

    private static IllegalArgumentException malformed(long line, String problem, YamlEngineException cause) {
        return new IllegalArgumentException("malformed YAML at line " + line + ": " + problem, cause);
    }

    private static int line(Optional<Mark> mark) {
        return mark.map(Mark::getLine).orElse(0) + 1;
    }
}
