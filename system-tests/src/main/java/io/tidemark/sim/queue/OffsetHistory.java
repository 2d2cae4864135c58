package io.tidemark.sim.queue;

import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.sim.check.RecordMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All that members and leaders have said to each other about one offset. After a truncation it is about several records. */
final class OffsetHistory {
    final long offset;

    /** In the order of their responses. */
    final List<Delivery> deliveries = new ArrayList<>();

    final List<Ack> acks = new ArrayList<>();

    /** A response that had the record. */
    static final class Delivery {
        final Exchange exchange;
        final RecordMark record;
        final int count;
        final int leaderEpoch;

        /** By the application. */
        boolean isSeen;

        /** The application has accepted or rejected it. */
        boolean isDecided;

        Delivery(Exchange exchange, RecordMark record, int count, int leaderEpoch) {
            this.exchange = exchange;
            this.record = record;
            this.count = count;
            this.leaderEpoch = leaderEpoch;
        }

        /** A deposed leader may still respond with what it had saved before its successor's claim. */
        boolean follows(Exchange other, int otherEpoch) {
            return other.responded < exchange.arrived
                    || (otherEpoch == leaderEpoch ? other.responded <= exchange.responded : otherEpoch < leaderEpoch);
        }

        @Override
        public String toString() {
            return "delivery " + count + " of " + record.value() + " to " + exchange;
        }
    }

    /** An acknowledgement that was not refused for lack of a lock. Unless it is confirmed, it may or may not have taken effect. */
    static final class Ack {
        final Exchange exchange;
        final Acknowledgement said;
        final int leaderEpoch;
        boolean isConfirmed;

        Ack(Exchange exchange, Acknowledgement said, int leaderEpoch) {
            this.exchange = exchange;
            this.said = said;
            this.leaderEpoch = leaderEpoch;
        }

        boolean is(Acknowledgement.Type... types) {
            return List.of(types).contains(said.type());
        }

        /** A request's acknowledgements apply before its fetch. */
        boolean mayConcern(Delivery delivery) {
            return exchange.member().equals(delivery.exchange.member())
                    && !exchange.equals(delivery.exchange)
                    && exchange.responded > delivery.exchange.arrived;
        }

        boolean isConfirmedAfter(Delivery delivery) {
            return isConfirmed
                    && mayConcern(delivery)
                    && exchange.arrived > delivery.exchange.responded
                    && leaderEpoch >= delivery.leaderEpoch;
        }

        @Override
        public String toString() {
            return said.type() + " of " + exchange;
        }
    }

    OffsetHistory(long offset) {
        this.offset = offset;
    }

    boolean mayHaveGot(Delivery delivery, Acknowledgement.Type... types) {
        return acks.stream().anyMatch(ack -> ack.is(types) && ack.mayConcern(delivery));
    }

    /** Whether an application stands behind it, for the record that this leader has given its member. */
    boolean isMeant(Ack ack) {
        List<Delivery> own = deliveries.stream()
                .filter(each -> ack.mayConcern(each) && each.exchange.responded < ack.exchange.arrived)
                .toList();
        Optional<Delivery> last = own.stream()
                .filter(each -> each.exchange.server.equals(ack.exchange.server) && each.leaderEpoch == ack.leaderEpoch)
                .reduce((earlier, later) -> later);
        return own.stream().anyMatch(each -> each.isDecided && each.record.equals(last.orElse(each).record));
    }

    /** Those that may have taken effect after that tick. */
    Stream<Ack> acksSince(long tick, Acknowledgement.Type... types) {
        return acks.stream().filter(ack -> ack.is(types) && ack.exchange.responded > tick);
    }

    @Override
    public String toString() {
        return deliveries + ", " + acks;
    }
}
