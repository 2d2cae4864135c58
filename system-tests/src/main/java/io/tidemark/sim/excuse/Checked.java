package io.tidemark.sim.excuse;

import io.tidemark.sim.plan.FleetPlan;
import io.tidemark.sim.plan.MirrorFault;
import io.tidemark.sim.plan.MirrorPlan;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.TxnClientPlan;
import java.util.List;
import java.util.stream.Stream;

/** Rules of {@code docs/rules.md}, grouped so that an {@link Excuse} suspends all of a group or none. */
public enum Checked {
    COMMITTED("committed records stay (I1, I2, I6, I13)"),
    EPOCHS("one leader in an epoch (I9, I10)"),
    TRUNCATIONS("no truncation below the high watermark (I1, I17)"),
    REPLICAS("replicas are equal at the end (I2)"),
    FOLLOWER_READS("followers serve committed records (F1)"),
    GROUPS("groups' commits and owners (G1 to G4)"),
    GROUPS_SETTLE("groups settle and read everything (G6)"),
    TXN_READS("reads of transactions (T1, T2, T4)"),
    TXN_OUTCOMES("outcomes of transactions (T2, T3, T5)"),
    TXN_OFFSETS("offsets in transactions (T7)"),
    TXNS_SETTLE("transactions settle by themselves (T6)"),
    QUEUE_DELIVERIES("queues' holders, counts and delays (W1 to W3, W7)"),
    QUEUE_RECORDS("queues skip and invent nothing (W4 to W6)"),
    QUEUES_SETTLE("queues settle (W8)"),
    TIER_READS("reads and restarts from a tier (R6, R7)"),
    TIERS_SETTLE("tiers settle (R10)"),
    MIRROR_COPIES("mirrors read as their sources (M1, M4)"),
    MIRROR_WRITES("mirrors' writers and log starts (M2, M6)"),
    MIRROR_SWITCHES("switches keep each record once (M3)"),
    MIRROR_OFFSETS("copied offsets and moves (M5)"),
    MIRROR_POSITIONS("ids, epochs and positions in mirrors (M7)"),
    MIRRORS_SETTLE("mirrors settle (M8)"),
    AUTOPILOT_MOVES("the autopilot's moves (A1 to A5)"),
    TUNING_ENDS("tuning ends (A6)"),
    REPAIRS_DONE("repairs are done (A7)");

    private final String text;

    Checked(String text) {
        this.text = text;
    }

    /** Those whose subject the plan has. */
    public static List<Checked> in(SimPlan plan) {
        return Stream.of(values()).filter(rules -> rules.appliesTo(plan)).toList();
    }

    private boolean appliesTo(SimPlan plan) {
        return switch (this) {
            case COMMITTED, EPOCHS, TRUNCATIONS, REPLICAS -> true;
            case FOLLOWER_READS -> plan.racks() > 0;
            case GROUPS, GROUPS_SETTLE -> !plan.members().isEmpty();
            case TXN_READS, TXN_OUTCOMES, TXNS_SETTLE -> !plan.transactions().isEmpty();
            case TXN_OFFSETS ->
                plan.transactions().stream()
                        .anyMatch(client -> client instanceof TxnClientPlan.Writer writer && writer.commitsOffsets());
            case AUTOPILOT_MOVES, REPAIRS_DONE -> plan.fleet().isPresent();
            case QUEUE_DELIVERIES, QUEUE_RECORDS, QUEUES_SETTLE -> plan.queue().isPresent();
            case TUNING_ENDS -> FleetPlan.isSteady(plan);
            case TIER_READS, TIERS_SETTLE -> plan.tiering().isPresent();
            case MIRROR_COPIES, MIRROR_WRITES, MIRROR_POSITIONS, MIRRORS_SETTLE ->
                plan.mirroring().isPresent();
            case MIRROR_SWITCHES ->
                Stream.of(
                                MirrorFault.Action.PROMOTE,
                                MirrorFault.Action.FAILOVER,
                                MirrorFault.Action.PROMOTE_UNPROTECTED)
                        .anyMatch(action -> action.isIn(plan));
            case MIRROR_OFFSETS ->
                MirrorFault.Action.MOVE_GROUP.isIn(plan)
                        && plan.mirroring()
                                .filter(link -> link.origin() != MirrorPlan.Origin.TIDEMARK)
                                .isPresent();
        };
    }

    public String text() {
        return text;
    }
}
