package io.tidemark.cli.console.records;

import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.serde.SchemaOptions;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The form for a new record, and the {@code produce} command that it stands for. The dry run checks the content. Files and addresses come
 * only from the console's own options. Immutable.
 */
final class ProduceForm {
    static final String PATH = "records-produce";

    private static final String TEXT = "";
    private static final String NULL = "null";
    private static final String SUBJECT = "subject";
    private static final String FILE = "file";

    private final SchemaOptions options;
    private final Serdes serdes;

    /** For the template {@code record-produce}. */
    record View(
            String topic,
            Link records,
            Link action,
            List<Input> inputs,
            Map<String, FieldValue> form,
            boolean allowsChanges) {}

    /** The fields for the key or for the value. */
    record Input(
            String name,
            boolean isKey,
            FieldValue text,
            List<Choice> formats,
            FieldValue subject,
            FieldValue version,
            FieldValue message,
            FieldValue schemaId) {}

    ProduceForm(SchemaOptions options, Serdes serdes) {
        this.options = options;
        this.serdes = serdes;
    }

    View view(Request request, boolean allowsChanges) {
        String topic = request.required("topic");
        return new View(
                topic,
                Section.records(topic),
                Link.to(PATH).with("topic", topic),
                List.of(input(request, Part.KEY), input(request, Part.VALUE)),
                request.form("headers", "partition"),
                allowsChanges);
    }

    private Input input(Request request, Part part) {
        String name = Output.word(part);
        return new Input(
                name,
                part == Part.KEY,
                new FieldValue(request.text(name)),
                formats(part, request.method() == Request.Method.GET ? firstFormat(part) : request.text(name + "-as")),
                new FieldValue(subject(request, name)),
                new FieldValue(request.text(name + "-version")),
                new FieldValue(request.text(name + "-message")),
                new FieldValue(request.text(name + "-schema-id")));
    }

    /** JSON that is sent as text by mistake stops the topic's consumers, while a schema that does not fit only fails the dry run. */
    private String firstFormat(Part part) {
        if (serdes.hasFile(part)) {
            return FILE;
        }
        return part == Part.VALUE && serdes.hasRegistry() ? SUBJECT : TEXT;
    }

    /** By default that of Confluent's serializers. */
    private static String subject(Request request, String name) {
        String typed = request.text(name + "-subject").strip();
        return typed.isEmpty() ? request.text("topic") + "-" + name : typed;
    }

    private List<Choice> formats(Part part, String selected) {
        List<Choice> formats = new ArrayList<>();
        formats.add(new Choice(TEXT, "Text", selected.equals(TEXT)));
        if (serdes.hasRegistry()) {
            formats.add(new Choice(SUBJECT, "JSON for a subject", selected.equals(SUBJECT)));
        }
        if (serdes.hasFile(part)) {
            formats.add(new Choice(FILE, "JSON for the schema file", selected.equals(FILE)));
        }
        Serdes.none().formats(part).stream()
                .filter(format -> !format.equals(Serdes.AUTO) && !format.equals(Serdes.RAW))
                .forEach(simpleType -> formats.add(Choice.ofFormat(simpleType, selected)));
        if (part == Part.VALUE) {
            formats.add(new Choice(NULL, "Tombstone (no value)", selected.equals(NULL)));
        }
        return formats;
    }

    Invocation command(Request request) {
        Invocation command = Invocation.of("produce").argument(request.required("topic"));
        boolean hasKey = request.flag("key");
        if (hasKey) {
            command = with(command, request, Part.KEY);
        }
        command = with(command, request, Part.VALUE);
        for (String header : request.text("headers").lines().toList()) {
            command = header.isBlank() ? command : command.option("--header", header);
        }
        if (needsRegistry(request, "value") || (hasKey && needsRegistry(request, "key"))) {
            for (Map.Entry<String, String> option : options.registryOptions().entrySet()) {
                command = command.option(option.getKey(), option.getValue());
            }
        }
        return command.optionIfGiven("--partition", request.text("partition"));
    }

    private static boolean needsRegistry(Request request, String name) {
        return request.text(name + "-as").equals(SUBJECT);
    }

    private Invocation with(Invocation command, Request request, Part part) {
        String name = Output.word(part);
        String format = request.text(name + "-as");
        if (formats(part, format).stream().noneMatch(Choice::isSelected)) {
            throw new CommandFailure(ExitCode.USAGE, "this console has no format " + format + " for a " + name);
        }
        String option = "--" + name;
        // A browser sends each line break of a text area as CRLF, whatever was typed or pasted.
        Invocation filled = command.option(option, request.text(name).replace("\r\n", "\n"));
        return switch (format) {
            case NULL -> command.flag("--tombstone");
            case TEXT -> filled;
            case SUBJECT ->
                filled.option(option + "-subject", subject(request, name))
                        .optionIfGiven(option + "-version", request.text(name + "-version"))
                        .optionIfGiven(option + "-message", request.text(name + "-message"));
            case FILE -> {
                for (String word : options.fileOptions(part)) {
                    filled = filled.flag(word);
                }
                yield filled.optionIfGiven(option + "-schema-id", request.text(name + "-schema-id"));
            }
            default -> filled.option(option + "-format", format);
        };
    }
}
