package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import io.tidemark.client.reassign.internal.Rate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Exchanges one hot broker's busiest replicas for the quietest of others, which keeps the counts. The draft's weights are the bytes
 * that replicas receive.
 */
final class LoadShedding {
    private static final String REASON = "balance bytes received";

    /** An exchange that gains less than this share of the hot broker's mean replica is not worth two copies. */
    private static final double NEGLIGIBLE = 0.2;

    private final Draft draft;
    private final TrafficShifts shifts;
    private final TrafficTally received;
    private final Load from;

    /** The quietest first. */
    private final List<Partner> partners = new ArrayList<>();

    /** @param offers its replicas that the hot broker has not refused yet, the quietest first */
    private record Partner(Load load, Deque<Entry> offers) {}

    LoadShedding(TrafficShifts shifts, Load from) {
        this.draft = shifts.draft();
        this.shifts = shifts;
        this.received = shifts.received();
        this.from = from;
    }

    void shed() {
        if (draft.movesLeft() < 2) {
            return;
        }
        draft.ready().stream()
                .filter(to -> received.isEvenWith(to, Rate.ZERO) && draft.mayGive(from, to) && draft.mayGive(to, from))
                .forEach(to -> partners.add(new Partner(to, new ArrayDeque<>(to.replicas))));
        review();
        shed(received::isEvenWith);
        shed((to, rate) -> true);
    }

    private void shed(BiPredicate<Load, Rate> takes) {
        for (Entry busy : List.copyOf(from.replicas.descendingSet())) {
            Rate rate = received.of(busy);
            if (draft.movesLeft() < 2 || received.isEvenWith(from, Rate.ZERO) || !matters(rate)) {
                return;
            }
            partners.stream()
                    .filter(partner -> shifts.mayShift(busy, from, partner.load()))
                    .filter(partner -> {
                        Rate back = received.of(partner.offers().element());
                        return matters(rate.minus(back))
                                && takes.test(partner.load(), rate.minus(back))
                                && received.helps(rate, back, from, partner.load());
                    })
                    .findFirst()
                    .ifPresent(partner -> exchange(busy, partner));
        }
    }

    private boolean matters(Rate gain) {
        return received.weight(gain, from, from.replicas.size()) > NEGLIGIBLE;
    }

    private void exchange(Entry busy, Partner partner) {
        // The quiet one goes first: once the busy one has moved, the reason for the rest may have ended.
        shifts.shift(partner.offers().remove(), partner.load(), from, REASON);
        shifts.shift(busy, from, partner.load(), REASON);
        review();
    }

    private void review() {
        for (Partner partner : partners) {
            Deque<Entry> offers = partner.offers();
            while (!offers.isEmpty()
                    && (offers.element().isChanged() || !shifts.mayShift(offers.element(), partner.load(), from))) {
                offers.remove();
            }
        }
        partners.removeIf(partner -> partner.offers().isEmpty());
        partners.sort(Comparator.comparing(Partner::load, received.quietestFirst()));
    }
}
