package io.tidemark.sim.plan;

import io.tidemark.client.producer.ProducerConfig.Idempotence;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Acks;
import io.tidemark.sim.plan.MemberPlan.Action;
import io.tidemark.sim.plan.MemberPlan.Protocol;
import io.tidemark.sim.plan.MemberPlan.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adds consumer groups to a plan: their members, and faults that are aimed at the coordinator and at the members' links to it. */
final class GroupMix {
    private static final int FIRST_MEMBER = 200;
    private static final int LONGEST_DELAY_MS = 400;
    private static final int LONGEST_PAUSE_MS = 2_000;
    private static final Target COORDINATOR = Target.Role.COORDINATOR;

    private final Draw draw;
    private final SeededRandomness random;
    private final int lengthMs;
    private final List<MemberPlan> members = new ArrayList<>();

    private GroupMix(SimPlan plan, SeededRandomness random) {
        this.draw = new Draw(random, plan.shape());
        this.random = random;
        this.lengthMs = (int) plan.lengthMs();
    }

    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness random) {
        if (mix.groupsOneIn() == 0 || !random.oneIn(mix.groupsOneIn())) {
            return plan;
        }
        GroupMix groups = new GroupMix(plan, random);
        groups.addGroup("a");
        groups.mixProtocols(random.fork("protocols"));
        if (random.oneIn(2)) {
            groups.addGroup(random.oneIn(2) ? "b" : "c");
        } else {
            // A member that never starts: only the observer uses this group, which shares the shard of "a".
            groups.members.add(new MemberPlan(FIRST_MEMBER + groups.members.size(), "e", Protocol.EAGER, 0, List.of()));
        }
        List<TimedFault> faults = new ArrayList<>(plan.faults());
        groups.faults().stream()
                .filter(timed -> mix.families().contains(timed.fault().family()))
                .forEach(faults::add);
        faults.sort(Comparator.comparingLong(TimedFault::atMs));
        // A third partition, so that two members have unequal shares.
        List<ClientPlan> clients = new ArrayList<>(plan.clients());
        clients.add(new ClientPlan(105, Acks.ALL, Idempotence.ON, 2, 3));
        return plan.withFaults(faults).withClients(clients).withMembers(groups.members);
    }

    /** One group in three becomes empty halfway, so that it can be deleted or change its protocol. */
    private void addGroup(String group) {
        int emptyAtMs = random.oneIn(3) ? draw.between(lengthMs / 3, 2 * lengthMs / 3) : 0;
        if (emptyAtMs > 0) {
            Protocol protocol = protocol();
            add(group, protocol, 0, 0, new Step(Action.LEAVE, emptyAtMs));
            add(group, protocol, 0, random.nextInt(emptyAtMs), new Step(Action.LEAVE, emptyAtMs));
        }
        int fromMs = emptyAtMs == 0 ? 0 : Math.min(lengthMs, emptyAtMs + random.nextInt(LONGEST_DELAY_MS));
        Protocol protocol = protocol();
        for (int seat = draw.between(2, 3); seat > 0; seat--) {
            int instance = random.oneIn(3) ? seat : 0;
            int startMs = seat == 1 || random.oneIn(2) ? fromMs : draw.between(fromMs, lengthMs);
            if (random.oneIn(2)) {
                int endMs = draw.between(startMs, lengthMs);
                add(group, protocol, instance, startMs, new Step(random.oneIn(2) ? Action.LEAVE : Action.DIE, endMs));
                // The successor may start before its predecessor ends, and fence it.
                startMs = Math.max(
                        startMs, Math.min(lengthMs, endMs + draw.between(-LONGEST_DELAY_MS, LONGEST_DELAY_MS)));
                if (seat > 1 && random.oneIn(2)) {
                    continue;
                }
            }
            add(group, protocol, instance, startMs);
        }
    }

    /** In one plan of three, each process so far has either protocol, so that its group converts as they come and go. */
    private void mixProtocols(SeededRandomness own) {
        if (own.oneIn(3)) {
            Protocol classic = own.oneIn(3) ? Protocol.EAGER : Protocol.COOPERATIVE;
            members.replaceAll(each -> new MemberPlan(
                    each.id(),
                    each.group(),
                    own.oneIn(2) ? classic : Protocol.CONSUMER,
                    each.instance(),
                    each.steps()));
        }
    }

    private Protocol protocol() {
        return random.oneIn(2) ? Protocol.CONSUMER : random.pick(List.of(Protocol.EAGER, Protocol.COOPERATIVE));
    }

    private void add(String group, Protocol protocol, int instance, int startMs, Step... end) {
        List<Step> steps = new ArrayList<>(List.of(new Step(Action.START, startMs)));
        if (random.oneIn(4)) {
            int pauseMs = draw.between(startMs, lengthMs);
            steps.add(new Step(Action.PAUSE, pauseMs));
            steps.add(new Step(Action.RESUME, Math.min(lengthMs, pauseMs + random.nextInt(LONGEST_PAUSE_MS))));
        }
        steps.addAll(List.of(end));
        members.add(new MemberPlan(FIRST_MEMBER + members.size(), group, protocol, instance, steps));
    }

    private List<TimedFault> faults() {
        List<SimFault> faults = new ArrayList<>(List.of(onLink(), onLink()));
        if (random.oneIn(4)) {
            int first = draw.between(1, draw.shape().brokers());
            List<Integer> to = List.of(first, first % draw.shape().brokers() + 1);
            faults.add(new MoveRequest.ReassignAll(new MoveRequest.Reassign(to, 0)));
        }
        int strikeMs = random.nextInt(lengthMs);
        List<TimedFault> timed = new ArrayList<>();
        List<SimFault> onCoordinator = onCoordinator();
        faults.forEach(fault -> timed.add(new TimedFault(random.nextInt(lengthMs), fault)));
        onCoordinator.forEach(fault -> timed.add(new TimedFault(strikeMs, fault)));
        members.stream()
                .filter(each ->
                        each.protocol() == Protocol.CONSUMER && !each.steps().isEmpty())
                .forEach(each -> timed.add(repeatFirstHeartbeats(each)));
        return timed;
    }

    /** They list no partitions, and arrive again when the member has some. */
    private static TimedFault repeatFirstHeartbeats(MemberPlan member) {
        Link link = new Link(new Target.Host(member.id()), COORDINATOR);
        return new TimedFault(
                member.steps().getFirst().atMs(),
                new NetworkFault.Duplicate(link, 1_000, LONGEST_DELAY_MS, LONGEST_DELAY_MS));
    }

    private SimFault onLink() {
        Target member = new Target.Host(random.pick(
                        members.stream().filter(each -> !each.steps().isEmpty()).toList())
                .id());
        Link link = random.oneIn(2) ? new Link(member, COORDINATOR) : new Link(COORDINATOR, member);
        int lastsMs = draw.between(LONGEST_DELAY_MS, LONGEST_PAUSE_MS);
        int delayMs = draw.between(1, LONGEST_DELAY_MS);
        return switch (random.nextInt(5)) {
            case 0 -> new NetworkFault.Cut(link, lastsMs);
            case 1 -> new NetworkFault.Slow(link, delayMs, lastsMs);
            case 2 -> new NetworkFault.Drop(link, draw.permille(), lastsMs);
            case 3 -> new NetworkFault.Reorder(link, draw.permille(), lastsMs);
            default -> new NetworkFault.Duplicate(new Link(member, COORDINATOR), draw.permille(), delayMs, lastsMs);
        };
    }

    /** A coordinator whose session expires while it is paused, or cut from ZooKeeper and its peers, is deposed without knowing it. */
    private List<SimFault> onCoordinator() {
        int longMs = draw.between(LONGEST_PAUSE_MS / 2, LONGEST_PAUSE_MS);
        SimFault expire = new ZooKeeperFault.Expire(COORDINATOR);
        return switch (random.nextInt(4)) {
            case 0 -> List.of(new NetworkFault.Isolate(COORDINATOR, draw.lastsMs()));
            case 1 ->
                List.of(
                        new NetworkFault.Isolate(COORDINATOR, longMs),
                        new ZooKeeperFault.Cut(COORDINATOR, longMs),
                        expire);
            case 2 -> List.of(new ProcessFault.Pause(COORDINATOR, longMs), expire);
            default -> List.of(new ProcessFault.Crash(COORDINATOR, draw.downMs()));
        };
    }
}
