package io.tidemark.cli.broker;

import io.tidemark.cli.support.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a rolling restart has come: a file with a line for each broker that was begun or is done, such as {@code CLUSTER 2 done}.
 * Not forced: a lost line costs a second restart of that broker, or an undrain by hand.
 */
final class RestartJournal {
    private final Path file;
    private final String clusterId;
    private final List<String> lines = new ArrayList<>();

    /** What is recorded of a broker. */
    enum Mark {
        /** Its drain, if it has one, is the rolling restart's. */
        BEGUN,
        DONE
    }

    /** An empty one; the file is replaced at the first mark. */
    RestartJournal(Path file, String clusterId) {
        this.file = file.toAbsolutePath();
        this.clusterId = clusterId;
    }

    /** Takes over what an unfinished run has recorded, if there was one. */
    void resume() throws IOException {
        if (Files.exists(file)) {
            lines.addAll(Files.readAllLines(file));
        }
    }

    boolean has(int brokerId, Mark mark) {
        return lines.contains(line(brokerId, mark));
    }

    void record(int brokerId, Mark mark) throws IOException {
        lines.add(line(brokerId, mark));
        Files.createDirectories(file.resolveSibling(""));
        Files.write(file, lines);
    }

    /** All are done: the next run starts anew. */
    void finish() throws IOException {
        Files.deleteIfExists(file);
    }

    private String line(int brokerId, Mark mark) {
        return clusterId + " " + brokerId + " " + Output.word(mark);
    }
}
