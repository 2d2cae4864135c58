package io.tidemark.cli.mirror;

import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorStatus;
import java.time.Duration;
import java.util.Optional;

/**
 * A partition of a link, and what its leader says. Pure.
 *
 * @param leader -1 for none
 */
public record PartitionRow(TopicPartition name, int leader, MirrorState agreed, Optional<MirrorStatus> status) {
    /** The most urgent comes first. */
    public enum State {
        STOPPED,
        /** No leader has reported it. */
        UNKNOWN,
        RESETTING,
        WAITING,
        PAUSED,
        COPYING,
        FAILED_OVER,
        PROMOTED;

        public boolean isTrouble() {
            return compareTo(PAUSED) < 0;
        }
    }

    public State state() {
        return switch (agreed.mode()) {
            case STOPPED -> State.STOPPED;
            case RESETTING -> State.RESETTING;
            case PROMOTED -> State.PROMOTED;
            case FAILED_OVER -> State.FAILED_OVER;
            case COPYING, NONE ->
                status.map(known -> State.valueOf(known.state().name())).orElse(State.UNKNOWN);
        };
    }

    /** Why it does not copy; empty if it does, or need not. */
    public String reason() {
        if (agreed.mode() == MirrorState.Mode.STOPPED || agreed.isSwitched()) {
            return agreed.reason();
        }
        return status.map(MirrorStatus::reason)
                .orElse(leader < 0 ? "it has no leader" : "its leader does not report it");
    }

    public boolean hasTrouble() {
        return state().isTrouble() || (agreed.isMirror() && agreed.skippedOffsets() > 0);
    }

    /** Empty unless it is a mirror whose leader has heard from the source. */
    public Optional<Long> lagOffsets() {
        return live().map(MirrorStatus::lagOffsets).filter(lag -> lag >= 0);
    }

    public Optional<Duration> age() {
        return live().map(MirrorStatus::age);
    }

    /** A leader may not have heard of a switch yet. */
    Optional<MirrorStatus> live() {
        return status.filter(known -> agreed.isMirror());
    }
}
