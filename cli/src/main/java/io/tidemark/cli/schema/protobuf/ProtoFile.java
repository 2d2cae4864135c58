package io.tidemark.cli.schema.protobuf;

import static java.util.Objects.requireNonNull;

import com.google.gson.JsonElement;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.Walk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A Protobuf file with its imports, or a descriptor set. docs/schema-formats.md describes its JSON. Thread-safe. */
public final class ProtoFile {
    private final List<FileDescriptor> files;
    private final Map<String, Descriptor> types;

    /** The files that no other imports. Only a descriptor set can have several. */
    private final Set<FileDescriptor> roots;

    private final int depth;

    private ProtoFile(List<FileDescriptor> files, Linker linker) {
        this.files = files;
        this.types = messagesOf(linker.linked());
        this.roots = new HashSet<>(files);
        files.forEach(file -> file.getDependencies().forEach(roots::remove));
        this.depth = depthOf(
                files.stream().flatMap(file -> file.getMessageTypes().stream()).toList());
    }

    /** Each text is a {@code .proto} file, or a FileDescriptorProto in Base64. */
    public static ProtoFile parse(SchemaText schema, List<SchemaText> references) throws SchemaException {
        SchemaSize.check(schema, references);
        SchemaSize size = new SchemaSize();
        List<FileDescriptorProto> imported = new ArrayList<>();
        for (SchemaText reference : references) {
            if (BuiltIns.standard(reference.name()) == null) {
                imported.add(ProtoText.parse(reference, size));
            }
        }
        Linker linker = new Linker(imported);
        return new ProtoFile(List.of(linker.link(ProtoText.parse(schema, size))), linker);
    }

    /** What {@code protoc --include_imports --descriptor_set_out} writes. */
    public static ProtoFile ofDescriptorSet(byte[] bytes) throws SchemaException {
        SchemaSize.check(bytes.length, 0);
        List<FileDescriptorProto> set;
        try {
            set = DiscardUnknownFieldsParser.wrap(FileDescriptorSet.parser())
                    .parseFrom(bytes)
                    .getFileList();
        } catch (InvalidProtocolBufferException e) {
            throw new SchemaException("not a descriptor set: " + e.getMessage());
        }
        if (set.isEmpty()) {
            throw new SchemaException("the descriptor set has no files");
        }
        SchemaSize.check(bytes.length, set.size() - 1);
        Linker linker = new Linker(set);
        List<FileDescriptor> files = new ArrayList<>();
        for (int i = set.size() - 1; i >= 0; i--) {
            if (files.isEmpty() || !BuiltIns.has(set.get(i).getName())) {
                files.add(linker.resolve(set.get(i).getName()));
            }
        }
        return new ProtoFile(files, linker);
    }

    /** The paths that a file imports, without the built-in ones. */
    public static List<String> imports(SchemaText schema) throws SchemaException {
        SchemaSize.check(schema, List.of());
        return ProtoText.parse(schema, new SchemaSize()).getDependencyList().stream()
                .filter(path -> !BuiltIns.has(path))
                .toList();
    }

    /** Full names in the order of declaration, each followed by those nested in it. Without imported messages and map entries. */
    public List<String> messageNames() {
        return List.copyOf(messagesOf(files).keySet());
    }

    /** @param name a full name, or an end of one that is unique in this file */
    public Schema message(String name) throws SchemaException {
        return new MessageSchema(find(name), types);
    }

    /** @param indexes of Confluent's wire format: the position in the file, then among nested messages. Empty means the first message. */
    public Schema message(List<Integer> indexes) throws SchemaException {
        return new MessageSchema(MessageIndexes.resolve(root(), indexes.isEmpty() ? List.of(0) : indexes), types);
    }

    /** For a record that has a schema id, but no message indexes. */
    public Schema soleMessage() throws SchemaException {
        if (root().getMessageTypes().size() > 1) {
            throw new SchemaException("it has no valid message indexes, and the schema has several messages; "
                    + "name the message of a schema file");
        }
        return message(List.of());
    }

    /** Whether the indexes can mean only this message, counted in its own file. */
    public boolean isAt(String name, List<Integer> indexes) throws SchemaException {
        Descriptor message = find(name);
        return files.contains(message.getFile())
                && MessageIndexes.candidates(message.getFile(), indexes).equals(List.of(message));
    }

    /** The most indexes that a message has. */
    public int depth() {
        return depth;
    }

    public List<Integer> indexesOf(String name) throws SchemaException {
        Descriptor message = find(name);
        if (!files.contains(message.getFile())) {
            throw new SchemaException(
                    name + " belongs to another file, " + message.getFile().getName());
        }
        return MessageIndexes.of(message);
    }

    private FileDescriptor root() throws SchemaException {
        if (roots.size() > 1) {
            throw new SchemaException("its prefix does not say which file of the descriptor set it means; "
                    + "give --value-message or --key-message");
        }
        return roots.iterator().next();
    }

    private static int depthOf(List<Descriptor> level) {
        int deepest = 0;
        for (Descriptor type : level) {
            deepest = Math.max(deepest, isMapEntry(type) ? 0 : 1 + depthOf(type.getNestedTypes()));
        }
        return deepest;
    }

    private Descriptor find(String name) throws SchemaException {
        Descriptor exact = types.get(name);
        if (exact != null) {
            return exact;
        }
        List<String> matches = messageNames().stream()
                .filter(full -> full.endsWith("." + name))
                .toList();
        if (matches.size() != 1) {
            throw new SchemaException(
                    matches.isEmpty()
                            ? "the schema has no message " + name + "; it has " + messageNames()
                            : "several messages are named " + name + ": " + matches);
        }
        return requireNonNull(types.get(matches.getFirst()));
    }

    private static Map<String, Descriptor> messagesOf(List<FileDescriptor> files) {
        Map<String, Descriptor> found = new LinkedHashMap<>();
        files.forEach(file -> collect(file.getMessageTypes(), found));
        return found;
    }

    private static void collect(List<Descriptor> messages, Map<String, Descriptor> found) {
        for (Descriptor message : messages) {
            if (!isMapEntry(message)) {
                found.put(message.getFullName(), message);
                collect(message.getNestedTypes(), found);
            }
        }
    }

    private static boolean isMapEntry(Descriptor type) {
        return type.getOptions().getMapEntry();
    }

    private record MessageSchema(Descriptor type, Map<String, Descriptor> types) implements Schema {
        @Override
        public String name() {
            return type.getFullName();
        }

        @Override
        public JsonElement decode(ByteBuffer bytes) throws SchemaException {
            return new ProtoReader(types).message(type, UnsafeByteOperations.unsafeWrap(Walk.bytesOf(bytes)));
        }

        @Override
        public byte[] encode(JsonElement value) throws SchemaException {
            return new ProtoWriter(types).writeAll(type, value);
        }
    }
}
