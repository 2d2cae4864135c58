package io.tidemark.chaos.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An unpacked distribution, whose jars the processes of a run use. */
public record Distribution(Path home) {
    /** Throws {@link IllegalArgumentException} if the directory is none. */
    public void require() {
        if (!Files.isRegularFile(home.resolve("bin/tidemark-server"))) {
            throw new IllegalArgumentException(
                    home + " is not an unpacked distribution: it has no bin/tidemark-server");
        }
    }

    /** The options that give a JVM its jars and then {@code more}. The class-data archive fits only if the jars come first. */
    public List<String> classPathOptions(String more) {
        List<String> options = new ArrayList<>();
        archive().ifPresent(archive -> options.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off")));
        options.addAll(List.of("-cp", home.resolve("lib/*") + File.pathSeparator + more));
        return options;
    }

    /** Tells a JVM the version, as the launchers do: the jars of all builds have the same. The first releases lack the file. */
    List<String> versionOptions() {
        Path file = home.resolve("VERSION");
        try {
            return Files.exists(file)
                    ? List.of(
                            "-Dtidemark.build.version=" + Files.readString(file).strip())
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** The newest one of the servers. A JVM ignores one that does not fit. */
    private Optional<File> archive() {
        File[] found = home.resolve("lib").toFile().listFiles((lib, name) -> name.matches("server-\\d+\\.jsa"));
        return Stream.ofNullable(found).flatMap(Stream::of).max(Comparator.comparing(File::lastModified));
    }
}
