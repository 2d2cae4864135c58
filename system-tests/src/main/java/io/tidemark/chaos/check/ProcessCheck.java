package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.RunFolder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds exits and logged errors that no fault explains. */
final class ProcessCheck {
    private static final int STORAGE_FAILURE_STATUS = 3;

    /** An orderly end, SIGKILL and SIGTERM. */
    private static final Set<Integer> REQUESTED_STATUSES = Set.of(0, 137, 143);

    private static final int MAX_ERRORS_PER_BROKER = 10_000;
    private static final Pattern ERROR = Pattern.compile("^(\\S+ ERROR |Exception in thread )");

    /** A broker's own warning (DESIGN section 5). It also tells of cuts that are made good between two samples. */
    private static final Pattern CUT = Pattern.compile("^\\S+ WARN .* was cut below its high watermark");

    /** The line that follows an entry and names its exception. */
    private static final Pattern EXCEPTION = Pattern.compile("^[\\w.$]+(Exception|Error)\\b");

    private static final Pattern OF_FAILING_DISK =
            Pattern.compile("storage failure|KafkaStorageException|IOException|FileSystemException|may still claim");
    private static final Pattern OF_DAMAGE = Pattern.compile("damaged|was cut below|cannot be cleaned");

    private final RunFolder folder;
    private final Excuses excuses;

    ProcessCheck(RunFolder folder, Excuses excuses) {
        this.folder = folder;
        this.excuses = excuses;
    }

    Finding exits() {
        List<Example> exits = folder.exits().stream()
                .filter(exit -> !exit.requested() || !REQUESTED_STATUSES.contains(exit.status()))
                .map(exit -> Example.of(exit.timeNanos(), exit.host() + " exited with status " + exit.status())
                        .allowedIf(isExplained(exit)))
                .toList();
        return Finding.of(
                "process-exit", "a process ended that the harness had not stopped, or failed while it stopped", exits);
    }

    Finding logErrors(List<Host> brokers) {
        return Finding.of(
                "log-error",
                "a broker logged an error",
                brokers.stream().flatMap(host -> entries(host, ERROR).stream()).toList());
    }

    Finding committedCuts(List<Host> brokers) {
        return Finding.of(
                "committed-records-cut",
                "a broker cut a log below its high watermark",
                brokers.stream().flatMap(host -> entries(host, CUT).stream()).toList());
    }

    private boolean isExplained(ProcessExit exit) {
        return exit.status() == STORAGE_FAILURE_STATUS && excuses.hadFailingDiskAt(exit.host(), exit.timeNanos());
    }

    /** By host and wording, not by time: the clock that stamps a log is not the history's, and may be made to jump. */
    private boolean isExplained(Host host, String entry) {
        return (OF_FAILING_DISK.matcher(entry).find() && excuses.everHadFailingDisk(host))
                || (OF_DAMAGE.matcher(entry).find() && excuses.wasDamagedBefore(host, entry, Long.MAX_VALUE));
    }

    /** From the log, its rolled parts and the process's own output, which all begin with the host's name. */
    private List<Example> entries(Host host, Pattern sought) {
        List<Example> errors = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.logs(), host + ".*")) {
            for (Path file : files) {
                scan(host, file, sought, errors);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the logs of " + host, e);
        }
        return errors;
    }

    private void scan(Host host, Path file, Pattern sought, List<Example> errors) throws IOException {
        // Latin-1 reads any bytes, also a character that a kill has torn.
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            String line = lines.readLine();
            for (long number = 1; line != null && errors.size() < MAX_ERRORS_PER_BROKER; number++) {
                String next = lines.readLine();
                if (sought.matcher(line).lookingAt()) {
                    String entry = next != null && EXCEPTION.matcher(next).lookingAt() ? line + ": " + next : line;
                    // No fault explains a flood, and what comes after it is not read.
                    boolean isFlood = errors.size() == MAX_ERRORS_PER_BROKER - 1;
                    errors.add(Example.of(Example.NO_TIME, file.getFileName() + ":" + number + ": " + entry)
                            .allowedIf(!isFlood && isExplained(host, entry)));
                }
                line = next;
            }
        }
    }
}
