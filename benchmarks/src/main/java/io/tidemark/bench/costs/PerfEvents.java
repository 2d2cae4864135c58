package io.tidemark.bench.costs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What {@code perf stat} is asked to count, and what its output means. Pure. */
final class PerfEvents {
    static final String ALL_CALLS = "raw_syscalls:sys_enter";

    private static final String CALL = "syscalls:sys_enter_";
    private static final String RING_OPERATIONS = "io_uring:io_uring_submit_";
    private static final String SWITCHES = "context-switches";
    private static final String FUTEX_WAKES = "syscalls:sys_exit_futex";
    private static final String LOOP_WAKES = "syscalls:sys_exit_write";

    /** Not all calls, because each takes a descriptor for each thread. */
    private static final String NAMED = "read write writev pread64 pwrite64 recvfrom sendto sendmsg sendfile64 lseek"
            + " newfstat newfstatat fsync fdatasync epoll_wait epoll_pwait epoll_pwait2 epoll_ctl timerfd_settime"
            + " io_uring_enter futex gettid sched_yield clock_gettime mprotect";

    private PerfEvents() {}

    /** @param tracepoints those of this kernel */
    static List<String> options(Collection<String> tracepoints) {
        List<String> events = new ArrayList<>(List.of(ALL_CALLS, SWITCHES));
        Stream.of(NAMED.split(" ", -1))
                .map(name -> CALL + name)
                .filter(tracepoints::contains)
                .forEach(events::add);
        // The end of its name depends on the kernel.
        tracepoints.stream().filter(name -> name.startsWith(RING_OPERATIONS)).forEach(events::add);
        return List.of(
                "--field-separator=,",
                "--event=" + String.join(",", events),
                "--event=" + FUTEX_WAKES,
                "--filter=ret > 0",
                "--event=" + LOOP_WAKES,
                "--filter=ret == 8");
    }

    /** @param output lines of count, unit, event and further fields */
    static Cost parse(List<String> output, long bytesAllocated) throws IOException {
        Map<String, Double> counts = new TreeMap<>();
        for (String line : output) {
            String[] fields = line.split(",", -1);
            if (fields.length > 2 && fields[0].matches("\\d+")) {
                counts.put(fields[2], Double.valueOf(fields[0]));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                throw new IOException("perf printed no count: " + line);
            }
        }
        Map<String, Double> byName = new TreeMap<>();
        counts.forEach((event, count) -> {
            if (event.startsWith(CALL)) {
                byName.put(event.substring(CALL.length()), count);
            }
        });
        byName.put("other", required(counts, ALL_CALLS) - sum(byName));
        counts.forEach((event, count) -> {
            if (event.startsWith(RING_OPERATIONS)) {
                byName.put("on a ring", count);
            }
        });
        double handOffs = required(counts, FUTEX_WAKES) + required(counts, LOOP_WAKES);
        return new Cost(sum(byName), byName, required(counts, SWITCHES), handOffs, (double) bytesAllocated);
    }

    private static double sum(Map<String, Double> counts) {
        return counts.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    private static double required(Map<String, Double> counts, String event) throws IOException {
        Double count = counts.get(event);
        if (count == null) {
            throw new IOException("perf did not count " + event);
        }
        return count;
    }
}
