package io.tidemark.cli.support;

import io.tidemark.cli.support.Document.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Builds one YAML document from the parser's events alone, so no tag builds an object and no scalar gets a type. */
final class YamlTree {
    /** Enough for a cluster's most ACLs with certificates' subjects as their principals. */
    static final int MAX_CHARACTERS = 32_000_000;

    /** Web pages indent with no-break spaces, which YAML would read as part of a key. */
    private static final Pattern INDENT = Pattern.compile("(?m)^[ \\xa0-]++|:\\xa0");

    private final Iterator<Event> events;
    private final Document document;

    private YamlTree(Iterator<Event> events, Document document) {
        this.events = events;
        this.document = document;
    }

    static Value parse(String text, Document document) {
        if (text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException("it is YAML, and larger than " + Units.bytes(MAX_CHARACTERS));
        }
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(MAX_CHARACTERS)
                // All at once: each further read copies the whole token so far, which is quadratic in a long one.
                .setBufferSize(text.length() + 1)
                .build();
        String spaced = INDENT.matcher(text).replaceAll(indent -> indent.group().replace('\u00a0', ' '));
        try {
            return new YamlTree(new Parse(settings).parseString(spaced).iterator(), document).root();
        } catch (MarkedYamlEngineException e) {
            throw malformed(line(e.getProblemMark()), e.getProblem(), e);
        } catch (ReaderException e) {
            throw malformed(
                    Document.lineAt(text, Math.max(0, text.indexOf(e.getCodePoint()))), "a non-printable character", e);
        } catch (YamlEngineException e) {
            throw new IllegalArgumentException("malformed YAML: " + e.getMessage(), e);
        }
    }

    /** Empty documents, such as a final {@code ---} makes, do not count. */
    private Value root() {
        Value empty = new Value(1, null, null, null);
        Value root = empty;
        events.next();
        for (Event start = events.next(); start.getEventId() != Event.ID.StreamEnd; start = events.next()) {
            Event first = events.next();
            document.admit(line(start.getStartMark()), 0);
            if (!isEmpty(first)) {
                require(root.equals(empty), start, "multiple documents are not supported");
                root = value(first, 0);
            }
            events.next();
        }
        return root;
    }

    private Value value(Event first, int depth) {
        int line = line(first.getStartMark());
        document.admit(line, depth);
        return switch (first.getEventId()) {
            case Scalar -> new Value(line, isEmpty(first) ? null : text((ScalarEvent) first), null, null);
            case SequenceStart -> new Value(line, null, sequence(depth + 1), null);
            case MappingStart -> new Value(line, null, null, mapping(depth + 1));
            // A reviewer must see each value in its place, and a few aliases can stand for a huge tree.
            default -> throw Document.refusal(line, "aliases are not supported");
        };
    }

    private List<Value> sequence(int depth) {
        List<Value> items = new ArrayList<>();
        for (Event item = events.next(); item.getEventId() != Event.ID.SequenceEnd; item = events.next()) {
            items.add(value(item, depth));
        }
        return items;
    }

    private Map<String, Value> mapping(int depth) {
        Map<String, Value> fields = new LinkedHashMap<>();
        for (Event key = events.next(); key.getEventId() != Event.ID.MappingEnd; key = events.next()) {
            require(key instanceof ScalarEvent, key, "a key must be a scalar");
            String name = text((ScalarEvent) key);
            Document.requireNew(fields, name, line(key.getStartMark()));
            fields.put(name, value(events.next(), depth));
        }
        return fields;
    }

    private static boolean isEmpty(Event event) {
        return event instanceof ScalarEvent scalar
                && scalar.isPlain()
                && scalar.getValue().isEmpty();
    }

    /** YAML would keep typographic quotes as part of the value. */
    private static String text(ScalarEvent scalar) {
        if (scalar.isPlain()
                && Document.TYPOGRAPHIC_QUOTE.matcher(scalar.getValue()).lookingAt()) {
            Optional<Mark> mark = scalar.getStartMark();
            throw Document.typographicQuote(
                    line(mark), mark.map(Mark::getColumn).orElse(0) + 1);
        }
        return scalar.getValue();
    }

    private static void require(boolean condition, Event event, String otherwise) {
        if (!condition) {
            throw Document.refusal(line(event.getStartMark()), otherwise);
        }
    }

    private static IllegalArgumentException malformed(int line, String problem, YamlEngineException cause) {
        return new IllegalArgumentException("malformed YAML at line " + line + ": " + problem, cause);
    }

    private static int line(Optional<Mark> mark) {
        return mark.map(Mark::getLine).orElse(0) + 1;
    }
}
