package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.client.tls.IssuerClient;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where schemas come from: a registry, or files. No option takes a secret itself, because other users can read a command line. */
public final class SchemaOptions {
    @Option(
            names = "--value-schema",
            paramLabel = "FILE",
            description =
                    "schema of values: .avsc, .proto, a descriptor set (.desc) or JSON Schema (.json); default: none")
    private @Nullable Path valueFile;

    @Option(
            names = "--value-message",
            paramLabel = "NAME",
            description = "Protobuf message of values; default: the one that a record names, or the schema's only one")
    private String valueMessage = "";

    @Option(names = "--key-schema", paramLabel = "FILE", description = "as --value-schema, for keys; default: none")
    private @Nullable Path keyFile;

    @Option(
            names = "--key-message",
            paramLabel = "NAME",
            description = "as --value-message, for keys, with the same default")
    private String keyMessage = "";

    @Option(
            names = "--schema-path",
            paramLabel = "DIR",
            description = "look for a schema file's imports here; repeatable; default: only in the file's directory")
    private List<Path> searchPath = new ArrayList<>();

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = "schema registry; default: the profile's, else none")
    private @Nullable String url;

    @Option(
            names = "--registry-ca",
            paramLabel = "FILE",
            description = "trust these CAs (PEM) for the registry; default: the profile's, else those of the JVM")
    private @Nullable String ca;

    @Option(
            names = "--registry-basic-file",
            paramLabel = "FILE",
            description = "file with user:password for the registry; default: the profile's, else none")
    private @Nullable String basicFile;

    @Option(
            names = "--registry-token-file",
            paramLabel = "FILE",
            description = "file with a bearer token for the registry; default: the profile's, else none")
    private @Nullable String tokenFile;

    private @Nullable RegistryClient client;

    /**
     * Reads the local files, and calls no registry.
     *
     * @throws CommandFailure if an option or a file is wrong
     */
    public Serdes open() {
        Map<Part, Serdes.Local> files = new EnumMap<>(Part.class);
        for (Part part : Part.values()) {
            SchemaFile file = file(part);
            if (file != null) {
                files.put(part, new Serdes.Local(file, message(part)));
            } else if (!message(part).isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE, part.option("message") + " requires " + part.option("schema"));
            }
        }
        RegistryClient registry = registry();
        return new Serdes(
                registry == null
                        ? null
                        : new SchemaCache(id -> registry.byId(id).source(), SchemaCache.threads(), new SystemClock()),
                files);
    }

    /** With these, another command reaches the same registry. */
    public Map<String, String> registryOptions() {
        Map<String, String> options = new LinkedHashMap<>();
        Optional.ofNullable(url).ifPresent(value -> options.put("--registry", value));
        Optional.ofNullable(ca).ifPresent(value -> options.put("--registry-ca", value));
        Optional.ofNullable(basicFile).ifPresent(value -> options.put(RegistryCredentials.Scheme.BASIC.option, value));
        Optional.ofNullable(tokenFile).ifPresent(value -> options.put(RegistryCredentials.Scheme.BEARER.option, value));
        return options;
    }

    /** With these words, another command reads the same schema file. Empty if the part has none. */
    public List<String> fileOptions(Part part) {
        List<String> words = new ArrayList<>();
        Path file = path(part);
        if (file != null) {
            words.add(part.option("schema") + "=" + file.toAbsolutePath());
            if (!message(part).isEmpty()) {
                words.add(part.option("message") + "=" + message(part));
            }
            searchPath.forEach(directory -> words.add("--schema-path=" + directory.toAbsolutePath()));
        }
        return words;
    }

    /** Whether any option about the part's schema file is given. */
    public boolean concerns(Part part) {
        return hasFile(part) || !message(part).isEmpty();
    }

    boolean hasFile(Part part) {
        return path(part) != null;
    }

    private @Nullable Path path(Part part) {
        return part == Part.KEY ? keyFile : valueFile;
    }

    String message(Part part) {
        return part == Part.KEY ? keyMessage : valueMessage;
    }

    @Nullable
    SchemaFile file(Part part) {
        Path path = path(part);
        if (path == null) {
            return null;
        }
        try {
            SchemaFile file = SchemaFile.read(path, searchPath);
            if (!message(part).isEmpty()) {
                file.types().choose(message(part), part);
            }
            return file;
        } catch (IOException | SchemaException e) {
            String problem = e instanceof IOException io ? Failures.words(io) : e.getMessage();
            throw new CommandFailure(ExitCode.FAILED, "cannot use the schema " + path + ": " + problem);
        }
    }

    @Nullable
    RegistryClient registry() {
        if (client == null && url != null && !url.isEmpty()) {
            URI base = address(url);
            try {
                client = new RegistryClient(base, new IssuerClient(given(ca)), credentials(base), new SystemClock());
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.USAGE, "cannot use the registry: " + Failures.words(e));
            }
        }
        return client;
    }

    private static URI address(String text) {
        try {
            return RegistryAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "--registry " + e.getMessage());
        }
    }

    private @Nullable RegistryCredentials credentials(URI base) throws IOException {
        Optional<Path> basic = given(basicFile);
        Optional<Path> token = given(tokenFile);
        if (basic.isEmpty() && token.isEmpty()) {
            return null;
        } else if (basic.isPresent() && token.isPresent()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--registry-basic-file and --registry-token-file exclude each other");
        } else if (!RegistryAddress.isConfidential(base)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "credentials are sent without TLS only to a registry on loopback",
                    "use an https URL");
        }
        return basic.isPresent()
                ? new RegistryCredentials(RegistryCredentials.Scheme.BASIC, basic.get())
                : new RegistryCredentials(RegistryCredentials.Scheme.BEARER, token.orElseThrow());
    }

    private static Optional<Path> given(@Nullable String name) {
        return name == null || name.isEmpty() ? Optional.empty() : Optional.of(Path.of(name));
    }
}
