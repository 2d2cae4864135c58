package io.tidemark.tiering.write;

import io.tidemark.tiering.TierStatus.State;
import org.jspecify.annotations.Nullable;

/**
 * Why a writer makes no progress.
 *
 * @param state null if it stays what it is
 */
record Problem(@Nullable State state, String reason) {}
