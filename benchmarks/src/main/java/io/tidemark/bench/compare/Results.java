package io.tidemark.bench.compare;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Collects samples. It rewrites the reports after each, so that an interrupted run keeps what it has. */
final class Results {
    private final Path prefix;
    private final JsonObject machine;
    private final List<Row> rows;
    private final String heading;
    private final List<Sample> samples = new ArrayList<>();

    /**
     * @param prefix of the files, to which their extensions are appended
     * @param heading precedes the tables
     */
    Results(Path prefix, JsonObject machine, List<Row> rows, String heading) {
        this.heading = heading;
        this.prefix = prefix;
        this.machine = machine;
        this.rows = rows;
    }

    void add(Sample sample) throws IOException {
        samples.add(sample);
        System.err.println("compare: " + sample.id().key() + ": " + describe(sample));
        write(".txt", text());
        write(".md", heading + new Table(rows, samples).markdown());
        write(".json", JsonReport.of(machine, Summary.of(rows, samples), samples));
    }

    String text() {
        return heading + new Table(rows, samples).text();
    }

    boolean hasFailure() {
        return samples.stream().anyMatch(sample -> sample.failure() != null);
    }

    private void write(String extension, String text) throws IOException {
        Path temporary = Files.writeString(Path.of(prefix + ".tmp"), text);
        Files.move(temporary, Path.of(prefix + extension), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String describe(Sample sample) {
        if (sample.failure() != null) {
            return "FAILED: " + sample.failure();
        }
        return String.format(
                Locale.ROOT,
                "%s (compilers %.0f %%, others %.0f %%)",
                sample.values().entrySet().stream()
                        .map(each -> each.getKey().key() + "=" + each.getKey().format(each.getValue()))
                        .collect(Collectors.joining(" ")),
                sample.usage().compilerPercent(),
                sample.usage().otherPercent());
    }
}
