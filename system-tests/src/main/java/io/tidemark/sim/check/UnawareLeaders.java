package io.tidemark.sim.check;

import io.tidemark.model.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the leaders of one partition that could not know of a restore have done since the last election among all brokers. Pure. */
final class UnawareLeaders {
    private static final int NONE = Integer.MAX_VALUE;

    /** Their states that a further restore has taken back. */
    private final List<PartitionState> forgottenStates = new ArrayList<>();

    private int firstEpoch = NONE;
    private boolean hasCommitted;

    /** One leads in that epoch, and the states that were recorded until now are gone. */
    void led(int leaderEpoch, List<PartitionState> takenBack) {
        if (firstEpoch != NONE) {
            forgottenStates.addAll(takenBack);
        }
        firstEpoch = Math.min(firstEpoch, leaderEpoch);
    }

    /** Any leader of the partition has committed a batch. */
    void onCommit() {
        hasCommitted |= firstEpoch != NONE;
    }

    /**
     * Whether one of them has written, and was free to.
     *
     * @param latestEpoch of any batch on any disk
     * @param recorded the states since the last restore
     */
    boolean tookWrite(int latestEpoch, List<PartitionState> recorded, Predicate<PartitionState> mayWrite) {
        return (hasCommitted || latestEpoch >= firstEpoch)
                && Stream.concat(forgottenStates.stream(), recorded.stream()).anyMatch(mayWrite);
    }
}
