package io.tidemark.server.boot;

import io.tidemark.core.log.Log;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.ReplicaManager;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the classes on a record's way at the start. Otherwise a process that leads for the first time reads and verifies some
 * hundred of them on its listeners' loops, while producers wait: most of the pause in a rolling restart.
 */
final class Preload {
    private static final Logger LOG = LoggerFactory.getLogger(Preload.class);
    static final List<Class<?>> ONE_OF_EACH_JAR =
            List.of(RecordBatch.class, Log.class, ReplicaManager.class, Preload.class);
    /** Regular expressions for the start of a class's path below {@code io/tidemark/}. */
    static final List<String> PREFIXES = List.of(
            "record/",
            "core/log/",
            "core/log/segment/",
            "core/purgatory/",
            "replication/",
            "replication/\\w+/",
            "server/api/",
            "server/api/mapping/",
            "server/grpc/",
            "server/grpc/data/",
            "wire/[\\w/]+/(Acks|LeaderHint|ReplicaDivergence|\\w*Produce|\\w*Fetch)");

    private static final Pattern WANTED = classesAt(String.join("|", PREFIXES));

    private Preload() {}

    /** Before any other thread runs, so that no two initialisers wait for each other. A failure costs only the gain. */
    static void run() {
        for (Class<?> member : ONE_OF_EACH_JAR) {
            try (ZipFile jar = new ZipFile(new File(
                    member.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
                for (String name : wanted(jar.stream().map(ZipEntry::getName))) {
                    Class.forName(name);
                }
            } catch (IOException | URISyntaxException | ClassNotFoundException e) {
                LOG.debug("could not preload the classes in the jar of {}; they are loaded on first use", member, e);
            }
        }
    }

    /** Matches jar entries; group 1 is the path of the class. */
    static Pattern classesAt(String prefix) {
        return Pattern.compile("(io/tidemark/(" + prefix + ")[\\w$]*)\\.class");
    }

    /** The names of the classes to load among the entries of a jar. */
    static List<String> wanted(Stream<String> entries) {
        return entries.map(WANTED::matcher)
                .filter(Matcher::matches)
                .map(entry -> entry.group(1).replace('/', '.'))
                .toList();
    }
}
