package io.tidemark.cli.schema.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaText;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files that a schema may import without a reference, as in Confluent's registry. */
final class BuiltIns {
    private static final Map<String, FileDescriptor> STANDARD = Stream.of(
                    AnyProto.getDescriptor(),
                    ApiProto.getDescriptor(),
                    DescriptorProtos.getDescriptor(),
                    DurationProto.getDescriptor(),
                    EmptyProto.getDescriptor(),
                    FieldMaskProto.getDescriptor(),
                    SourceContextProto.getDescriptor(),
                    StructProto.getDescriptor(),
                    TimestampProto.getDescriptor(),
                    TypeProto.getDescriptor(),
                    WrappersProto.getDescriptor())
            .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

    /** Resources of proto-google-common-protos, which the client brings. */
    private static final Pattern GOOGLE_TYPES = Pattern.compile("google/type/(calendar_period|color|date|datetime"
            + "|dayofweek|decimal|expr|fraction|interval|latlng|localized_text|money|month|phone_number"
            + "|postal_address|quaternion|timeofday)\\.proto");

    private static final String DECIMAL = """
            syntax = "proto3"; package confluent.type;
            message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }""";

    /** meta.proto declares options, which do not change the encoding. Confluent's clients have two paths for the decimal. */
    private static final Map<String, String> CONFLUENT = Map.of(
            "confluent/meta.proto", "package confluent;",
            "confluent/type/decimal.proto", DECIMAL,
            "confluent/types/decimal.proto", DECIMAL);

    private BuiltIns() {}

    static boolean has(String path) {
        return STANDARD.containsKey(path)
                || CONFLUENT.containsKey(path)
                || GOOGLE_TYPES.matcher(path).matches();
    }

    /** A file of google/protobuf. No reference replaces it, so the well-known types have the fields that their JSON needs. */
    static @Nullable FileDescriptor standard(String path) {
        return STANDARD.get(path);
    }

    static List<FileDescriptor> standardFiles() {
        return List.copyOf(STANDARD.values());
    }

    /** Any other built-in file. */
    static SchemaText text(String path) throws SchemaException {
        String text = CONFLUENT.get(path);
        if (text != null) {
            return new SchemaText(path, text);
        }
        if (!GOOGLE_TYPES.matcher(path).matches()) {
            throw new SchemaException("the import " + path + " is missing");
        }
        try (InputStream input = requireNonNull(BuiltIns.class.getResourceAsStream("/" + path), path)) {
            return new SchemaText(path, new String(input.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
