package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Makes a plan's topics tiered, and adds outages of the store, an operator's requests, and faults that matter most with a tier. */
final class TierMix {
    private static final Target LEADER = Target.Role.LEADER;

    private final SimPlan plan;
    private final Draw draw;
    private final SeededRandomness random;
    private final List<TimedFault> added = new ArrayList<>();

    private TierMix(SimPlan plan, SeededRandomness random) {
        this.plan = plan;
        this.draw = new Draw(random, plan.shape());
        this.random = random;
    }

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness random) {
        if (mix.tieredOneIn() == 0 || !random.oneIn(mix.tieredOneIn())) {
            return plan;
        }
        TierMix drawn = new TierMix(plan, random);
        TierPlan tiering = drawn.tiering(mix.families().contains(FaultFamily.STORE));
        if (mix.steps() > 0) {
            drawn.outages();
            drawn.episodes();
            drawn.requests();
            drawn.losses();
        }
        List<TimedFault> all = new ArrayList<>(plan.faults());
        drawn.added.stream()
                .filter(timed -> timed.atMs() <= plan.lengthMs()
                        && mix.families().contains(timed.fault().family()))
                .forEach(all::add);
        all.sort(Comparator.comparingLong(TimedFault::atMs));
        return plan.withFaults(all).withTiering(Optional.of(tiering));
    }

    /** A batch has about 100 bytes, and a partition gets some dozens. */
    private TierPlan tiering(boolean storeFails) {
        TierPlan.Sizes sizes = new TierPlan.Sizes(
                draw.between(200, 700),
                draw.between(80, 300),
                draw.between(2, 4),
                draw.between(300, 3_000),
                draw.between(8, 32) << 10);
        TierPlan.Limit local = random.oneIn(3)
                ? new TierPlan.Limit(0, draw.between(20, 300))
                : new TierPlan.Limit(draw.between(1, 300), 0);
        TierPlan.Limit retention = new TierPlan.Limit(
                random.oneIn(2) ? draw.between(400, 2_000) : 0, random.oneIn(3) ? draw.between(400, 1_500) : 0);
        TierPlan.Finale finale = switch (random.nextInt(6)) {
            case 0 -> TierPlan.Finale.HUNG_STORE;
            case 1 -> TierPlan.Finale.RESTORE;
            case 2 -> TierPlan.Finale.LONG_OUTAGE;
            case 3 -> unlessMonitored(TierPlan.Finale.ABSENT_FOLLOWER);
            // With a wrong clock, every deletion in the main topic counts as a violation.
            case 4 -> unlessMonitored(has(ClockFault.WrongClock.class) ? TierPlan.Finale.NONE : TierPlan.Finale.GAP);
            default -> unlessMonitored(TierPlan.Finale.NONE);
        };
        int flaky = random.pick(List.of(0, 20, 50, 120));
        return new TierPlan(
                sizes, draw.between(40, 300), local, retention, random.oneIn(2), storeFails ? flaky : 0, finale);
    }

    private TierPlan.Finale unlessMonitored(TierPlan.Finale finale) {
        return plan.shape().times().unresponsiveMs() > 0 ? TierPlan.Finale.LONG_OUTAGE : finale;
    }

    private void outages() {
        for (int left = random.nextInt(3); left > 0; left--) {
            Optional<Target> who = random.oneIn(2) ? Optional.empty() : Optional.of(draw.target());
            add(
                    moment(),
                    new TierFault.Outage(
                            random.pick(List.of(SimStore.Outage.values())), who, draw.between(100, 1_000)));
        }
        if (random.oneIn(6)) {
            add(moment(), new DiskFault.DiskFull(draw.target(), draw.between(1_000, 8_000), draw.between(200, 1_000)));
        }
    }

    private void episodes() {
        if (random.oneIn(2)) {
            deposeWriter(moment());
        }
        // The checks know a partition by its name, and brokers create an internal topic anew if a restore and wipes
        // leave no trace of it.
        if (has(ZooKeeperFault.EarlyBackup.class)) {
            return;
        }
        if (random.oneIn(3)) {
            electNewDisk(moment());
        } else if (random.oneIn(8)) {
            loseAllDisks(moment());
        }
    }

    /** A leader is replaced, is not told, and still reaches the store. */
    private void deposeWriter(int atMs) {
        int lastsMs = draw.between(200, 700);
        if (random.oneIn(2)) {
            add(
                    atMs,
                    new TierFault.Outage(
                            SimStore.Outage.SLOW,
                            random.oneIn(2) ? Optional.empty() : Optional.of(draw.target()),
                            lastsMs));
        }
        if (random.oneIn(2)) {
            add(atMs, new NetworkFault.Hold(MessageKind.PUSH, new Link(Target.Role.CONTROLLER, LEADER), lastsMs));
            add(atMs, new OperatorRequest.Transfer(Target.Role.FOLLOWER));
        } else {
            add(atMs, new NetworkFault.Isolate(LEADER, lastsMs));
            add(atMs, new ZooKeeperFault.CutReplies(LEADER, lastsMs));
            add(atMs, new ZooKeeperFault.Expire(LEADER));
        }
    }

    /** A replica restarts from the tier, and then leads. */
    private void electNewDisk(int atMs) {
        Target who = draw.broker();
        int downMs = draw.between(20, 200);
        add(atMs, new DiskFault.Wipe(who, downMs));
        add(atMs + downMs + draw.between(200, 900), new OperatorRequest.Transfer(who));
    }

    /** Only the bucket has the records. */
    private void loseAllDisks(int atMs) {
        for (int id = 1; id <= plan.shape().brokers(); id++) {
            add(atMs, new DiskFault.Wipe(new Target.Host(id), draw.between(20, 200)));
        }
    }

    private void requests() {
        for (int left = random.nextInt(3); left > 0; left--) {
            add(moment(), new TierFault.Trim(random.oneIn(4) ? 1_000 : draw.between(100, 999)));
        }
        if (random.oneIn(6)) {
            offAndOn(TierFault.Change.STOP_COPYING, TierFault.Change.RESUME_COPYING);
        }
        // A restore of ZooKeeper that undoes one of these needs an operator.
        if (has(ZooKeeperFault.Restore.class)) {
            return;
        }
        if (random.oneIn(4)) {
            offAndOn(TierFault.Change.DISABLE, TierFault.Change.ENABLE);
        }
        if (random.oneIn(6)) {
            add(lateMoment(), TierFault.Change.DELETE);
        }
    }

    /** The bucket is gone for a while, and comes back without the additional topic's objects. */
    private void losses() {
        // The operator may have to disable tiering, which a restore of ZooKeeper would undo.
        if (!random.oneIn(3) || has(ZooKeeperFault.Restore.class)) {
            return;
        }
        int atMs = lateMoment();
        int lastsMs = draw.between(50, 600);
        if (!random.oneIn(3)) {
            add(atMs, new TierFault.Outage(SimStore.Outage.DOWN, Optional.empty(), lastsMs));
        }
        add(atMs, TierFault.Change.LOSE_OBJECTS);
        if (random.oneIn(2)) {
            add(atMs + random.nextInt(lastsMs), TierFault.Change.HAND_OVER);
        }
    }

    private void offAndOn(TierFault off, TierFault on) {
        int atMs = moment();
        add(atMs, off);
        for (int left = 2; left > 0; left--) {
            atMs += draw.between(20, 400);
            add(atMs, on);
        }
    }

    /** The later of two draws. */
    private int lateMoment() {
        int first = moment();
        return Math.max(first, moment());
    }

    /** The first fault of a plan with monitoring may have to be alone. */
    private int moment() {
        int lengthMs = (int) plan.lengthMs();
        return draw.between(plan.shape().times().unresponsiveMs() == 0 ? lengthMs / 8 : lengthMs / 2, lengthMs - 1);
    }

    private boolean has(Class<? extends SimFault> kind) {
        return plan.faults().stream().map(TimedFault::fault).anyMatch(kind::isInstance);
    }

    private void add(int atMs, SimFault fault) {
        added.add(new TimedFault(atMs, fault));
    }
}
