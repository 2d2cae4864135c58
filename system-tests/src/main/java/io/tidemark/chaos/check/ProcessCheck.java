package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.model.internal.CleanupPause;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds exits and logged errors that no fault explains. */
final class ProcessCheck {
    private static final int STORAGE_FAILURE_STATUS = 3;

    /** An orderly end, SIGKILL and SIGTERM. */
    private static final Set<Integer> REQUESTED_STATUSES = Set.of(0, 137, 143);

    private static final int MAX_ERRORS_PER_BROKER = 10_000;
    private static final Pattern ERROR = Pattern.compile("^(\\S+ ERROR |Exception in thread )");

    /** A broker's own warning, in this or the first release. It also reports truncations that are repaired between two samples. */
    private static final Pattern CUT = Pattern.compile("^\\S+ WARN .* was (cut|truncated) below its high watermark");

    /** The line that follows an entry and names its exception. */
    private static final Pattern EXCEPTION = Pattern.compile("^[\\w.$]+(Exception|Error)\\b");

    private static final Pattern OF_FAILING_DISK = Pattern.compile(
            "storage failure|KafkaStorageException|IOException|FileSystemException|may still claim|could not be marked as failed");
    private static final Pattern OF_DAMAGE = Pattern.compile(
            "damaged|was (cut|truncated) below|cannot be cleaned|does not say to which topic it belongs|has no readable topic id");
    /** With this an older release tells the operator that it does not obey the pause after a restore. */
    private static final String SKIPPED_PAUSE =
            "does not understand the settings [" + CleanupPause.KEY + "] of the cluster";

    private static final Pattern START = Pattern.compile(Recording.PROCESS_START + "(\\d{1,18})");

    /** The highest number of a log's rolled parts, which is the oldest. */
    private static final int ROLLED_PARTS = 10;

    private final RunFolder folder;
    private final Excuses excuses;
    private final boolean hasOlderRelease;
    private final Repairs repairs;
    private final List<ProcessExit> ends;

    /** When one process lived, on the clock of the history. */
    private record Life(Host host, long startNanos, long endNanos) {
        /** Of the lines in front of the first mark: the beginning of a long log is rolled away. */
        static final long UNKNOWN = -1;
    }

    ProcessCheck(RunFolder folder, Excuses excuses, boolean hasOlderRelease) {
        this.folder = folder;
        this.excuses = excuses;
        this.hasOlderRelease = hasOlderRelease;
        // An entry has the time at which its process started, so a repair is all that one process cuts.
        this.repairs = new Repairs(excuses, Duration.ZERO);
        this.ends = folder.exits();
    }

    Finding exits() {
        List<Example> exits = ends.stream()
                .filter(exit -> !exit.requested() || !REQUESTED_STATUSES.contains(exit.status()))
                .map(exit -> Example.of(exit.timeNanos(), exit.host() + " exited with status " + exit.status())
                        .allowedIf(isExplained(exit)))
                .toList();
        return Finding.of(
                "process-exit",
                "a process exited without being stopped by the harness, or failed during shutdown",
                exits);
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
                "a broker truncated a log below its high watermark",
                brokers.stream().flatMap(host -> entries(host, CUT).stream()).toList());
    }

    private boolean isExplained(ProcessExit exit) {
        return exit.status() == STORAGE_FAILURE_STATUS && excuses.hadFailingDiskAt(exit.host(), exit.timeNanos());
    }

    /** By process and wording, not by time: the clock that stamps a log is not the history's, and may be made to jump. */
    private boolean isExplained(Life life, String entry) {
        long latestStartNanos = life.startNanos() == Life.UNKNOWN ? Long.MAX_VALUE : life.startNanos();
        if (CUT.matcher(entry).lookingAt()) {
            return repairs.claim(life.host(), entry, latestStartNanos);
        }
        if (entry.contains(SKIPPED_PAUSE)) {
            return hasOlderRelease && excuses.wasRestoredBetween(life.startNanos(), life.endNanos());
        }
        return (OF_FAILING_DISK.matcher(entry).find()
                        && excuses.livedOnFailingDisk(life.host(), life.startNanos(), life.endNanos()))
                || (OF_DAMAGE.matcher(entry).find()
                        && !excuses.damageBefore(life.host(), entry, latestStartNanos)
                                .isEmpty());
    }

    private Life lifeFrom(Host host, long startNanos) {
        long endNanos = ends.stream()
                .filter(exit -> exit.host().equals(host) && exit.timeNanos() > startNanos)
                .mapToLong(ProcessExit::timeNanos)
                .min()
                .orElse(Long.MAX_VALUE);
        return new Life(host, startNanos, endNanos);
    }

    /** From the log's rolled parts, the log and the processes' own output. */
    private List<Example> entries(Host host, Pattern sought) {
        List<Example> errors = new ArrayList<>();
        Life unknown = new Life(host, Life.UNKNOWN, Long.MAX_VALUE);
        try {
            Life life = unknown;
            for (int part = ROLLED_PARTS; part > 0; part--) {
                life = scan(life, folder.logs().resolve(host + "." + part + ".log"), sought, errors);
            }
            scan(life, folder.log(host), sought, errors);
            scan(unknown, folder.output(host), sought, errors);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the logs of " + host, e);
        }
        return errors;
    }

    /** Takes the process that wrote the file's first line, and answers the one that wrote its last. */
    private Life scan(Life first, Path file, Pattern sought, List<Example> errors) throws IOException {
        if (!Files.exists(file)) {
            return first;
        }
        Life life = first;
        // Latin-1 reads any bytes, also a character that a kill has torn.
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            String line = lines.readLine();
            for (long number = 1; line != null && errors.size() < MAX_ERRORS_PER_BROKER; number++) {
                String next = lines.readLine();
                Matcher start = START.matcher(line);
                if (start.matches()) {
                    life = lifeFrom(life.host(), Long.parseLong(start.group(1)));
                } else if (sought.matcher(line).lookingAt()) {
                    String entry = next != null && EXCEPTION.matcher(next).lookingAt() ? line + ": " + next : line;
                    // No fault explains a flood, and what comes after it is not read.
                    boolean isFlood = errors.size() == MAX_ERRORS_PER_BROKER - 1;
                    errors.add(Example.of(Example.NO_TIME, file.getFileName() + ":" + number + ": " + entry)
                            .allowedIf(!isFlood && isExplained(life, entry)));
                }
                line = next;
            }
        }
        return life;
    }
}
