package io.tidemark.chaos.cluster;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.model.StorageFormat;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An unpacked distribution, whose jars the processes of a run use. */
public record Distribution(Path home) {
    /** Throws {@link IllegalArgumentException} if the directory is none. */
    public void require() {
        if (!Files.isRegularFile(home.resolve("bin/tidemark-server"))) {
            throw new IllegalArgumentException(
                    home + " is not an unpacked distribution: it has no bin/tidemark-server");
        }
    }

    /** Throws {@link IllegalArgumentException} if a cluster that it creates cannot have queues. */
    public void requireQueues() {
        int format = storageFormat();
        if (format < StorageFormat.QUEUES) {
            throw new IllegalArgumentException("--queues needs storage format " + StorageFormat.QUEUES + ", and " + home
                    + " supports only " + format);
        }
    }

    /** The highest that it supports. Only its classes tell, short of starting a cluster. */
    private int storageFormat() {
        File[] jars = home.resolve("lib").toFile().listFiles((lib, name) -> name.startsWith("tidemark-proto-"));
        if (jars == null || jars.length == 0) {
            throw new IllegalArgumentException(
                    home + " is not an unpacked distribution: it has no lib/tidemark-proto-*");
        }
        try (URLClassLoader own = new URLClassLoader(new URL[] {jars[0].toURI().toURL()}, null)) {
            return own.loadClass(StorageFormat.class.getName())
                    .getField("LATEST")
                    .getInt(null);
        } catch (ReflectiveOperationException fromBeforeFormats) {
            return StorageFormat.FIRST;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + jars[0], e);
        }
    }

    /**
     * The options that give a JVM its jars and then {@code more}, with the servers' class-data archive if there is one. The archive fits
     * only if the jars come first.
     */
    public List<String> classPathOptions(String more) {
        List<String> options = new ArrayList<>(archiveOptions());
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

    /**
     * Asks the distribution's launcher, which knows the archive for these jars and this Java, and the access flags without which a JVM
     * refuses it.
     */
    private List<String> archiveOptions() {
        // Format 1's launcher has no archive for servers, and those of formats 2 and 3 set the access flags in a
        // function.
        String script = """
                . "$0/libexec/launch.sh"
                if declare -F find_server_archive >/dev/null; then find_java; find_server_archive; fi
                if declare -F find_access_flags >/dev/null; then find_access_flags %d; fi
                for flag in "${access_flags[@]}" "${archive_flags[@]}"; do echo "$flag"; done
                """.formatted(Runtime.version().feature());
        return Shell.run("JAVA_HOME=%s bash -c '%s' %s"
                        .formatted(Shell.quote(Path.of(System.getProperty("java.home"))), script, Shell.quote(home)))
                .lines()
                // The rest are warnings, such as of a damaged archive.
                .filter(line -> line.startsWith("-"))
                .toList();
    }
}
