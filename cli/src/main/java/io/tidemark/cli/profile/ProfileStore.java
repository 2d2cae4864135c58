package io.tidemark.cli.profile;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.Yaml;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of profiles, and the file that names the current one. None is looked for in the working directory, where someone else's
 * checkout could redirect commands.
 */
final class ProfileStore {
    private static final int MAX_BYTES = 1 << 20;
    private static final String PROFILES = "profiles";

    private final Path home;
    private final Path currentFile;

    /** In order of precedence; only the first is written. */
    private final List<Path> files;

    private final Consumer<String> warnings;

    ProfileStore(Map<String, String> environment, Path systemFile, Consumer<String> warnings) {
        this.warnings = warnings;
        home = absolute(environment.get("HOME"))
                .or(() -> absolute(System.getProperty("user.home")))
                .orElse(Path.of("/"));
        Path directory = absolute(environment.get("XDG_CONFIG_HOME"))
                .orElse(home.resolve(".config"))
                .resolve("tidemark");
        currentFile = directory.resolve("current-profile");
        String named = environment.getOrDefault("TIDEMARK_CONFIG", "");
        files = named.isEmpty()
                ? List.of(directory.resolve("config.yaml"), systemFile)
                : List.of(Path.of(named).toAbsolutePath());
    }

    private static Optional<Path> absolute(@Nullable String path) {
        return path != null && path.startsWith("/") ? Optional.of(Path.of(path)) : Optional.empty();
    }

    /** The name that {@code profile use} has stored. */
    String current() throws IOException {
        return Files.exists(currentFile)
                ? TextFile.read(currentFile, MAX_BYTES).text().strip()
                : Profile.NONE;
    }

    void use(String name) throws IOException {
        if (name.equals(Profile.NONE)) {
            Files.deleteIfExists(currentFile);
        } else {
            replace(currentFile, (name + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    Profile require(String name) {
        for (Path file : files) {
            Profile found = read(file).get(name);
            if (found != null) {
                return found;
            }
        }
        throw new CommandFailure(
                ExitCode.FAILED,
                "there is no profile " + Document.quote(name) + " in "
                        + String.join(" or ", files.stream().map(Path::toString).toList()),
                "tidemark profile list shows the profiles; --profile none uses none");
    }

    SortedMap<String, Profile> all() {
        SortedMap<String, Profile> all = new TreeMap<>();
        files.forEach(file -> read(file).forEach((name, profile) -> all.putIfAbsent(name, profile)));
        return all;
    }

    /** The file that {@link #edit} writes. */
    Path ownFile() {
        return files.getFirst();
    }

    /** A path in a profile is relative to the profile's file, or begins with {@code ~/}. */
    Path resolve(Profile profile, String path) {
        return path.startsWith("~/")
                ? home.resolve(path.substring(2))
                : profile.file().resolveSibling(path);
    }

    /** Rewrites the user's file. One that was edited by hand is copied first, because its comments are lost. */
    void edit(Consumer<Map<String, Profile>> change) throws IOException {
        Path file = ownFile();
        Map<String, Profile> profiles = read(file);
        byte[] generated = text(profiles);
        change.accept(profiles);
        if (Files.exists(file) && !Arrays.equals(generated, Files.readAllBytes(file))) {
            Path backup = Path.of(file + ".bak");
            replace(backup, Files.readAllBytes(file));
            warnings.accept("comments and layout of " + file + " are not kept; the previous file is " + backup);
        }
        replace(file, text(profiles));
    }

    private Map<String, Profile> read(Path file) {
        Map<String, Profile> profiles = new LinkedHashMap<>();
        if (!Files.exists(file)) {
            return profiles;
        }
        try {
            Document.Node root = Document.read(file, MAX_BYTES, warning -> warnings.accept(file + ": " + warning));
            root.keys()
                    .forEach(key -> root.field(key)
                            .require(key.equals(PROFILES), " is not known; the only top-level key is " + PROFILES));
            root.optional(PROFILES)
                    .ifPresent(all ->
                            all.keys().forEach(name -> profiles.put(name, Profile.parse(name, file, all.field(name)))));
            return profiles;
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "cannot read the profiles in " + file + ": "
                            + (e instanceof IOException io ? Failures.words(io) : e.getMessage()),
                    "fix the file; --profile none uses no profile");
        }
    }

    private static byte[] text(Map<String, Profile> profiles) {
        JsonObject byName = new JsonObject();
        profiles.forEach((name, profile) -> byName.add(name, profile.json()));
        JsonObject root = new JsonObject();
        root.add(PROFILES, byName);
        return (Yaml.text(root) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Atomic, and keeps a symbolic link. A temporary file has mode 600. */
    private static void replace(Path file, byte[] content) throws IOException {
        Path target = Files.exists(file) ? file.toRealPath() : file;
        if (Files.exists(target) && !Files.isRegularFile(target)) {
            throw new IOException(target + " is not a regular file");
        }
        Path temporary = Files.createTempFile(
                Files.createDirectories(Objects.requireNonNull(target.getParent())), ".tidemark", ".tmp");
        try {
            Files.write(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
