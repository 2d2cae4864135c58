package io.tidemark.groups;

import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;

/**
 * A queue's state in one partition, as numbers of records.
 *
 * @param start the first offset that is not finished; like {@code next}, it is negative until a leader has chosen it
 * @param unfinished below {@code next}; they include the held, delayed and dead ones
 * @param delayed at the time of the save
 * @param dead given up, and not yet copied to the dead-letter topic
 */
public record ShareTotals(long start, long next, long unfinished, long held, long delayed, long dead, long givenUp) {
    public static ShareTotals of(ShareState state) {
        long unfinished = 0;
        long held = 0;
        long delayed = 0;
        long dead = 0;
        for (Run run : state.runs()) {
            unfinished += run.size();
            held += run.status() == Status.HELD ? run.size() : 0;
            delayed += run.status() == Status.AVAILABLE && run.delayMs() > 0 ? run.size() : 0;
            dead += run.status() == Status.DEAD ? run.size() : 0;
        }
        long start =
                state.runs().isEmpty() ? state.next() : state.runs().getFirst().first();
        return new ShareTotals(start, state.next(), unfinished, held, delayed, dead, state.givenUp());
    }
}
