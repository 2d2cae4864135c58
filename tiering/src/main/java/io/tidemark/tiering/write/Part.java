package io.tidemark.tiering.write;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Trailer;
import java.util.List;

/**
 * A part that is ready to be put. Its batches stay in the log, and are read again for each put.
 *
 * @param epochs of its batches
 * @param endPosition of its end in the leader's log
 */
record Part(Extent extent, Trailer trailer, List<EpochStart> epochs, long endPosition) {}
