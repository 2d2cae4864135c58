package io.tidemark.core.log.cleaner.internal;

import io.tidemark.model.SafetyRules;
import java.util.Optional;

/** The cleaner's side of {@link LogDeletions}. Thread-safe. */
public interface CleanerDeletions extends LogDeletions {
    CleanerDeletions NONE = new CleanerDeletions() {};

    /** All but the faults that the simulator has planted. */
    default SafetyRules rules() {
        return SafetyRules.ALL;
    }

    /**
     * To be called before a pass replaces segments. Raises {@link #cleanedBelow()}, and {@link #forgottenBelow()} durably, unless the log
     * was truncated since the pass began.
     */
    default void beforeSwap(long truncations, long cleanedBelow, long forgottenBelow) {}

    /** A pass has ended. */
    default void onPassed(Optional<HeldDeletions> held) {}

    /** The request that has had no result yet. */
    default Optional<CensusRequest> openRequest() {
        return Optional.empty();
    }

    /** @param census empty if the keys cannot be counted */
    default void onCounted(CensusRequest request, Optional<KeyCensus> census) {}
}
