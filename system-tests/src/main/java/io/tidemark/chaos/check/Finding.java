package io.tidemark.chaos.check;

import io.tidemark.checker.Standing;
import java.util.Comparator;
import java.util.List;

/**
 * All anomalies of one kind.
 *
 * @param meaning the kind in a sentence
 * @param illegal how many break a promise of the run
 * @param allowed how many follow from a fault or from what a client chose
 * @param examples a few of them, illegal ones first
 */
public record Finding(String kind, String meaning, long illegal, long allowed, List<Example> examples) {
    static final int MAX_EXAMPLES = 10;

    /** Keeps the first examples. */
    public Finding {
        examples = examples.stream()
                .sorted(Comparator.comparing(Example::standing))
                .limit(MAX_EXAMPLES)
                .toList();
    }

    /**
     * One anomaly.
     *
     * @param timeNanos when it showed, or {@link #NO_TIME}
     * @param evidence the operations concerned, in words
     */
    public record Example(Standing standing, long timeNanos, String text, List<String> evidence) {
        /** The time of what was found in a file. */
        public static final long NO_TIME = -1;

        private static final int MAX_CHARS = 400;
        private static final int MAX_EVIDENCE = 3;

        /** Shortens what is long, which bounds the verdict and the report. */
        public Example {
            text = shortened(text);
            evidence = evidence.stream()
                    .limit(MAX_EVIDENCE)
                    .map(Example::shortened)
                    .toList();
        }

        static Example of(long timeNanos, String text) {
            return new Example(Standing.BAD, timeNanos, text, List.of());
        }

        Example allowedIf(boolean isExplained) {
            return isExplained ? new Example(Standing.REPORTED, timeNanos, text, evidence) : this;
        }

        private static String shortened(String text) {
            return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS - 3) + "...";
        }
    }

    static Finding of(String kind, String meaning, List<Example> all) {
        long illegal = all.stream()
                .filter(example -> example.standing() == Standing.BAD)
                .count();
        return new Finding(kind, meaning, illegal, all.size() - illegal, all);
    }

    Finding allowedIf(boolean isExplained) {
        return isExplained
                ? new Finding(
                        kind,
                        meaning,
                        0,
                        illegal + allowed,
                        examples.stream()
                                .map(example -> example.allowedIf(true))
                                .toList())
                : this;
    }
}
