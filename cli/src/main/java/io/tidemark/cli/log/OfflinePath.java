package io.tidemark.cli.log;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.core.checkpoint.MetaPropertiesFile;
import io.tidemark.core.log.offline.LogFiles;
import io.tidemark.core.log.offline.OfflineTarget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Refuses a path that is not of the kind a command looks into, before it is looked into. */
final class OfflinePath {
    /** A file, its partition's directory and the log directory. */
    private static final int LEVELS = 3;

    private static final int MAX_META_BYTES = 4096;

    private OfflinePath() {}

    /**
     * Checks that the path is of one of these kinds.
     *
     * @param expected the kinds in words
     * @throws CommandFailure if it is of another
     */
    static void require(Path path, Set<OfflineTarget.Kind> kinds, String expected) throws IOException {
        OfflineTarget.Kind kind = LogFiles.kindOf(path);
        if (!kinds.contains(kind)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "expected " + expected + ", not " + path,
                    "log directories are listed in log.dirs and hold one directory per partition");
        }
    }

    /** Refuses a log directory of Apache Kafka and what is in it: its small files would be reported as damaged. */
    static void refuseKafkas(Path path) throws IOException {
        Path directory = path.toRealPath();
        for (int level = 0; level < LEVELS && directory != null; level++, directory = directory.getParent()) {
            Path meta = directory.resolve(MetaPropertiesFile.FILE_NAME);
            if (Files.isRegularFile(meta) && Files.isReadable(meta)) {
                try (InputStream in = Files.newInputStream(meta)) {
                    if (!MetaPropertiesFile.isKafkas(in.readNBytes(MAX_META_BYTES))) {
                        return;
                    }
                }
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "log directory " + directory + " belongs to Apache Kafka, whose files Tidemark cannot check",
                        "use Kafka's kafka-dump-log; tidemark log dump and log find can read the .log files");
            }
        }
    }
}
