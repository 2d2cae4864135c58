package io.tidemark.bench.compare;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One run of one job.
 *
 * @param values empty if it failed
 * @param usage of the processors within its window
 * @param threads in {@link Phase#THREADS}
 * @param failure why there are no values
 */
record Sample(
        Id id,
        Map<Metric, Double> values,
        Usage usage,
        @Nullable ThreadShares threads,
        @Nullable String failure) {
    /** @param repetition from 1 */
    record Id(Phase phase, String system, Job job, int repetition) {
        String key() {
            return String.join("-", phase.key(), system, job.key(), Integer.toString(repetition));
        }
    }

    Sample {
        Map<Metric, Double> copy = new EnumMap<>(Metric.class);
        copy.putAll(values);
        values = Collections.unmodifiableMap(copy);
    }

    Sample(Id id, Map<Metric, Double> values, Usage usage) {
        this(id, values, usage, null, null);
    }

    static Sample failed(Id id, JobFailure why) {
        return new Sample(id, Map.of(), Usage.NONE, null, String.valueOf(why.getMessage()));
    }
}
