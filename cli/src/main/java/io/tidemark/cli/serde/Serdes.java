package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The decoders that a registry and schema files allow. They share one cache, and open no schema file. Thread-safe. */
public final class Serdes {
    /** By the schema file if there is one; else by the registry, where a record names a schema. */
    public static final String AUTO = "auto";

    public static final String RAW = "raw";

    /** For help texts. */
    public static final String SIMPLE_FORMATS = "int16, int32, int64, float32, float64, uuid, uuid-bytes";

    static final String REGISTRY = "registry";
    static final String BARE = "bare";
    static final String PREFIXED = "prefixed";

    private final @Nullable SchemaCache registry;
    private final Map<Part, Local> files;

    /** @param message empty if the user has named none */
    record Local(SchemaFile file, String message) {}

    Serdes(@Nullable SchemaCache registry, Map<Part, Local> files) {
        this.registry = registry;
        this.files = files;
    }

    /** Without a registry and schema files. */
    public static Serdes none() {
        return new Serdes(null, Map.of());
    }

    public boolean hasRegistry() {
        return registry != null;
    }

    public boolean hasFile(Part part) {
        return files.containsKey(part);
    }

    /** Those that {@link #decoder} accepts. */
    public List<String> formats(Part part) {
        List<String> formats = new ArrayList<>(List.of(AUTO, RAW));
        if (hasRegistry()) {
            formats.add(REGISTRY);
        }
        if (hasFile(part)) {
            formats.addAll(List.of(BARE, PREFIXED));
        }
        formats.addAll(SimpleType.words());
        return formats;
    }

    public Decoder keys(String format) {
        return decoder(Part.KEY, format);
    }

    public Decoder values(String format) {
        return decoder(Part.VALUE, format);
    }

    /** @throws IllegalArgumentException with a message for users */
    public Decoder decoder(Part part, String format) {
        if (!formats(part).contains(format)) {
            throw new IllegalArgumentException(
                    switch (format) {
                        case REGISTRY -> "the format registry requires --registry, or a profile that has one";
                        case BARE, PREFIXED -> "the format " + format + " requires " + part.option("schema");
                        default -> "the format must be one of " + String.join(", ", formats(part));
                    });
        }
        Local local = files.get(part);
        return switch (format) {
            case RAW -> Decoder.NONE;
            case REGISTRY -> new RegistryDecoder(part, registry, true);
            case AUTO, BARE, PREFIXED ->
                local == null
                        ? new RegistryDecoder(part, registry, false)
                        : new FileDecoder(part, local.file(), local.message(), format);
            default -> simple(part, SimpleType.named(format).orElseThrow(), format);
        };
    }

    private static Decoder simple(Part part, SimpleType type, String format) {
        return new PartDecoder(part) {
            @Override
            Decoded decodeBytes(ByteBuffer bytes, LogRecord record) throws SchemaException {
                return new Decoded.Value(type.decode(bytes), format);
            }
        };
    }
}
