package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import io.tidemark.client.reassign.internal.Rate;
import java.util.List;
import java.util.function.BiPredicate;

/** Hands a hot broker's busiest leaderships to their quietest followers. The draft's weights are the bytes that leaders send. */
final class LeaderShedding {
    /** A leadership with less than this share of its broker's mean one is not worth a change. */
    private static final double NEGLIGIBLE = 0.05;

    private final Draft draft;
    private final TrafficTally sent;

    LeaderShedding(Draft draft, TrafficTally sent) {
        this.draft = draft;
        this.sent = sent;
    }

    void shed(Load from) {
        shed(from, sent::isEvenWith);
        shed(from, (to, rate) -> true);
    }

    private void shed(Load from, BiPredicate<Load, Rate> takes) {
        for (Entry entry : List.copyOf(from.replicas.descendingSet())) {
            if (draft.movesLeft() == 0 || sent.isEvenWith(from, Rate.ZERO)) {
                return;
            }
            Rate rate = sent.of(entry);
            if (entry.isLedBy(from) && sent.weight(rate, from, from.leaders) > NEGLIGIBLE && draft.isSettled(entry)) {
                entry.target.stream()
                        .map(draft::load)
                        .filter(to -> to.isReady && takes.test(to, rate) && sent.helps(rate, Rate.ZERO, from, to))
                        .min(sent.quietestFirst())
                        .ifPresent(to -> {
                            draft.prefer(entry, to.broker, "balance bytes sent");
                            sent.move(rate, from, to);
                        });
            }
        }
    }
}
