package io.tidemark.cli.broker;

import io.tidemark.cli.support.Output;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * How far a rolling restart has come: a file with a line for each broker that was begun or is done, such as {@code CLUSTER 2 done}.
 * Not forced: a lost line costs a second restart of that broker, or an undrain by hand.
 */
final class RestartJournal {
    private static final int MAX_BYTES = 1_000_000;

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
    void resume(Consumer<String> warnings) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        try {
            TextFile.read(file, MAX_BYTES).text().lines().forEach(line -> {
                lines.add(line.replaceAll("\\h+", " ").strip());
                if (!lines.getLast().matches("(#.*|.+ \\d+ [a-z-]+)?")) {
                    warnings.accept("warning: " + file + ": ignoring line " + lines.size() + ", which is not like \""
                            + line(1, Mark.DONE) + "\"");
                }
            });
        } catch (TextFile.MalformedException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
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
