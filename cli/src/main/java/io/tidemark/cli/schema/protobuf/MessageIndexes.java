package io.tidemark.cli.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.tidemark.cli.schema.SchemaException;
import java.util.ArrayList;
import java.util.List;

/**
 * How Confluent's wire format names a message: by its position in the file, then among nested messages. Serializers disagree on whether
 * the entry types of maps take a position. npm's counts none. Java's counts those of a descriptor, but no {@code map<...>} field of a text.
 * A record does not say who wrote it, so indexes that can mean two messages are neither read nor written. Pure.
 */
final class MessageIndexes {
    private MessageIndexes() {}

    static Descriptor resolve(FileDescriptor file, List<Integer> indexes) throws SchemaException {
        List<Descriptor> found = candidates(file, indexes);
        if (found.isEmpty()) {
            throw new SchemaException("the schema has no message with the indexes " + indexes);
        } else if (found.size() > 1) {
            throw ambiguity(indexes, found, "name the message of a schema file, with the format prefixed");
        }
        return found.getFirst();
    }

    /** As Java's deserializer counts in this form of the schema. */
    static List<Integer> of(Descriptor message) throws SchemaException {
        List<Integer> indexes = new ArrayList<>();
        for (Descriptor type = message; type != null; type = type.getContainingType()) {
            Descriptor parent = type.getContainingType();
            List<Descriptor> level = parent == null ? type.getFile().getMessageTypes() : parent.getNestedTypes();
            indexes.add(0, (int) level.stream()
                    .limit(type.getIndex())
                    .filter(each -> !isImplied(each))
                    .count());
        }
        List<Descriptor> found = candidates(message.getFile(), indexes);
        if (found.size() > 1) {
            throw ambiguity(indexes, found, "declare the message at the top level of its file");
        }
        return List.copyOf(indexes);
    }

    static List<Descriptor> candidates(FileDescriptor file, List<Integer> indexes) {
        List<Descriptor> found = at(file.getMessageTypes(), indexes.getFirst());
        for (int index : indexes.subList(1, indexes.size())) {
            found = found.stream()
                    .flatMap(parent -> at(parent.getNestedTypes(), index).stream())
                    .toList();
        }
        return found;
    }

    private static List<Descriptor> at(List<Descriptor> level, int index) {
        List<Descriptor> found = new ArrayList<>();
        int messages = 0;
        int implied = 0;
        for (int position = 0; position < level.size() && messages <= index; position++) {
            Descriptor type = level.get(position);
            if (isImplied(type)) {
                implied++;
            } else if (!type.getOptions().getMapEntry()) {
                // A registry may print fields before messages, so the writer may have counted only some of the maps.
                if (index == messages || (index >= position - implied && index <= position)) {
                    found.add(type);
                }
                messages++;
            }
        }
        return found;
    }

    private static boolean isImplied(Descriptor type) {
        return type.getOptions().getMapEntry() && type.getName().endsWith(ProtoText.IMPLIED_ENTRY);
    }

    private static SchemaException ambiguity(List<Integer> indexes, List<Descriptor> found, String advice) {
        return new SchemaException(
                "the message indexes " + indexes + " can mean " + found.get(0).getFullName() + " or "
                        + found.get(1).getFullName() + ", since only some serializers count map fields; " + advice);
    }
}
