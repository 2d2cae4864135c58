package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say how {@code produce} encodes keys and values. */
public final class EncodeOptions {
    @Option(
            names = "--value-subject",
            paramLabel = "SUBJECT",
            description = "values are JSON, to be encoded by this subject's schema in the registry; default: none")
    private @Nullable String valueSubject;

    @Option(names = "--value-version", paramLabel = "N", description = "version of that subject; default latest")
    private @Nullable String valueVersion;

    @Option(
            names = "--value-schema-id",
            paramLabel = "ID",
            description =
                    "encode by this schema of the registry; with --value-schema, write this id as a prefix; default: none")
    private @Nullable Integer valueId;

    @Option(
            names = "--value-format",
            paramLabel = "FORMAT",
            description = Serdes.SIMPLE_FORMATS + ", or raw for the stored bytes of decoded JSON input; default: none")
    private @Nullable String valueFormat;

    @Option(
            names = "--key-subject",
            paramLabel = "SUBJECT",
            description = "as --value-subject, for keys; default: none")
    private @Nullable String keySubject;

    @Option(names = "--key-version", paramLabel = "N", description = "version of that subject; default latest")
    private @Nullable String keyVersion;

    @Option(names = "--key-schema-id", paramLabel = "ID", description = "as --value-schema-id, for keys; default: none")
    private @Nullable Integer keyId;

    @Option(names = "--key-format", paramLabel = "FORMAT", description = "as --value-format, for keys; default: none")
    private @Nullable String keyFormat;

    @Mixin
    private SchemaOptions schemas = new SchemaOptions();

    private record Wanted(
            @Nullable String subject,
            @Nullable String version,
            @Nullable Integer id,
            @Nullable String format) {}

    private Wanted wanted(Part part) {
        return part == Part.KEY
                ? new Wanted(keySubject, keyVersion, keyId, keyFormat)
                : new Wanted(valueSubject, valueVersion, valueId, valueFormat);
    }

    /** Whether the user has asked for the stored bytes. */
    public boolean isRaw(Part part) {
        return Serdes.RAW.equals(wanted(part).format());
    }

    /**
     * Reads the part's schema. Null if its bytes are sent as they are.
     *
     * @throws CommandFailure if the options are wrong, or the schema cannot be had
     */
    public @Nullable Encoder encoder(Part part) {
        Wanted wanted = wanted(part);
        check(part, wanted);
        if (wanted.format() != null && !isRaw(part)) {
            return Encoder.of(SimpleType.named(wanted.format())
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.USAGE,
                            part.option("format") + " must be one of raw, " + Serdes.SIMPLE_FORMATS,
                            "for a schema, give " + part.option("subject") + " or " + part.option("schema"))));
        }
        try {
            SchemaFile file = schemas.file(part);
            if (file != null) {
                return ofFile(part, file, wanted.id());
            } else if (wanted.subject() != null) {
                String version = Objects.requireNonNullElse(wanted.version(), RegistryClient.LATEST);
                return ofRegistry(part, registry().bySubject(wanted.subject(), version));
            }
            return wanted.id() == null ? null : ofRegistry(part, registry().byId(SchemaId.of(wanted.id())));
        } catch (IOException | SchemaException e) {
            throw new CommandFailure(
                    e instanceof IOException ? ExitCode.CANNOT_CONNECT : ExitCode.FAILED,
                    "cannot encode " + part.word() + "s: " + e.getMessage());
        }
    }

    private void check(Part part, Wanted wanted) {
        boolean hasSchema = wanted.id() != null || schemas.hasFile(part);
        String schemaOptions = part.option("schema") + " or " + part.option("schema-id");
        String allOptions = part.option("subject") + ", " + schemaOptions;
        if (wanted.subject() == null) {
            require(wanted.version() == null, part.option("version") + " requires " + part.option("subject"));
            require(hasSchema || schemas.message(part).isEmpty(), part.option("message") + " requires " + allOptions);
        } else {
            require(!hasSchema, part.option("subject") + " cannot be combined with " + schemaOptions);
        }
        require(
                wanted.format() == null || (wanted.subject() == null && !hasSchema),
                part.option("format") + " cannot be combined with " + allOptions);
        require(
                wanted.version() == null || wanted.version().matches("latest|[1-9]\\d{0,8}"),
                part.option("version") + " must be a positive number or latest");
        require(wanted.id() == null || wanted.id() > 0, part.option("schema-id") + " must be positive");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new CommandFailure(ExitCode.USAGE, problem);
        }
    }

    private Encoder ofFile(Part part, SchemaFile file, @Nullable Integer id) throws SchemaException {
        Types.Choice type = file.types().choose(schemas.message(part), part);
        return id == null
                ? Encoder.bare(file.describe(type.bare()) + ", without a prefix", type)
                : Encoder.prefixed(file.describe(type.framed()) + ", as " + SchemaId.of(id), file.types(), type, id);
    }

    private Encoder ofRegistry(Part part, RegistryClient.Registered schema) throws SchemaException {
        if (schema.hasRules()) {
            throw new SchemaException(
                    schema.origin() + " has rules, such as the encryption of fields, which this command cannot apply");
        }
        Types types = schema.source().types();
        Types.Choice type = types.choose(schemas.message(part), part);
        return Encoder.prefixed(
                types.kind().describe(type.framed()) + ", " + schema.origin(), types, type, schema.id());
    }

    private RegistryClient registry() {
        RegistryClient registry = schemas.registry();
        if (registry == null) {
            throw new CommandFailure(
                    ExitCode.USAGE, "there is no registry", "give --registry, or add it to the profile");
        }
        return registry;
    }
}
