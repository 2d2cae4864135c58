package io.tidemark.model;

import java.util.List;

/**
 * What the autopilot does, advises and has done, as the controller's broker sees it.
 *
 * @param readAtMs wall time of the reading behind the duties; 0 until this controller has one
 * @param duties one for each {@link Duty}, in its order
 * @param plan the moves of the first duty that has any; empty unless they were asked for
 * @param history the newest first
 */
public record AutopilotStatus(
        Mode mode,
        long readAtMs,
        List<Hold> holds,
        List<DutyStatus> duties,
        List<Verdict> verdicts,
        List<AdvisedMove> plan,
        List<Decision> history) {
    public AutopilotStatus {
        holds = List.copyOf(holds);
        duties = List.copyOf(duties);
        verdicts = List.copyOf(verdicts);
        plan = List.copyOf(plan);
        history = List.copyOf(history);
    }

    /** The setting {@code autopilot.mode}. */
    public enum Mode {
        OFF,
        /** Only reports what it would do. */
        ADVISE,
        /** Demotes silent and slow brokers, and repairs. */
        REPAIR,
        /** Also tunes. */
        ON;

        /** Whether silent and slow brokers are demoted. */
        public boolean demotes() {
            return this == REPAIR || this == ON;
        }

        /** Whether the duty's moves are carried out. */
        public boolean runs(Duty duty) {
            return this == ON || (this == REPAIR && duty.isRepair());
        }
    }

    /** Why replicas move, the most urgent first. */
    public enum Duty {
        /** Replaces the replicas of a broker that is gone. */
        REBUILD,
        /** Relieves a log directory that fills. */
        DISK,
        /** Spreads partitions over more racks. */
        RACKS,
        /** Evens out the bytes that brokers send, without a copy. */
        LEADERS,
        /** Gives a broker with few replicas its share. */
        FILL,
        /** Evens out the bytes that brokers receive. */
        LOAD;

        /** The other duties are tuning. */
        public boolean isRepair() {
            return this == REBUILD || this == DISK || this == RACKS;
        }
    }

    /** How a duty stands. */
    public enum State {
        FINE,
        /** It has moves, which the mode does not run. */
        ADVISED,
        RUNNING,
        /** It has moves, which wait for a hold, the window or another duty. */
        HELD,
        /** Something should move and cannot. */
        STUCK
    }

    /**
     * One duty. Its texts are for people, and may be empty.
     *
     * @param moves how many are advised or open
     * @param obstacles what cannot move and why; at most 20
     */
    public record DutyStatus(
            Duty duty, State state, String reason, String remedy, int moves, List<Obstacle> obstacles) {
        public DutyStatus {
            obstacles = List.copyOf(obstacles);
        }
    }

    /**
     * Something that cannot move, and why.
     *
     * @param topic the only one that the text names; empty if it may name any
     */
    public record Obstacle(String topic, String text) {}

    /**
     * A reason to move nothing now.
     *
     * @param kind a fixed word for programs, such as {@code mass-outage}
     * @param everything false if rebuilds and disk relief go on
     */
    public record Hold(String kind, boolean everything, String reason, String remedy) {
        /** Whether the duty may start no move. */
        public boolean stops(Duty duty) {
            return everything || (duty != Duty.REBUILD && duty != Duty.DISK);
        }
    }

    /**
     * A broker that the others find silent or slow.
     *
     * @param demoted false if the verdict is only advice
     */
    public record Verdict(int brokerId, Kind kind, boolean demoted, String reason) {
        /** What was found. */
        public enum Kind {
            SILENT,
            SLOW
        }
    }

    /** @param sizeBytes what one new replica copies */
    public record AdvisedMove(PartitionMove move, long sizeBytes, String reason) {}

    /**
     * Something that the autopilot did. Reassignments are stored; verdicts are remembered until the broker restarts.
     *
     * @param endedAtMs 0 while it lasts
     * @param action a duty or a kind of verdict, in lower case
     * @param subject a reassignment's id, or a broker's
     * @param reason with the figures that caused it
     * @param outcome for people, such as "12 of 12 moves done"
     */
    public record Decision(long atMs, long endedAtMs, String action, String subject, String reason, String outcome) {}
}
