package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.ShareRecords.Base;
import io.tidemark.groups.ShareRecords.Delta;
import io.tidemark.groups.ShareRecords.Fence;
import io.tidemark.groups.ShareRecords.Progress;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The one or two records that store a queue's state in a partition. A busy leader saves many times a second, while its delayed runs stay for
 * minutes. Writing them each time would fill the offsets topic, which a failover must read. Immutable.
 */
record SavedState(Progress progress, @Nullable Base base) {
    /** Runs that take less are not worth a second record. */
    private static final int SMALL_BYTES = 512;
    /** A new base is written when the added runs exceed this part of the old one. */
    private static final int ADDED_DIVISOR = 8;

    /** @param old the stored base, which the result keeps if most of it still applies */
    static SavedState of(String topic, Fence fence, ShareState state, @Nullable Base old) {
        List<Run> runs = state.runs();
        Base base = old;
        Delta delta = old == null ? null : difference(old, runs);
        if (delta == null) {
            PackedRuns all = PackedRuns.of(runs);
            // Claims are random, so the id differs from those of the partition's other bases. It is never 0.
            long id = 2 * (fence.claim() + fence.sequence()) + 1;
            base = fence.claim() != 0 && all.packed().size() > SMALL_BYTES ? new Base(id, all) : null;
            delta = base == null
                    ? new Delta(0, Bytes.EMPTY, 0, all)
                    : new Delta(id, Bytes.EMPTY, 0, PackedRuns.of(List.of()));
        }
        long start = runs.isEmpty()
                ? state.next()
                : Math.min(state.next(), runs.getFirst().first());
        boolean needsLeader = runs.stream().anyMatch(run -> run.status() != Status.AVAILABLE || run.delayMs() > 0);
        return new SavedState(
                new Progress(topic, fence, start, state.next(), delta, state.epochs(), state.givenUp(), needsLeader),
                base);
    }

    /** Null if they differ too much. */
    private static @Nullable Delta difference(Base base, List<Run> runs) {
        int elapsedMs = elapsedMs(base, runs);
        PackedRuns.Cursor before = new PackedRuns.Cursor(base.runs());
        BitSet dropped = new BitSet();
        List<Run> added = new ArrayList<>();
        int undecided = 0;
        for (Run run : runs) {
            if (before.find(run) && run.delayMs() == Math.max(0, before.delayMs() - elapsedMs)) {
                dropped.set(undecided, before.index());
                undecided = before.index() + 1;
            } else {
                added.add(run);
            }
        }
        before.seek(Long.MAX_VALUE);
        int baseRuns = before.index() + 1;
        dropped.set(undecided, baseRuns);
        PackedRuns packed = PackedRuns.of(added);
        int maxBytes = Math.max(SMALL_BYTES, base.runs().packed().size() / ADDED_DIVISOR);
        return dropped.cardinality() > baseRuns / 2 || packed.packed().size() > maxBytes
                ? null
                : new Delta(base.id(), new Bytes(dropped.toByteArray()), elapsedMs, packed);
    }

    /** By the first run that still waits. A wrong guess only makes the difference large. */
    private static int elapsedMs(Base base, List<Run> runs) {
        PackedRuns.Cursor before = new PackedRuns.Cursor(base.runs());
        for (Run run : runs) {
            if (run.delayMs() > 0 && before.find(run) && before.delayMs() >= run.delayMs()) {
                return before.delayMs() - run.delayMs();
            }
        }
        return Integer.MAX_VALUE;
    }

    private static Run later(Run run, int elapsedMs) {
        int delayMs = Math.max(0, run.delayMs() - elapsedMs);
        return new Run(run.first(), run.last(), run.deliveries(), run.status(), delayMs, run.holder(), run.dead());
    }

    ShareState unpack() {
        Delta delta = progress.runs();
        List<Run> runs = new ArrayList<>(delta.added().unpack());
        if (delta.baseId() != 0) {
            if (base == null || base.id() != delta.baseId()) {
                // The offsets topic has lost records, as by an unclean election. Repeating deliveries skips nothing.
                List<EpochStart> epochs = progress.epochs().stream()
                        .filter(epoch -> epoch.offset() < progress.start())
                        .toList();
                return new ShareState(progress.start(), List.of(), epochs, progress.givenUp());
            }
            List<Run> before = base.runs().unpack();
            BitSet dropped = BitSet.valueOf(delta.dropped().toArray());
            for (int i = dropped.nextClearBit(0); i < before.size(); i = dropped.nextClearBit(i + 1)) {
                runs.add(later(before.get(i), delta.elapsedMs()));
            }
            runs.sort(Comparator.comparingLong(Run::first));
        }
        return new ShareState(progress.next(), runs, progress.epochs(), progress.givenUp());
    }

    /** To write as one batch, where {@code old} is stored. */
    List<GroupRecord> records(String group, PartitionId partition, @Nullable Base old) {
        GroupRecord state = new GroupRecord(RecordKey.shareState(group, partition), progress);
        return Objects.equals(base, old)
                ? List.of(state)
                : List.of(state, new GroupRecord(RecordKey.shareBase(group, partition), base));
    }
}
