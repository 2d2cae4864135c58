package io.tidemark.chaos.model;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The names and settings of a run with {@code --mirror}. */
public final class MirrorPlan {
    public static final String LINK = "chaos";

    /** The records that are written to the promoted mirror have values that no source reaches. */
    public static final long OWN_VALUES_ABOVE = 1_000_000_000;

    /** The note in the mirror's history that the link has caught up, and was verified and promoted. */
    public static final String PROMOTED = "promoted";

    /** The names of the link's own nemeses begin so. */
    public static final String NEMESIS_PREFIX = "mirror-";

    private static final String SIDE = "side of the link";
    private static final String SOURCE = "source";
    private static final String MIRROR = "mirror";

    /** What marks the {@link RunInfo} of the first cluster. */
    public static final Map<String, String> SOURCE_SETTINGS = Map.of(SIDE, SOURCE);

    private MirrorPlan() {}

    /** Whether a second cluster mirrors the one of this run. */
    public static boolean isSource(RunInfo run) {
        return SOURCE.equals(run.settings().get(SIDE));
    }

    /** Whether this is the run of that second cluster. */
    public static boolean isMirror(RunInfo run) {
        return MIRROR.equals(run.settings().get(SIDE));
    }

    /** The run of the second cluster: the same topics, with one idempotent producer for each. */
    public static RunInfo mirrorOf(RunInfo source) {
        Map<String, String> settings = new TreeMap<>(source.settings());
        settings.put(SIDE, MIRROR);
        WorkloadPlan workload = source.workload().withProducers(List.of(ProducerKind.IDEMPOTENT, ProducerKind.KEYED));
        return new RunInfo(
                source.scenario(), source.seed(), source.durationMs(), settings, workload, source.promises());
    }
}
