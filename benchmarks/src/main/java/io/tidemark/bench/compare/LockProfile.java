package io.tidemark.bench.compare;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads a lock profile: collapsed stacks that end in the lock's class, each with the nanoseconds waited there. Pure. */
final class LockProfile {
    private static final int LISTED = 5;
    private static final Pattern JDK_FRAME = Pattern.compile("(java|jdk|sun)[./].*");

    /**
     * @param type the class of the monitor or lock
     * @param caller the innermost method outside the JDK
     * @param waitMsPerSecond of all threads together
     */
    record Lock(String type, String caller, double waitMsPerSecond) {}

    private LockProfile() {}

    /** @param seconds that the profile covers */
    static List<Lock> mostContended(List<String> lines, double seconds) {
        Map<List<String>, Long> waitedNs = new TreeMap<>(Comparator.comparing(List::toString));
        for (String line : lines) {
            int space = line.lastIndexOf(' ');
            List<String> frames = List.of(line.substring(0, space)
                    .replaceAll("_\\[.]", "")
                    .replace('/', '.')
                    .split(";", -1));
            String caller = frames.subList(0, frames.size() - 1).stream()
                    .filter(frame -> !JDK_FRAME.matcher(frame).matches())
                    .reduce((outer, inner) -> inner)
                    .orElse("the JDK");
            waitedNs.merge(List.of(frames.getLast(), caller), Long.parseLong(line.substring(space + 1)), Long::sum);
        }
        return waitedNs.entrySet().stream()
                .map(each -> new Lock(each.getKey().get(0), each.getKey().get(1), each.getValue() / 1e6 / seconds))
                .sorted(Comparator.comparingDouble(Lock::waitMsPerSecond).reversed())
                .limit(LISTED)
                .toList();
    }
}
