package io.tidemark.server.boot;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Limits of the kernel that a broker with many segments reaches long after its start (KAFKA-6343). */
final class ProcessLimits {
    private static final long ADVISED_OPEN_FILES = 100_000;
    private static final long ADVISED_MAPPINGS = 262_144;
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d{1,18}) .*");
    private static final Pattern MAPPINGS = Pattern.compile("(\\d{1,18})");

    private ProcessLimits() {}

    /** A line for each limit that is too low, by the proc file system at this path; none for one that it does not show. */
    static List<String> warnings(Path proc) {
        List<String> warnings = new ArrayList<>();
        read(proc.resolve("self/limits"), OPEN_FILES)
                .filter(limit -> limit < ADVISED_OPEN_FILES)
                .ifPresent(limit -> warnings.add("this process may open " + limit
                        + " files: raise LimitNOFILE (ulimit -n) to at least " + ADVISED_OPEN_FILES));
        memoryMaps(proc)
                .filter(limit -> limit < ADVISED_MAPPINGS)
                .ifPresent(limit -> warnings.add("this process may have " + limit
                        + " memory mappings: raise vm.max_map_count to at least " + ADVISED_MAPPINGS));
        return warnings;
    }

    /** The descriptors that this process may have; {@link Long#MAX_VALUE} where the system does not count them. */
    static long openFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        && system.getMaxFileDescriptorCount() > 0
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /** {@code vm.max_map_count}, if the proc file system at this path shows it. */
    static Optional<Long> memoryMaps(Path proc) {
        return read(proc.resolve("sys/vm/max_map_count"), MAPPINGS);
    }

    private static Optional<Long> read(Path file, Pattern line) {
        try {
            return Files.readAllLines(file).stream()
                    .map(line::matcher)
                    .filter(Matcher::matches)
                    .map(match -> Long.valueOf(match.group(1)))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
