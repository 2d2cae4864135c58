package io.tidemark.cli.serde;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.cli.schema.StrictJson;
import io.tidemark.cli.schema.json.JsonSchema;
import io.tidemark.cli.schema.protobuf.ProtoFile;
import io.tidemark.cli.support.Failures;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A local schema, with the files that it imports. */
record SchemaFile(String name, Types types) {
    private static final Set<String> DESCRIPTOR_SETS = Set.of("desc", "pb", "binpb", "protoset", "fds");
    private static final Set<String> ONLY_AVRO_TYPES = Set.of("record", "enum", "fixed", "map");
    private static final Set<String> ONLY_JSON_SCHEMA_KEYS =
            Set.of("$schema", "$id", "$ref", "properties", "oneOf", "anyOf", "allOf");

    /** @param searchPath where imports are looked for, besides the file's own directory; no import may leave these */
    static SchemaFile read(Path file, List<Path> searchPath) throws IOException, SchemaException {
        String name = String.valueOf(file.getFileName());
        String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        if (DESCRIPTOR_SETS.contains(extension)) {
            return new SchemaFile(name, new Types.Messages(ProtoFile.ofDescriptorSet(bytes(file))));
        }
        SchemaText root = new SchemaText(name, text(file));
        SchemaKind kind = switch (extension) {
            case "avsc" -> SchemaKind.AVRO;
            case "proto" -> SchemaKind.PROTOBUF;
            case "json" -> kindOf(StrictJson.parse(root.text()));
            default -> throw new SchemaException("the name must end in .avsc, .proto, .desc or .json");
        };
        // A $ref is relative to its own file, and an import to a root of the search path.
        List<Path> order = new ArrayList<>(searchPath);
        order.add(kind == SchemaKind.JSON ? 0 : order.size(), file.resolveSibling("."));
        List<Path> directories = order.stream()
                .map(directory -> directory.toAbsolutePath().normalize())
                .toList();
        References references = new References(root);
        new Imports(kind, name, directories, references).load(root);
        return new SchemaFile(name, new SchemaSource(kind, root, references.inOrder()).types());
    }

    String describe(Schema type) {
        return types.kind().describe(type) + ", " + name;
    }

    /** Avro schemas are often saved as .json, and {@code {"type":"string"}} is valid in both languages. */
    private static SchemaKind kindOf(JsonElement json) throws SchemaException {
        if (json instanceof JsonObject object) {
            String type = object.get("type") instanceof JsonPrimitive named ? named.getAsString() : "";
            if (ONLY_AVRO_TYPES.contains(type)) {
                return SchemaKind.AVRO;
            } else if (type.equals("object") || ONLY_JSON_SCHEMA_KEYS.stream().anyMatch(object::has)) {
                return SchemaKind.JSON;
            }
        }
        throw new SchemaException(
                "its language is not clear; name it .avsc for Avro, or add \"$schema\" for JSON Schema");
    }

    private static String text(Path file) throws IOException {
        TextFile content = TextFile.decode(bytes(file));
        if (content.isGuessed()) {
            throw new IOException("it is not Unicode text; save it as UTF-8");
        }
        return content.text();
    }

    private static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(Limits.MAX_SCHEMA_BYTES);
            if (in.read() >= 0) {
                throw new IOException("it is larger than " + Limits.MAX_SCHEMA_BYTES + " bytes");
            }
            return bytes;
        }
    }

    private record Imports(SchemaKind kind, String rootName, List<Path> directories, References all) {
        void load(SchemaText importer) throws SchemaException {
            List<String> names = switch (kind) {
                case AVRO -> List.of();
                case PROTOBUF -> ProtoFile.imports(importer);
                case JSON -> JsonSchema.references(importer);
            };
            for (String name : names) {
                if (!name.equals(rootName) && all.isNew(name)) {
                    SchemaText imported = read(name, importer);
                    all.count(imported.text().length());
                    load(imported);
                    all.add(imported);
                }
            }
        }

        private SchemaText read(String name, SchemaText importer) throws SchemaException {
            try {
                Path found = directories.stream()
                        .map(directory -> directory.resolve(name).normalize())
                        .filter(path -> directories.stream().anyMatch(path::startsWith) && Files.isRegularFile(path))
                        .findFirst()
                        .orElseThrow(
                                () -> new IOException("no such file in the schema's directory or a --schema-path"));
                return new SchemaText(name, text(found));
            } catch (IOException | InvalidPathException e) {
                String problem = e instanceof IOException io ? Failures.words(io) : e.getMessage();
                throw new SchemaException(importer.name() + " refers to " + name + ": " + problem);
            }
        }
    }
}
