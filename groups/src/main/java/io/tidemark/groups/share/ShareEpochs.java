package io.tidemark.groups.share;

import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Finds where the log that a queue has read and its new leader's log differ, as a follower does (I3). Pure. */
public final class ShareEpochs {
    /** The most epochs in a state. */
    static final int KEPT = 16;

    private ShareEpochs() {}

    /** The log's largest epoch at or below a given one, and the offset after its last record. */
    public record End(int epoch, long offset) {}

    /**
     * The state without the offsets that a truncation has removed, since other records may have them now (W4).
     *
     * @param endOf asked only for the state's epochs; empty if the log has no history
     * @param logEnd not the high watermark, which may be below {@code next} for a while after a clean election
     */
    public static ShareState reconcile(
            ShareState state, IntFunction<Optional<End>> endOf, long logEnd, SafetyRules rules) {
        if (!rules.keeps(SafetyRule.CLAIM_CHECKS_EPOCH)) {
            return state;
        }
        long next = Math.min(state.next(), logEnd);
        List<EpochStart> epochs = below(state.epochs(), next);
        // Even an epoch that begins above the log's end tells where the log began to differ.
        for (List<EpochStart> open = state.epochs(); !open.isEmpty(); open = epochs) {
            EpochStart last = open.getLast();
            End end = endOf.apply(last.epoch()).orElse(new End(last.epoch(), logEnd));
            boolean agrees = end.epoch() >= last.epoch();
            next = Math.min(next, agrees ? end.offset() : Math.min(end.offset(), last.offset()));
            epochs = below(open, next);
            if (agrees) {
                break;
            }
        }
        // After a seek, dead runs may lie above next although nothing was truncated.
        return new ShareState(next, cut(state.runs(), next < state.next() ? next : logEnd), epochs, state.givenUp());
    }

    /** The history after the queue has read on from {@code offset}, in a batch of that epoch. */
    static List<EpochStart> after(List<EpochStart> epochs, int epoch, long offset) {
        if (epoch <= (epochs.isEmpty() ? -1 : epochs.getLast().epoch())) {
            return epochs;
        }
        List<EpochStart> longer = new ArrayList<>(epochs.subList(Math.max(0, epochs.size() + 1 - KEPT), epochs.size()));
        longer.add(new EpochStart(epoch, offset));
        return List.copyOf(longer);
    }

    /** Whether the record that the queue has read at the offset is of that epoch, or either epoch is unknown. */
    static boolean mayBeOf(List<EpochStart> epochs, long offset, int epoch) {
        for (int i = epochs.size() - 1; i >= 0 && epoch >= 0; i--) {
            if (epochs.get(i).offset() <= offset) {
                return epochs.get(i).epoch() == epoch;
            }
        }
        return true;
    }

    private static List<EpochStart> below(List<EpochStart> epochs, long end) {
        return epochs.stream().filter(start -> start.offset() < end).toList();
    }

    private static List<Run> cut(List<Run> runs, long end) {
        return runs.stream()
                .filter(run -> run.first() < end)
                .map(run -> new Run(
                        run.first(),
                        Math.min(run.last(), end - 1),
                        run.deliveries(),
                        run.status(),
                        run.delayMs(),
                        run.holder(),
                        run.dead()))
                .toList();
    }
}
