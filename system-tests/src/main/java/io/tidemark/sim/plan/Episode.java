package io.tidemark.sim.plan;

import static io.tidemark.sim.plan.Target.Role.CONTROLLER;

import io.tidemark.sim.MessageKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Faults that strike together around one of the moments at which replication is delicate: a change of leaders, a return to the
 * in-sync set, a new registration, the loss of the last copies. Independent faults meet in such a window of milliseconds once in
 * millions of runs. Who plays which part, the times, and which of the faults strike at all are drawn; no episode knows which
 * rules the brokers keep.
 */
final class Episode {
    private static final int LEFT_OUT_ONE_IN = 4;
    private static final List<Consumer<Episode>> KINDS = List.of(
            Episode::leadersChange,
            Episode::laggardMeetsNewLeader,
            Episode::proposalIsLate,
            Episode::controllerIsBehind,
            Episode::pushOutlivesProcess,
            Episode::writeOutlivesController,
            Episode::copiesFall);

    private final Draw draw;
    private final List<TimedFault> faults = new ArrayList<>();

    /** Asked to lead when the episode begins. */
    private final Target first;

    private final Target second;
    private final Target third;
    private long nowMs;

    private Episode(Draw draw, long atMs) {
        this.draw = draw;
        this.nowMs = atMs;
        List<Target> brokers = new ArrayList<>();
        for (int id = 1; id <= draw.shape().brokers(); id++) {
            brokers.add(draw.chance().nextInt(id), new Target.Host(id));
        }
        this.first = brokers.get(0);
        this.second = brokers.get(1);
        this.third = brokers.get(2);
    }

    /** One that begins at that time, in a cluster of three brokers or more. */
    static Episode draw(Draw draw, long atMs) {
        Episode episode = new Episode(draw, atMs);
        episode.strike(new OperatorRequest.Transfer(episode.first));
        episode.pass(episode.moment());
        draw.chance().pick(KINDS).accept(episode);
        return episode;
    }

    List<TimedFault> faults() {
        return List.copyOf(faults);
    }

    /** When its last fault strikes. */
    long endMs() {
        return nowMs;
    }

    /** Leadership moves away and back while followers are at different offsets and the old leader hears late. */
    private void leadersChange() {
        int apartMs = someWrites();
        int awayMs = draw.chance().oneIn(2) ? moment() : someWrites();
        perhaps(hold(MessageKind.FETCH_ANSWER, first, second, apartMs + awayMs));
        if (draw.chance().oneIn(2)) {
            strike(hold(MessageKind.FETCH, third, first, apartMs + awayMs + someWrites()));
        }
        pass(apartMs);
        perhaps(hold(MessageKind.PUSH, CONTROLLER, first, awayMs + moment()));
        strike(new OperatorRequest.Transfer(second));
        pass(awayMs);
        perhaps(hold(MessageKind.FETCH_ANSWER, first, third, someWrites() + someWrites()));
        strike(new OperatorRequest.Transfer(first));
    }

    /** A replica that is out of sync fetches from a new leader whose high watermark is behind. */
    private void laggardMeetsNewLeader() {
        int outMs = beyondLag();
        strike(hold(MessageKind.FETCH_ANSWER, first, third, outMs + someWrites()));
        pass(outMs);
        perhaps(hold(MessageKind.FETCH, first, second, someWrites()));
        perhaps(hold(MessageKind.FETCH_ANSWER, second, third, someWrites()));
        strike(draw.chance().oneIn(3) ? draw.death(first, draw.downMs()) : new OperatorRequest.Transfer(second));
    }

    /** A replica returns, and fails again while the proposal for it, or the answer, is on its way. */
    private void proposalIsLate() {
        int outMs = beyondLag();
        int lateMs = someWrites() + someWrites();
        if (draw.chance().oneIn(2)) {
            strike(hold(MessageKind.FETCH, second, first, outMs + lateMs));
        }
        strike(hold(MessageKind.FETCH, third, first, outMs + moment()));
        pass(outMs);
        if (draw.chance().oneIn(3)) {
            strike(hold(MessageKind.PROPOSE_ANSWER, CONTROLLER, first, lateMs));
            perhaps(hold(MessageKind.PUSH, CONTROLLER, first, lateMs));
        } else {
            strike(hold(MessageKind.PROPOSE, first, CONTROLLER, lateMs));
        }
        pass(moment() + moment());
        perhaps(hold(MessageKind.FETCH_ANSWER, first, third, lateMs));
        if (draw.chance().oneIn(2)) {
            strike(draw.death(third, moment()));
        }
    }

    /** A replica returns under a registration that the controller has not seen yet, and requests are repeated late. */
    private void controllerIsBehind() {
        int outMs = beyondLag();
        int blindMs = someWrites() + someWrites();
        strike(hold(MessageKind.FETCH, third, first, outMs + blindMs));
        pass(outMs);
        strike(new ZooKeeperFault.CutReplies(CONTROLLER, blindMs + someWrites()));
        perhaps(new ZooKeeperFault.Expire(third));
        pass(blindMs - 1);
        perhaps(new NetworkFault.Duplicate(
                new Link(first, CONTROLLER), 1_000, draw.shape().times().sessionMs(), someWrites()));
        pass(moment());
        perhaps(hold(
                MessageKind.FETCH_ANSWER, first, third, draw.shape().times().sessionMs()));
    }

    /** What the controller tells a broker that has registered anew arrives after that process has ended. */
    private void pushOutlivesProcess() {
        int livesMs = someWrites() + someWrites();
        strike(hold(MessageKind.PUSH, CONTROLLER, first, livesMs + someWrites()));
        perhaps(new ZooKeeperFault.Expire(first));
        pass(livesMs);
        strike(draw.death(first, moment()));
    }

    /** What a controller writes reaches ZooKeeper after its process has ended, about when another takes its office. */
    private void writeOutlivesController() {
        int livesMs = moment();
        strike(new ZooKeeperFault.Cut(CONTROLLER, livesMs + someWrites()));
        strike(new OperatorRequest.Transfer(second));
        pass(livesMs);
        strike(new ProcessFault.Crash(CONTROLLER, someWrites() + draw.downMs()));
    }

    /** One replica after the other ends, the leader last, and they come back in any order. */
    private void copiesFall() {
        perhaps(draw.death(third, draw.downMs()));
        pass(someWrites());
        perhaps(draw.death(second, draw.downMs()));
        pass(someWrites());
        if (draw.chance().oneIn(3)) {
            strike(new OperatorRequest.MinIsr(1));
            pass(someWrites());
        }
        strike(draw.death(first, draw.downMs()));
    }

    private static SimFault hold(MessageKind kind, Target from, Target to, int lastsMs) {
        return new NetworkFault.Hold(kind, new Link(from, to), lastsMs);
    }

    private void strike(SimFault fault) {
        faults.add(new TimedFault(nowMs, fault));
    }

    private void perhaps(SimFault fault) {
        if (!draw.chance().oneIn(LEFT_OUT_ONE_IN)) {
            strike(fault);
        }
    }

    private void pass(int ms) {
        nowMs += ms;
    }

    /** Milliseconds for a few round trips. */
    private int moment() {
        return draw.between(5, 40);
    }

    /** Milliseconds in which clients write a few batches. */
    private int someWrites() {
        return draw.between(50, 200);
    }

    /** Milliseconds after which a follower that does not fetch has probably left the in-sync set. */
    private int beyondLag() {
        int lagMs = draw.shape().times().lagMs();
        return draw.between(lagMs + lagMs / 4, 2 * lagMs);
    }
}
