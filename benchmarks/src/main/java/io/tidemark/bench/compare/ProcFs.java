package io.tidemark.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** What Linux counts, read from {@code /proc}. Times are in clock ticks. */
final class ProcFs {
    private static final double KIB_PER_MIB = 1024;
    /** Fields of {@code /proc/PID/stat} behind the name in parentheses; the first there is the state, number 0. */
    private static final int USER_TICKS = 11;

    private static final int SYSTEM_TICKS = 12;
    /** Of the line {@code cpu}: user, nice, system, interrupts, soft interrupts; not idle, waiting, stolen. */
    private static final int[] BUSY_FIELDS = {1, 2, 3, 6, 7};

    private final Path root;

    /** What a process or thread has used. Linux keeps 15 characters of its name. */
    record Ticks(String name, long user, long system) {
        static final Ticks NONE = new Ticks("", 0, 0);
    }

    /** How long a thread has run. Ticks are too coarse for the shares of a hundred threads. */
    record RunTime(String name, long ns) {
        static final RunTime NONE = new RunTime("", 0);
    }

    ProcFs(Path root) {
        this.root = root;
    }

    /** Ticks that all cores together have worked. */
    long busyTicks() throws IOException {
        for (String line : Files.readAllLines(root.resolve("stat"))) {
            if (line.startsWith("cpu ")) {
                String[] fields = line.split("\\s+", -1);
                long busy = 0;
                for (int field : BUSY_FIELDS) {
                    busy += Long.parseLong(fields[field]);
                }
                return busy;
            }
        }
        throw new IOException("no cpu line in " + root.resolve("stat"));
    }

    /** Ticks that a process has worked; empty if it is gone. */
    Optional<Ticks> ticks(long pid) {
        return stat(root.resolve(Long.toString(pid)));
    }

    /** The threads of a process by their ids; none if it is gone. */
    Map<Long, Ticks> threads(long pid) {
        Map<Long, Ticks> threads = new HashMap<>();
        try (Stream<Path> tasks = Files.list(root.resolve(pid + "/task"))) {
            tasks.forEach(task -> stat(task)
                    .ifPresent(
                            ticks -> threads.put(Long.valueOf(task.getFileName().toString()), ticks)));
            return Collections.unmodifiableMap(threads);
        } catch (IOException | UncheckedIOException gone) {
            return Map.of();
        }
    }

    /** The threads of a process by their ids, as the scheduler counts them; none if it is gone. */
    Map<Long, RunTime> runTimes(long pid) {
        Map<Long, RunTime> times = new HashMap<>();
        threads(pid)
                .forEach((id, ticks) -> runNs(root.resolve(pid + "/task/" + id))
                        .ifPresent(ns -> times.put(id, new RunTime(ticks.name(), ns))));
        return times;
    }

    private static Optional<Long> runNs(Path task) {
        try {
            return Optional.of(
                    Long.valueOf(Files.readString(task.resolve("schedstat")).split(" ", -1)[0]));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /** The most memory that a process has had in RAM, in MiB; empty if it is gone. */
    OptionalDouble peakRssMib(long pid) {
        try {
            for (String line :
                    Files.readAllLines(root.resolve(Long.toString(pid)).resolve("status"))) {
                if (line.startsWith("VmHWM:")) {
                    return OptionalDouble.of(Long.parseLong(line.replaceAll("\\D", "")) / KIB_PER_MIB);
                }
            }
            return OptionalDouble.empty();
        } catch (IOException gone) {
            return OptionalDouble.empty();
        }
    }

    /** Bytes that the kernel has read from disks for a process; reads from the page cache do not count. */
    long diskReadBytes(long pid) throws IOException {
        Path file = root.resolve(pid + "/io");
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("read_bytes:")) {
                return Long.parseLong(line.replaceAll("\\D", ""));
            }
        }
        throw new IOException("no read_bytes in " + file);
    }

    /** The words with which a process was started; empty if it is gone. */
    String commandLine(long pid) {
        try {
            return Files.readString(root.resolve(Long.toString(pid)).resolve("cmdline"))
                    .replace('\0', ' ');
        } catch (IOException gone) {
            return "";
        }
    }

    private static Optional<Ticks> stat(Path task) {
        try {
            String stat = Files.readString(task.resolve("stat"));
            // The name may hold spaces and parentheses: what follows the last one is fields.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
            String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
            return Optional.of(
                    new Ticks(name, Long.parseLong(fields[USER_TICKS]), Long.parseLong(fields[SYSTEM_TICKS])));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
