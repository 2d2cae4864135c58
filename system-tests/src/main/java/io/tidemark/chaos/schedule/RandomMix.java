package io.tidemark.chaos.schedule;

import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.nemesis.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Draws rounds of up to three faults; one round in every four has none. Nemeses are dealt from a
 * shuffled deck, so each strikes once before any strikes twice. No mix exceeds what three replicas with min ISR 2 survive.
 */
final class RandomMix {
    private static final int ROUNDS_PER_QUIET_ONE = 4;
    private static final int MAX_STAGGER_MS = 1_000;
    private static final int MIN_HOLD_MS = 2_000;
    private static final int MAX_HOLD_MS = 10_000;
    private static final int BEYOND_SESSION_MS = 8_000;

    /** Added to the hold of an unreachable broker, which is demoted after some 10 s. */
    private static final int UNTIL_DEMOTED_MS = 10_000;

    /** Added to the hold of thin links, so that they outlast the keepalives, and the timeouts of fetches. */
    private static final int BEYOND_TIMEOUTS_MS = 15_000;

    private static final int REST_MS = 5_000;
    private static final int QUIET_MS = 10_000;
    private static final int ROLLING_RESTART_MS = 15_000;

    private final List<Nemesis> nemeses;
    private final Random random;
    private final List<Nemesis> deck = new ArrayList<>();

    private RandomMix(List<Nemesis> nemeses, long seed) {
        this.nemeses = nemeses;
        this.random = new Random(seed);
    }

    /** The rounds that begin within the duration: a function of the arguments alone. There must be a nemesis. */
    static List<Round> draw(List<Nemesis> nemeses, long seed, Duration duration) {
        return new RandomMix(nemeses, seed).rounds(duration.toMillis());
    }

    /** The same rounds, in which the first and then every third fault that can strike any one broker strikes a coordinator. */
    static List<Round> aimAtCoordinators(List<Round> rounds) {
        List<Round> aimed = new ArrayList<>();
        int candidates = 0;
        for (Round round : rounds) {
            List<Fault> faults = new ArrayList<>();
            for (Fault fault : round.faults()) {
                boolean aim = targets(fault.nemesis()).contains(Target.LEADER) && candidates++ % 3 == 0;
                faults.add(
                        aim ? new Fault(fault.nemesis(), Target.COORDINATOR, fault.fromMs(), fault.untilMs()) : fault);
            }
            aimed.add(new Round(round.atMs(), round.fromHealth(), round.seed(), faults, round.waits()));
        }
        return aimed;
    }

    /**
     * The same rounds, of which every second one with faults also has one of the store, each kind in turn. It strikes last and so is
     * healed first, since a move cannot end without the store. The faults that restart all brokers stay alone.
     */
    static List<Round> addStoreFaults(List<Round> rounds, long seed) {
        Random random = new Random(seed);
        List<Nemesis> kinds = new ArrayList<>(
                Stream.of(Nemesis.values()).filter(Nemesis::needsStore).toList());
        Collections.shuffle(kinds, random);
        List<Round> all = new ArrayList<>();
        int candidates = 0;
        for (Round round : rounds) {
            List<Fault> faults = new ArrayList<>(round.faults());
            if (!faults.isEmpty() && mix(faults.getFirst().nemesis(), Nemesis.STORE_KILL) && candidates++ % 2 == 0) {
                Nemesis kind = kinds.get(candidates / 2 % kinds.size());
                List<Target> targets = targets(kind);
                Fault last = faults.getLast();
                faults.add(new Fault(kind, targets.get(random.nextInt(targets.size())), last.fromMs(), last.untilMs()));
            }
            all.add(new Round(round.atMs(), round.fromHealth(), round.seed(), faults, round.waits()));
        }
        return all;
    }

    private List<Round> rounds(long durationMs) {
        List<Round> rounds = new ArrayList<>();
        int quiet = 0;
        long atMs = Round.WARM_UP_MS;
        while (atMs + REST_MS < durationMs) {
            if (rounds.size() % ROUNDS_PER_QUIET_ONE == 0) {
                quiet = rounds.size() + random.nextInt(ROUNDS_PER_QUIET_ONE);
            }
            List<Nemesis> hand = rounds.size() == quiet ? List.of() : deal();
            boolean rolls = hand.contains(Nemesis.ROLLING_RESTART) || hand.contains(Nemesis.ZOOKEEPER_RESTORE);
            Round round = new Round(
                    atMs,
                    rolls || hand.stream().anyMatch(RandomMix::takesACopy),
                    random.nextLong(),
                    faults(hand),
                    List.of());
            rounds.add(round);
            atMs = round.endMs() + (hand.isEmpty() ? QUIET_MS : REST_MS) + (rolls ? ROLLING_RESTART_MS : 0);
        }
        return rounds;
    }

    private List<Nemesis> deal() {
        if (deck.isEmpty()) {
            deck.addAll(nemeses);
            Collections.shuffle(deck, random);
        }
        int size = pick(List.of(1, 2, 2, 3, 3));
        List<Nemesis> hand = new ArrayList<>();
        for (Nemesis next : deck) {
            if (hand.size() < size && hand.stream().allMatch(held -> mix(held, next))) {
                hand.add(next);
            }
        }
        deck.removeAll(hand);
        hand.sort(Comparator.comparing(Nemesis::family).thenComparing(Comparator.naturalOrder()));
        return hand;
    }

    private static boolean mix(Nemesis one, Nemesis other) {
        return Stream.<Predicate<Nemesis>>of(RandomMix::takesACopy, RandomMix::needsTheDisk, RandomMix::setsAClock)
                        .noneMatch(claim -> claim.test(one) && claim.test(other))
                && one != Nemesis.ROLLING_RESTART
                && other != Nemesis.ROLLING_RESTART
                // A restore would undo what other faults did, and their healing.
                && one != Nemesis.ZOOKEEPER_RESTORE
                && other != Nemesis.ZOOKEEPER_RESTORE;
    }

    /** A read-only mount loses what was not written back. */
    private static boolean takesACopy(Nemesis nemesis) {
        return nemesis.family() == Nemesis.Family.DATA_LOSS
                || nemesis == Nemesis.REASSIGNMENT
                || nemesis == Nemesis.DISK_READ_ONLY;
    }

    /** A disk is in one state at a time, and files cannot be damaged on a read-only one. */
    private static boolean needsTheDisk(Nemesis nemesis) {
        return nemesis.family() == Nemesis.Family.DATA_LOSS
                || nemesis.family() == Nemesis.Family.FAILING_DISK
                || nemesis == Nemesis.DISK_SLOW;
    }

    private static boolean setsAClock(Nemesis nemesis) {
        return nemesis == Nemesis.CLOCK_JUMP || nemesis.needsFakeTime();
    }

    private List<Fault> faults(List<Nemesis> hand) {
        // A wrong clock and a low disk need that time too: for the periodic checks, and for a client's retries to run
        // out.
        boolean outlastsSession = hand.stream()
                .anyMatch(nemesis -> nemesis == Nemesis.PAUSE
                        || nemesis == Nemesis.SESSION_LOSS
                        || nemesis == Nemesis.DISK_LOW
                        || nemesis.needsFakeTime());
        long staggerMs = random.nextInt(MAX_STAGGER_MS);
        long untilMs = staggerMs * (hand.size() - 1)
                + random.nextInt(outlastsSession ? BEYOND_SESSION_MS : MIN_HOLD_MS, MAX_HOLD_MS)
                + Math.max(
                        hand.contains(Nemesis.UNREACHABLE) ? UNTIL_DEMOTED_MS : 0,
                        hand.contains(Nemesis.THIN_LINKS) ? BEYOND_TIMEOUTS_MS : 0);
        List<Fault> faults = new ArrayList<>();
        for (Nemesis nemesis : hand) {
            faults.add(new Fault(nemesis, pick(targets(nemesis)), staggerMs * faults.size(), untilMs));
        }
        return faults;
    }

    /** Whom a nemesis may strike, the most telling target first. */
    static List<Target> targets(Nemesis nemesis) {
        return switch (nemesis.family()) {
            case PROCESS ->
                List.of(
                        Target.LEADER,
                        Target.ONE,
                        Target.MINORITY,
                        Target.MAJORITY,
                        Target.ALL,
                        Target.LEADERS,
                        Target.CONTROLLER);
            case BROKER, FAILING_DISK, DATA_LOSS -> List.of(Target.LEADER, Target.FOLLOWER, Target.CONTROLLER);
            case STORE -> List.of(Target.ONE);
            case ZOOKEEPER -> List.of(Target.ONE, Target.MAJORITY, Target.ALL);
            case CLUSTER, OPERATION ->
                switch (nemesis) {
                    case ROLLING_RESTART -> List.of(Target.ALL);
                    case CLOCK_AT_START -> List.of(Target.LEADER, Target.FOLLOWER, Target.CONTROLLER);
                    case LEADER_TRANSFER -> List.of(Target.FOLLOWER);
                    default -> List.of(Target.NOBODY);
                };
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
