package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.plan.MirrorFault.Action;
import io.tidemark.sim.plan.MirrorFault.Trouble;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes a plan's topic a mirror, and adds faults of its source and an operator's requests. The cluster's own faults stay. */
final class MirrorMix {
    /** Above the epoch that the controller takes from its clock. */
    private static final int HIGH_EPOCH = 900_000_000;

    /** Some are there twice, and so drawn more often. */
    private static final List<Trouble> TROUBLES = Stream.concat(
                    Stream.of(Trouble.values()).filter(trouble -> trouble.compareTo(Trouble.DAMAGE_OFFSET) < 0),
                    Stream.of(Trouble.ELECT, Trouble.ELECT, Trouble.TRIM, Trouble.DAMAGE_BATCHES))
            .toList();

    private final SimPlan plan;
    private final Draw draw;
    private final SeededRandomness random;
    private final List<TimedFault> added = new ArrayList<>();

    private MirrorMix(SimPlan plan, SeededRandomness random) {
        this.plan = plan;
        this.draw = new Draw(random, plan.shape());
        this.random = random;
    }

    /** Such a plan has no other groups or transactions, so a mix that wants those in every plan has no mirrors. */
    static boolean isDrawn(Mix mix, SeededRandomness random) {
        return mix.mirroredOneIn() > 0
                && mix.groupsOneIn() != 1
                && mix.transactionsOneIn() != 1
                && random.oneIn(mix.mirroredOneIn());
    }

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness random) {
        MirrorMix drawn = new MirrorMix(plan, random);
        boolean switches = mix.steps() > 0 && !random.oneIn(3);
        MirrorPlan mirroring = drawn.mirroring(switches);
        if (mix.steps() > 0) {
            drawn.troubles();
            drawn.requests(switches);
            drawn.delays(mirroring.origin());
            if (!switches
                    && mirroring.origin() != Origin.TIDEMARK
                    && !plan.shape().logs().cleanup().compacts()
                    && random.oneIn(2)) {
                drawn.added.add(new TimedFault(drawn.moment(), new MirrorFault.OfLink(Action.PROMOTE_UNPROTECTED, 0)));
            }
        }
        List<TimedFault> all = new ArrayList<>(plan.faults());
        // A mirror gets its partitions from the source.
        all.removeIf(timed -> timed.fault() == MoveRequest.Plain.ADD_PARTITION);
        if (all.stream().anyMatch(timed -> timed.fault() instanceof ZooKeeperFault.Restore)) {
            // The checks would take a partition that is added again for the one that the backup lacks.
            drawn.added.removeIf(timed -> timed.fault().equals(new MirrorFault.AtSource(Trouble.ADD_PARTITION, 0)));
        }
        drawn.added.stream()
                .filter(timed -> mix.families().contains(timed.fault().family()))
                .forEach(all::add);
        all.sort(Comparator.comparingLong(TimedFault::atMs));
        return plan.withFaults(all)
                .withClients(List.of())
                .withTiering(plan.tiering().map(TierPlan::withoutFinale))
                .withMirroring(Optional.of(mirroring));
    }

    /** A short {@code retention.ms} would apply once the topic is switched. */
    private MirrorPlan mirroring(boolean switches) {
        boolean isShort = plan.shape().logs().cleanup().compacts() ? random.oneIn(2) : !switches;

        return new MirrorPlan(
                random.pick(List.of(Origin.KAFKA_2_4, Origin.KAFKA_2_8, Origin.KAFKA_4, Origin.TIDEMARK)),
                random.pick(List.of(0, 0, 7, HIGH_EPOCH)),
                random.oneIn(4) ? 0 : draw.between(50, 800),
                draw.between(150, 2_000),
                draw.between(150, 2_000),
                isShort ? draw.between(500, 1_500) : 0,
                !random.oneIn(4));
    }

    private void troubles() {
        for (int left = draw.between(1, 5); left > 0; left--) {
            add(moment(), random.pick(TROUBLES));
        }
        // Once at most: two wrong offsets that confirm each other cannot be told from the truth.
        if (random.oneIn(4)) {
            add(moment(), Trouble.DAMAGE_OFFSET);
        }
        if (random.oneIn(2)) {
            behindTheMirrorsBack(moment());
        }
    }

    /** The source changes and is written again while the mirror does not look. */
    private void behindTheMirrorsBack(int atMs) {
        int lastsMs = draw.between(200, 900);
        added.add(new TimedFault(
                atMs,
                random.oneIn(2)
                        ? new MirrorFault.AtSource(Trouble.CUT, lastsMs)
                        : new MirrorFault.OfLink(Action.PAUSE, lastsMs)));
        for (int left = draw.between(1, 3); left > 0; left--) {
            add(
                    atMs + random.nextInt(lastsMs),
                    random.pick(List.of(
                            Trouble.ELECT, Trouble.ELECT, Trouble.ELECT_UNCLEAN, Trouble.TRIM_ALL, Trouble.GAP)));
        }
    }

    private void requests(boolean switches) {
        if (random.oneIn(5)) {
            added.add(new TimedFault(moment(), new MirrorFault.OfLink(Action.THROTTLE, draw.lastsMs())));
        }
        if (random.oneIn(3)) {
            added.add(new TimedFault(moment(), new MirrorFault.OfLink(Action.MOVE_GROUP, draw.between(1, 500))));
        }
        if (switches) {
            int atMs = lateMoment();
            Action action = random.oneIn(3) ? Action.FAILOVER : Action.PROMOTE;
            if (random.oneIn(3)) {
                atMs /= 2;
                added.add(new TimedFault(
                        Math.max(0, atMs - 200), new MirrorFault.AtSource(Trouble.LAG, draw.between(600, 1_500))));
            }
            if (action == Action.FAILOVER && random.oneIn(2)) {
                add(Math.max(0, atMs - random.nextInt(100)), Trouble.DOWN);
            }
            added.add(new TimedFault(atMs, new MirrorFault.OfLink(action, 0)));
        }
    }

    /** Responses, writes and switches that are held back. A write does most harm if it is held across a promotion. */
    private void delays(Origin origin) {
        Optional<TimedFault> promotion = added.stream()
                .filter(timed -> timed.fault().equals(new MirrorFault.OfLink(Action.PROMOTE, 0)))
                .findFirst();
        if (origin != Origin.TIDEMARK && random.oneIn(3)) {
            added.add(new TimedFault(moment(), new MirrorFault.AtSource(Trouble.QUOTA, draw.between(300, 1_500))));
        }
        if (promotion.isPresent()
                && (origin == Origin.TIDEMARK || random.fork("stall").oneIn(2))) {
            added.add(new TimedFault(
                    Math.max(0, promotion.get().atMs() - 1 - random.nextInt(50)),
                    new MirrorFault.AtSource(Trouble.STALL, draw.between(300, 2_500))));
        }
        if (promotion.isPresent() && random.oneIn(3)) {
            added.add(new TimedFault(promotion.get().atMs(), new MirrorFault.OfLink(Action.DELAY_SWITCH, 0)));
        }
    }

    /** The later of two draws. */
    private int lateMoment() {
        int first = moment();
        return Math.max(first, moment());
    }

    private int moment() {
        return random.nextInt((int) plan.lengthMs());
    }

    private void add(int atMs, Trouble trouble) {
        added.add(new TimedFault(atMs, new MirrorFault.AtSource(trouble, trouble.lasts() ? draw.between(30, 700) : 0)));
    }
}
