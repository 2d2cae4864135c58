package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.MessageKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Adds transactions to a plan: their clients, and faults that delay, lose and repeat their requests, depose their coordinator, or cut all power. */
final class TxnMix {
    private static final int FIRST_WRITER = 300;
    private static final int READER = 350;
    private static final int LONGEST_DELAY_MS = 400;
    private static final int LONGEST_FAULT_MS = 1_500;
    private static final Target COORDINATOR = Target.Role.TXN_COORDINATOR;

    private final Draw draw;
    private final SeededRandomness random;
    private final int writers;

    private TxnMix(SimPlan plan, SeededRandomness random) {
        this.draw = new Draw(random, plan.shape());
        this.random = random;
        this.writers = draw.between(2, 3);
    }

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness random) {
        if (mix.transactionsOneIn() == 0 || !random.oneIn(mix.transactionsOneIn())) {
            return plan;
        }
        TxnMix added = new TxnMix(plan, random);
        List<TimedFault> faults = new ArrayList<>(plan.faults());
        for (List<SimFault> together : added.faults()) {
            int atMs = random.nextInt((int) plan.lengthMs());
            together.stream()
                    .filter(fault -> mix.families().contains(fault.family()))
                    .forEach(fault -> faults.add(new TimedFault(atMs, fault)));
        }
        List<TxnClientPlan> clients = added.clients();
        if (mix.families().contains(FaultFamily.DISK) && random.oneIn(4)) {
            // Early, so that the producers go on after it.
            faults.add(new TimedFault(random.nextInt((int) plan.lengthMs()) / 2, added.blackout()));
        }
        faults.sort(Comparator.comparingLong(TimedFault::atMs));
        return plan.withFaults(faults).withTransactions(clients);
    }

    private List<TxnClientPlan> clients() {
        List<TxnClientPlan> clients = new ArrayList<>();
        for (int i = 0; i < writers; i++) {
            TxnClientPlan.Protocol protocol = random.pick(List.of(TxnClientPlan.Protocol.values()));
            clients.add(new TxnClientPlan.Writer(FIRST_WRITER + i, protocol, draw.between(200, 800), random.oneIn(3)));
        }
        clients.add(new TxnClientPlan.Reader(
                READER, random.pick(List.of(TxnClientPlan.Style.values())), draw.between(1, 600)));
        return clients;
    }

    private List<List<SimFault>> faults() {
        return List.of(
                List.of(repeat(new Link(writer(), COORDINATOR))),
                List.of(repeat(new Link(COORDINATOR, draw.broker()))),
                List.of(repeat(new Link(random.oneIn(2) ? writer() : draw.broker(), draw.broker()))),
                List.of(onLink()),
                List.of(hold()),
                random.oneIn(3) ? List.of(new ProcessFault.Crash(draw.broker(), lastsMs())) : onCoordinator());
    }

    private SimFault blackout() {
        List<Target> all = IntStream.rangeClosed(1, draw.shape().brokers())
                .<Target>mapToObj(Target.Host::new)
                .toList();
        return new DiskFault.PowerLoss(all, draw.between(20, LONGEST_DELAY_MS));
    }

    private SimFault repeat(Link link) {
        return new NetworkFault.Duplicate(link, draw.between(200, 800), draw.between(1, LONGEST_DELAY_MS), lastsMs());
    }

    private SimFault onLink() {
        Link link = random.oneIn(2) ? new Link(writer(), draw.broker()) : new Link(draw.broker(), writer());
        return switch (random.nextInt(4)) {
            case 0 -> new NetworkFault.Cut(link, draw.lastsMs());
            case 1 -> new NetworkFault.Reorder(link, draw.permille(), lastsMs());
            default -> new NetworkFault.Drop(link, draw.permille(), lastsMs());
        };
    }

    /** Messages of one kind fall behind all others. */
    private SimFault hold() {
        int lastsMs = draw.between(20, 2 * LONGEST_DELAY_MS);
        return switch (random.nextInt(5)) {
            case 0 -> new NetworkFault.Hold(MessageKind.VERIFY, new Link(draw.broker(), COORDINATOR), lastsMs);
            case 1 -> new NetworkFault.Hold(MessageKind.MARKER, new Link(COORDINATOR, draw.broker()), lastsMs);
            case 2 -> new NetworkFault.Hold(MessageKind.KAFKA_PRODUCE, new Link(writer(), draw.broker()), lastsMs);
            default -> new NetworkFault.Hold(MessageKind.VERIFY_ANSWER, new Link(COORDINATOR, draw.broker()), lastsMs);
        };
    }

    private List<SimFault> onCoordinator() {
        SimFault expire = new ZooKeeperFault.Expire(COORDINATOR);
        return switch (random.nextInt(4)) {
            case 0 -> List.of(new NetworkFault.Isolate(COORDINATOR, draw.lastsMs()), expire);
            case 1 -> List.of(new ProcessFault.Pause(COORDINATOR, draw.lastsMs()), expire);
            case 2 -> List.of(expire);
            default -> List.of(new ProcessFault.Crash(COORDINATOR, draw.downMs()));
        };
    }

    private Target writer() {
        return new Target.Host(FIRST_WRITER + random.nextInt(writers));
    }

    private int lastsMs() {
        return draw.between(LONGEST_DELAY_MS, LONGEST_FAULT_MS);
    }
}
