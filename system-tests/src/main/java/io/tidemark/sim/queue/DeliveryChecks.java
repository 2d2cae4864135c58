package io.tidemark.sim.queue;

import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.sim.queue.OffsetHistory.Ack;
import io.tidemark.sim.queue.OffsetHistory.Delivery;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Checks W1 to W3 and the delays of W7 in one partition, from the requests and responses at its leaders. */
final class DeliveryChecks {
    private final SimQueue queue;
    private final SourceLog log;
    private final SortedMap<Long, OffsetHistory> offsets = new TreeMap<>();

    /** Commits are seen only after their event, so the last claim lies between this tick and {@link #claimedBefore}. */
    private long claimedAfter;

    private long claimedBefore;

    /** The tick of the last seek or loss of state. Requests that had arrived by then bind nobody. */
    private long restarted;

    DeliveryChecks(SimQueue queue, SourceLog log) {
        this.queue = queue;
        this.log = log;
    }

    OffsetHistory at(long offset) {
        return offsets.computeIfAbsent(offset, OffsetHistory::new);
    }

    void onClaim() {
        claimedAfter = queue.eventBegan;
        claimedBefore = queue.tick();
    }

    void restart() {
        restarted = queue.tick();
    }

    /** Compares it with each earlier delivery of its record. */
    void check(Delivery delivery) {
        log.checkDelivered(delivery.record);
        OffsetHistory history = at(delivery.record.offset());
        for (Delivery other : history.deliveries.subList(0, history.deliveries.indexOf(delivery))) {
            if (!binds(delivery) || !binds(other) || !other.record.equals(delivery.record)) {
                continue;
            }
            if (delivery.follows(other.exchange, other.leaderEpoch)) {
                checkAfter(history, other, delivery);
            } else {
                checkCounts(history, delivery, other);
            }
        }
    }

    private boolean binds(Delivery delivery) {
        return delivery.exchange.arrived > restarted;
    }

    private void checkAfter(OffsetHistory history, Delivery earlier, Delivery later) {
        for (Ack ack : history.acks) {
            if (ack.isConfirmedAfter(earlier) && later.follows(ack.exchange, ack.leaderEpoch)) {
                require(
                        !ack.is(Acknowledgement.Type.ACCEPT, Acknowledgement.Type.REJECT),
                        QueueRule.W1,
                        history,
                        () -> later + " follows the confirmed " + ack);
                checkDelay(history, ack, earlier.count, later);
            }
        }
        checkCounts(history, earlier, later);
        require(
                mayHaveFailed(history, earlier)
                        || history.mayHaveGot(earlier, Acknowledgement.Type.RETURN)
                        || (hasNewClaim(earlier) && !earlier.exchange.isNative()),
                QueueRule.W3,
                history,
                () -> later + " comes under the lock of " + earlier);
    }

    private void checkCounts(OffsetHistory history, Delivery earlier, Delivery later) {
        boolean mayBeUncounted = !earlier.isSeen && history.mayHaveGot(earlier, Acknowledgement.Type.RETURN);
        require(
                later.count > earlier.count - (mayBeUncounted ? 1 : 0),
                QueueRule.W2,
                history,
                () -> later + " follows " + earlier);
    }

    private void checkDelay(OffsetHistory history, Ack ack, int failures, Delivery later) {
        long backoffMs =
                (long) Math.min(queue.settings.maxBackoffMs(), queue.settings.backoffMs() * Math.pow(2, failures - 1));
        long delayMs = ack.said.delayMs() == Acknowledgement.QUEUE_DELAY ? backoffMs : ack.said.delayMs();
        if (ack.is(Acknowledgement.Type.RELEASE) && delayMs > 0) {
            queue.count(QueueCoverage.DELAYED);
            require(
                    mayHavePassed(delayMs, ack.exchange.arrivedMs),
                    QueueRule.W7,
                    history,
                    () -> later + " comes within " + delayMs + " ms of the " + ack);
        }
    }

    /** A leader has just confirmed it, which it must not while another member certainly holds the record. */
    void checkConfirmed(OffsetHistory history, Ack ack) {
        for (Delivery held : history.deliveries) {
            require(
                    held.exchange.member().equals(ack.exchange.member())
                            || !isLockedThroughout(history, held, ack.exchange),
                    QueueRule.W3,
                    history,
                    () -> "the " + ack + " is confirmed under the lock of " + held);
        }
        if (ack.is(Acknowledgement.Type.ACCEPT)
                && ack.exchange.isNative()
                && history.deliveries.stream().noneMatch(each -> each.exchange.server.equals(ack.exchange.server))) {
            queue.count(QueueCoverage.INHERITED);
        }
    }

    /** A leader has just refused the request's acknowledgements of these offsets, which needs one that the member may not hold. */
    void checkRefused(List<OffsetHistory> histories, Exchange refused) {
        boolean holdsAll = histories.stream()
                .allMatch(history -> history.deliveries.stream()
                        .anyMatch(held -> held.isSeen
                                && held.exchange.member().equals(refused.member())
                                && isLockedThroughout(history, held, refused)));
        require(!holdsAll, QueueRule.W3, histories.getLast(), () -> "the holder " + refused + " is refused");
    }

    private boolean isLockedThroughout(OffsetHistory history, Delivery held, Exchange other) {
        return binds(held)
                && held.exchange.server.equals(other.server)
                && held.exchange.responded < other.arrived
                && !hasNewClaim(held)
                && !mayHaveFailed(history, held)
                && !history.mayHaveGot(
                        held,
                        Acknowledgement.Type.ACCEPT,
                        Acknowledgement.Type.REJECT,
                        Acknowledgement.Type.RETURN,
                        Acknowledgement.Type.GAP);
    }

    /**
     * Whether a delivery at the limit may have failed under the present claim.
     *
     * @param storedCount includes a delivery that the last leader saved and never sent
     */
    boolean mayBeExhausted(OffsetHistory history, int storedCount) {
        int limit = queue.settings.deliveryLimit();
        return history.deliveries.stream()
                        .anyMatch(each -> each.count >= limit
                                && each.exchange.responded > claimedAfter
                                && mayHaveFailed(history, each))
                || (storedCount >= limit
                        && history.acksSince(claimedAfter, Acknowledgement.Type.RELEASE, Acknowledgement.Type.RENEW)
                                .anyMatch(ack -> ack.exchange.isNative()));
    }

    private boolean hasNewClaim(Delivery delivery) {
        return claimedBefore > delivery.exchange.arrived;
    }

    /** Whether its member may have released it, closed, or outlasted the lock. */
    private boolean mayHaveFailed(OffsetHistory history, Delivery delivery) {
        // A leader that has lost its claim may respond late, and renews in vain.
        long lockedMs = hasNewClaim(delivery)
                ? delivery.exchange.arrivedMs
                : history.acks.stream()
                        .filter(ack -> ack.is(Acknowledgement.Type.RENEW) && ack.isConfirmedAfter(delivery))
                        .map(ack -> ack.exchange.arrivedMs)
                        .reduce(delivery.exchange.respondedMs, this::renewed);
        return mayHavePassed(queue.settings.lockMs(), lockedMs)
                || history.mayHaveGot(delivery, Acknowledgement.Type.RELEASE)
                || queue.hangUps.getOrDefault(delivery.exchange.member(), 0L) > delivery.exchange.arrived;
    }

    /** A renewal that comes after the lock's end is of a later delivery, or of a record that has finished. */
    private long renewed(long lockedMs, long renewalMs) {
        return renewalMs - lockedMs < shortest(queue.settings.lockMs()) ? renewalMs : lockedMs;
    }

    private boolean mayHavePassed(long periodMs, long sinceMs) {
        return queue.nowMs() - sinceMs >= shortest(periodMs);
    }

    /** Brokers' clocks drift, and count whole milliseconds. */
    private static long shortest(long periodMs) {
        return periodMs - periodMs / 10 - 2;
    }

    private void require(boolean holds, QueueRule rule, OffsetHistory history, Supplier<String> otherwise) {
        if (!holds && !log.excusesTruncation(history.offset)) {
            throw rule.violation("at offset " + history.offset + " of " + log.partition + ", " + otherwise.get());
        }
    }
}
