package io.tidemark.sim.plan;

import java.util.Locale;

/** What happens to a mirror's source, and what an operator does to its link. Without {@link MirrorPlan} it strikes nobody. */
public sealed interface MirrorFault extends SimFault {
    /** What happens to the source: to its first partition, or to the broker that leads it, unless it says otherwise. */
    enum Trouble {
        /** The broker is down. */
        CRASH,
        /** All brokers are. */
        DOWN,
        /** No broker of the source can be reached. */
        CUT,
        SLOW,
        /** Connections break, and their requests may arrive late. */
        DROP,
        /** The broker is deposed, does not learn it, and serves what it had. */
        STALE,
        /** Its followers hang, so the high watermark stays below what acks=1 has acknowledged. */
        LAG,
        /** The topic is deleted, and created anew when this ends. */
        RECREATE,
        ELECT,
        ELECT_UNCLEAN,
        /** Some of the committed records are deleted. */
        TRIM,
        TRIM_ALL,
        /** Of a compacted topic: its next batch follows more than 2^31 offsets that are compacted away. */
        GAP,
        ADD_PARTITION,
        /** The batches of one response are cut short, or one of their bits is flipped. */
        DAMAGE_BATCHES,
        /** A bit is flipped in an offset of one response. */
        DAMAGE_OFFSET,
        /** Of a Kafka: a quota empties every response to a fetch. */
        QUOTA,
        /**
         * Of a Tidemark: a write that its broker has accepted reaches the log once this has ended and the topic is switched. Of a Kafka: the
         * last write before the next fence is replicated late.
         */
        STALL;

        /** Whether it has a duration. */
        public boolean lasts() {
            return compareTo(RECREATE) <= 0 || this == QUOTA || this == STALL;
        }
    }

    /** What an operator does. */
    enum Action {
        PAUSE,
        THROTTLE,
        /** The group gets a member here, and loses the one at the source when this ends. */
        MOVE_GROUP,
        /** Fences the source, proves, and switches; it goes on until it has succeeded. */
        PROMOTE,
        /** Switches without the source. */
        FAILOVER,
        /** The switch of the next proof is delayed until the operator has aborted, and the source takes writes again. */
        DELAY_SWITCH,
        /** A Kafka begins to keep all records by a setting that cannot be copied. The operator tries to promote, and in the end fails over. */
        PROMOTE_UNPROTECTED;

        /** Whether it has a duration. */
        public boolean lasts() {
            return compareTo(MOVE_GROUP) <= 0;
        }

        public boolean isIn(SimPlan plan) {
            return plan.faults().stream()
                    .anyMatch(timed -> timed.fault() instanceof OfLink request && request.action() == this);
        }
    }

    /** @param lastsMs 0 unless the trouble lasts */
    record AtSource(Trouble trouble, int lastsMs) implements MirrorFault {
        @Override
        public FaultFamily family() {
            return FaultFamily.SOURCE;
        }

        @Override
        public AtSource lasting(int otherMs) {
            return trouble.lasts() ? new AtSource(trouble, otherMs) : this;
        }

        @Override
        public String text() {
            return "source " + word(trouble) + (trouble.lasts() ? " for " + lastsMs + "ms" : "");
        }
    }

    /** @param lastsMs 0 unless the action lasts */
    record OfLink(Action action, int lastsMs) implements MirrorFault {
        @Override
        public FaultFamily family() {
            return FaultFamily.OPERATOR;
        }

        @Override
        public OfLink lasting(int otherMs) {
            return action.lasts() ? new OfLink(action, otherMs) : this;
        }

        @Override
        public String text() {
            return "link " + word(action) + (action.lasts() ? " for " + lastsMs + "ms" : "");
        }
    }

    /** As plans write it. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
