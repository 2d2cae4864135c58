package io.tidemark.groups;

import java.util.Comparator;

/** The deadlines of a shard's groups. */
final class Timers extends Deadlines<Timers.Timer> {
    enum Kind {
        SESSION,
        PENDING_MEMBER,
        REBALANCE,
        REVOCATION,
        RETENTION,
        /** Belongs to no group; the member id holds the producer id. */
        ENDED_TRANSACTION,
        /** For this and the following kinds the group need not exist. */
        COPIES,
        WAITING_GROUP,
        /** The member id holds the token. */
        HELD_JOIN
    }

    /** The member id is empty for a timer of the whole group. */
    record Timer(String group, Kind kind, String memberId) {}

    Timers() {
        super(Comparator.comparing(Timer::group).thenComparing(Timer::kind).thenComparing(Timer::memberId));
    }
}
