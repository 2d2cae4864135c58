package io.tidemark.mirror.verify;

import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.Digests.Side;
import io.tidemark.model.mirror.LogEnds;

/** The two logs of one partition. Calls block; a failure that may pass is a result's problem. */
public interface Logs {
    /** As they are now. */
    LogEnds ends(Side side);

    Digests read(Digests.Range range);

    /**
     * Pauses after a call that has brought nothing.
     *
     * @param stalls such calls in a row, from 1
     * @return false to give up
     */
    boolean mayRetry(int stalls);
}
