package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.ShareValue;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.EpochStart;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** What is stored of a queue besides its {@link GroupRecord.ShareHead}. */
public final class ShareRecords {
    private ShareRecords() {}

    /** A member. Its epoch is the group's and its assignment is computed, so a rebalance writes no member. */
    public record ShareMember(Client client, @Nullable String rackId, SortedSet<String> topics, boolean isNative)
            implements ShareValue {
        @Override
        public long size() {
            return 16
                    + client.size()
                    + GroupRecord.sizeOf(rackId)
                    + topics.stream().mapToLong(GroupRecord::sizeOf).sum();
        }
    }

    /**
     * Who may save a partition's state.
     *
     * @param leaderEpoch of the last claim; -1 before the first
     * @param claim 0 if nobody may
     * @param sequence of the claim's last save
     */
    public record Fence(int leaderEpoch, long claim, long sequence) {
        static final Fence NONE = new Fence(-1, 0, 0);
    }

    /** The runs of an earlier save, which later saves refer to instead of repeating them. */
    public record Base(long id, PackedRuns runs) implements ShareValue {
        @Override
        public long size() {
            return 32 + sizeOf(runs);
        }
    }

    /**
     * How a state's runs differ from those of a {@link Base}.
     *
     * @param baseId 0 if it needs no base
     * @param dropped a bit for each run of the base that the state does not have
     * @param elapsedMs by which the delays of the others have become shorter
     */
    public record Delta(long baseId, Bytes dropped, int elapsedMs, PackedRuns added) {}

    /**
     * A {@link io.tidemark.groups.share.ShareState} as it is stored.
     *
     * @param start the first unfinished offset
     * @param needsLeader whether it has held, dead or delayed runs
     */
    public record Progress(
            String topic,
            Fence fence,
            long start,
            long next,
            Delta runs,
            List<EpochStart> epochs,
            long givenUp,
            boolean needsLeader)
            implements ShareValue {
        @Override
        public long size() {
            return 112 + GroupRecord.sizeOf(topic) + runs.dropped().size() + sizeOf(runs.added()) + 20L * epochs.size();
        }

        Progress with(Fence claimed) {
            return new Progress(topic, claimed, start, next, runs, epochs, givenUp, needsLeader);
        }
    }

    static long sizeOf(@Nullable DeadLetters target) {
        return target == null
                ? 0
                : 8
                        + GroupRecord.sizeOf(target.topic())
                        + GroupRecord.sizeOf(target.principal())
                        + GroupRecord.sizeOf(target.host());
    }

    static long sizeOf(PackedRuns runs) {
        long size = runs.packed().size();
        for (PackedRuns.Label label : runs.labels()) {
            ShareState.Dead dead = label.dead();
            size += 16 + GroupRecord.sizeOf(label.holder()) + (dead == null ? 0 : sizeOf(dead.target()));
        }
        return size;
    }
}
