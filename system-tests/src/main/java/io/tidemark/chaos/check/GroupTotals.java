package io.tidemark.chaos.check;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How much happened in one consumer group.
 *
 * @param counts by what they count, in the order in which they are shown
 */
public record GroupTotals(String group, Map<String, Long> counts) {
    /** Copies the counts. */
    public GroupTotals {
        counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
    }

    String summary() {
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", ", group + ": ", ""));
    }
}
