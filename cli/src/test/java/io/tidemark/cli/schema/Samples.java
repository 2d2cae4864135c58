package io.tidemark.cli.schema;

import com.google.gson.JsonElement;
import io.tidemark.cli.schema.avro.AvroSchema;
import io.tidemark.cli.schema.json.JsonSchema;
import io.tidemark.cli.schema.protobuf.ProtoFile;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Short ways to schemas and values. In their text, an apostrophe stands for a quotation mark. */
final class Samples {
    private Samples() {}

    static SchemaText text(String name, String text) {
        return new SchemaText(name, text.replace('\'', '"'));
    }

    static JsonElement json(String text) throws SchemaException {
        return StrictJson.parse(text.replace('\'', '"'));
    }

    static Schema avro(String schema, SchemaText... references) throws SchemaException {
        return AvroSchema.parse(text("a.avsc", schema), List.of(references));
    }

    static String avroRecord(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    static Schema jsonSchema(String schema, SchemaText... references) throws SchemaException {
        return JsonSchema.parse(text("a.json", schema), List.of(references));
    }

    static ProtoFile protoFile(String schema, SchemaText... references) throws SchemaException {
        return ProtoFile.parse(text("a.proto", schema), List.of(references));
    }

    /** The message M of proto3, which sees the well-known types by their short names. */
    static Schema proto(String fields) throws SchemaException {
        String imports = Stream.of("any", "duration", "field_mask", "struct", "timestamp", "wrappers")
                .map(name -> "import 'google/protobuf/" + name + ".proto';")
                .collect(Collectors.joining());
        return protoFile("syntax='proto3'; package google.protobuf;" + imports + "message M {" + fields + "}")
                .message("M");
    }

    static String decode(Schema schema, String hex) throws SchemaException {
        return schema.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)))
                .toString()
                .replace('"', '\'');
    }

    static String encode(Schema schema, String value) throws SchemaException {
        return HexFormat.of().formatHex(schema.encode(json(value)));
    }
}
