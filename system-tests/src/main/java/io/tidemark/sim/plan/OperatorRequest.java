package io.tidemark.sim.plan;

import io.tidemark.model.AutopilotStatus.Mode;
import java.util.Locale;

/** What an operator asks of the cluster. */
public sealed interface OperatorRequest extends SimFault {
    @Override
    default FaultFamily family() {
        return FaultFamily.OPERATOR;
    }

    /** A request about the main topic that takes no argument. */
    enum Plain implements OperatorRequest {
        /** Sets {@code unclean.leader.election.enable}. */
        ALLOW_UNCLEAN,
        /** Asks for one unclean election in each partition that has no leader. */
        ELECT_UNCLEAN,
        /** Looks up offsets by time, at the first partition's leader. */
        SEARCH_BY_TIME;

        @Override
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** @param to member of the in-sync set that is to lead */
    record Transfer(Target to) implements OperatorRequest {
        @Override
        public String text() {
            return "transfer " + to.text();
        }
    }

    /**
     * Keys, groups and transactional ids are deleted, on brokers that soon forget deletions. It holds for the whole run.
     *
     * @param keptMs {@code log.cleaner.delete.retention.ms}
     * @param waitMs {@code log.cleaner.replica.wait.max.ms}
     * @param untilMs when the deletions end; other writes go on
     */
    record Deletions(int keptMs, int waitMs, int untilMs, Finale finale) implements OperatorRequest {
        /** A situation that random faults seldom make, played when the run has been judged. */
        public enum Finale {
            NONE,
            /** A broker that has no memory for groups becomes their coordinator. */
            SMALL_HEAP,
            /** A new copy stands still inside a transaction until its leader has removed the marker. */
            STALLED_COPY,
            /** All followers return outdated. */
            ALL_OUTDATED,
            /** The same, to a leader whose log is corrupt. */
            CORRUPT_LEADER,
            /** The same, after a restore of ZooKeeper, which makes them eligible. */
            RESTORE;

            String text() {
                return name().toLowerCase(Locale.ROOT).replace('_', '-');
            }
        }

        public Deletions(int keptMs, int waitMs, int untilMs) {
            this(keptMs, waitMs, untilMs, Finale.NONE);
        }

        @Override
        public String text() {
            return "deletions kept " + keptMs + "ms wait " + waitMs + "ms until " + untilMs + "ms"
                    + (finale == Finale.NONE ? "" : " then " + finale.text());
        }
    }

    /** Sets {@code autopilot.mode}. */
    record AutopilotMode(Mode mode) implements OperatorRequest {
        @Override
        public String text() {
            return "autopilot-mode " + AutopilotPlan.word(mode);
        }
    }

    /** @param replicas of which the topic's {@code min.insync.replicas} is made */
    record MinIsr(int replicas) implements OperatorRequest {
        @Override
        public String text() {
            return "min-isr " + replicas;
        }
    }
}
