package io.tidemark.sim.plan;

import io.tidemark.core.io.FileOperation;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerAction;
import io.tidemark.sim.HangingPart;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.plan.OperatorRequest.Deletions.Finale;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Reads the statements of faults, as {@link SimFault#text()} writes them. The names of faults are those by which plans and scenarios
 * know them.
 */
public final class FaultText {
    private static final int ALL = 1_000;
    private static final int MOST = 999_999_999;
    private static final int MOST_BROKERS = 1_000;
    /** A process's clock stays within half of the world's. */
    private static final int MOST_MINUTES = 100 * 366 * 24 * 60;

    private static final int MOST_PPM = 500_000;

    private static final SortedMap<String, Function<Words, SimFault>> READERS = readers();

    private FaultText() {}

    /** The names of all faults, in their order. */
    public static List<String> names() {
        return List.copyOf(READERS.keySet());
    }

    /** Reads a fault up to the end of the statement; throws {@link BadStatement}. */
    public static SimFault read(Words words) {
        String name = words.next("a fault");
        Function<Words, SimFault> reader = READERS.get(name);
        if (reader == null) {
            throw words.expected("one of " + String.join(", ", READERS.keySet()), name);
        }
        SimFault fault = reader.apply(words);
        words.end();
        return fault;
    }

    private static SortedMap<String, Function<Words, SimFault>> readers() {
        SortedMap<String, Function<Words, SimFault>> readers = new TreeMap<>();
        network(readers);
        processes(readers);
        disks(readers);
        zooKeeper(readers);
        readers.put("drift", w -> new ClockFault.Drift(w.target(), w.number("ppm", -MOST_PPM, MOST_PPM), lasts(w)));
        readers.put("wall-jump", w -> new ClockFault.WallJump(w.target(), w.ms("by")));
        readers.put(
                "wrong-clock",
                w -> new ClockFault.WrongClock(w.target(), w.number("minutes", -MOST_MINUTES, MOST_MINUTES), lasts(w)));
        readers.put("transfer", w -> new OperatorRequest.Transfer(w.target()));
        readers.put("min-isr", w -> new OperatorRequest.MinIsr(w.number(1, MOST_BROKERS)));
        for (OperatorRequest.Plain request : OperatorRequest.Plain.values()) {
            readers.put(request.text(), w -> request);
        }
        readers.put(
                "autopilot-mode", w -> new OperatorRequest.AutopilotMode(w.oneOf(Mode.values(), AutopilotPlan::word)));
        readers.put("deletions", FaultText::deletions);
        readers.put("reassign", FaultText::reassign);
        readers.put("reassign-all", w -> new MoveRequest.ReassignAll(reassign(w)));
        readers.put("drain", w -> new MoveRequest.AlterBroker(BrokerAction.DRAIN, w.number(1, MOST_BROKERS)));
        readers.put("undrain", w -> new MoveRequest.AlterBroker(BrokerAction.UNDRAIN, w.number(1, MOST_BROKERS)));
        List.of(MoveRequest.Plain.values()).forEach(plain -> readers.put(plain.text(), w -> plain));
        readers.put("reassignment", w -> w.oneOf(MoveRequest.Alter.values(), MoveRequest.Alter::word));
        fleet(readers);
        tiers(readers);
        mirrors(readers);
        return Collections.unmodifiableSortedMap(readers);
    }

    private static void fleet(SortedMap<String, Function<Words, SimFault>> readers) {
        readers.put("lose", w -> new FleetFault.Lose(w.target()));
        readers.put("add", w -> new FleetFault.Add(w.target()));
        readers.put("install", w -> new FleetFault.Install(w.target(), w.number("build", 0, MOST)));
        readers.put("fill-disk", w -> new FleetFault.FillDisk(w.target(), w.number("percent", 0, 100)));
    }

    private static void tiers(SortedMap<String, Function<Words, SimFault>> readers) {
        readers.put(
                "store",
                w -> new TierFault.Outage(
                        w.oneOf(SimStore.Outage.values(), SimStore.Outage::text),
                        w.take("all") ? Optional.empty() : Optional.of(w.target()),
                        lasts(w)));
        readers.put("trim", w -> new TierFault.Trim(permille(w)));
        readers.put("tiered-topic", w -> w.oneOf(TierFault.Change.values(), TierFault.Change::word));
    }

    private static void mirrors(SortedMap<String, Function<Words, SimFault>> readers) {
        readers.put("source", w -> {
            MirrorFault.Trouble trouble = w.oneOf(MirrorFault.Trouble.values(), MirrorFault::word);
            return new MirrorFault.AtSource(trouble, trouble.lasts() ? lasts(w) : 0);
        });
        readers.put("link", w -> {
            MirrorFault.Action action = w.oneOf(MirrorFault.Action.values(), MirrorFault::word);
            return new MirrorFault.OfLink(action, action.lasts() ? lasts(w) : 0);
        });
    }

    private static SimFault deletions(Words words) {
        return new OperatorRequest.Deletions(
                positiveMs(words, "kept"),
                positiveMs(words, "wait"),
                positiveMs(words, "until"),
                words.take("then") ? words.oneOf(Finale.values(), Finale::text) : Finale.NONE);
    }

    private static MoveRequest.Reassign reassign(Words words) {
        List<Integer> to = new ArrayList<>();
        do {
            to.add(words.number(1, MOST_BROKERS));
        } while (words.hasTarget());
        return new MoveRequest.Reassign(to, words.number("throttle", 0, MOST));
    }

    private static void network(SortedMap<String, Function<Words, SimFault>> readers) {
        readers.put("cut", w -> new NetworkFault.Cut(w.link(), lasts(w)));
        readers.put("isolate", w -> new NetworkFault.Isolate(w.target(), lasts(w)));
        readers.put(
                "unreachable",
                w -> new NetworkFault.Unreachable(
                        w.target(), w.oneOf(NetworkFault.Listeners.values(), NetworkFault.Listeners::text), lasts(w)));
        readers.put("slow", w -> new NetworkFault.Slow(w.link(), positiveMs(w, "delay"), lasts(w)));
        readers.put("drop", w -> new NetworkFault.Drop(w.link(), permille(w), lasts(w)));
        readers.put(
                "duplicate", w -> new NetworkFault.Duplicate(w.link(), permille(w), positiveMs(w, "late"), lasts(w)));
        readers.put("reorder", w -> new NetworkFault.Reorder(w.link(), permille(w), lasts(w)));
        readers.put(
                "hold",
                w -> new NetworkFault.Hold(w.oneOf(MessageKind.values(), MessageKind::text), w.link(), lasts(w)));
    }

    private static void processes(SortedMap<String, Function<Words, SimFault>> readers) {
        readers.put("crash", w -> new ProcessFault.Crash(w.target(), down(w)));
        readers.put(
                "crash-in-file-call", w -> new ProcessFault.CrashInFileCall(w.target(), w.number("calls", 1, MOST)));
        readers.put("pause", w -> new ProcessFault.Pause(w.target(), lasts(w)));
        readers.put(
                "hang",
                w -> new ProcessFault.Hang(w.target(), w.oneOf(HangingPart.values(), HangingPart::text), lasts(w)));
        readers.put("stop", w -> new ProcessFault.StopCleanly(w.target(), down(w)));
    }

    private static void disks(SortedMap<String, Function<Words, SimFault>> readers) {
        readers.put("power-loss", w -> new DiskFault.PowerLoss(targets(w), down(w)));
        readers.put(
                "fail-io",
                w -> new DiskFault.FailIo(w.target(), w.oneOf(FileOperation.values(), FileOperation::specName)));
        readers.put("disk-full", w -> new DiskFault.DiskFull(w.target(), w.number("free", 0, MOST), lasts(w)));
        readers.put("slow-force", w -> new DiskFault.SlowForce(w.target(), positiveMs(w, "takes"), lasts(w)));
        readers.put("slow-io", w -> new DiskFault.SlowIo(lasts(w)));
        readers.put("wipe", w -> new DiskFault.Wipe(w.target(), down(w)));
        readers.put("flip-bits", w -> new DiskFault.FlipBits(w.target()));
    }

    private static void zooKeeper(SortedMap<String, Function<Words, SimFault>> readers) {
        readers.put("zk-cut", w -> new ZooKeeperFault.Cut(w.target(), lasts(w)));
        readers.put("zk-cut-replies", w -> new ZooKeeperFault.CutReplies(w.target(), lasts(w)));
        readers.put("zk-lose-reply", w -> new ZooKeeperFault.LoseReply(w.target()));
        readers.put("zk-expire", w -> new ZooKeeperFault.Expire(w.target()));
        readers.put("zk-expire-all", w -> new ZooKeeperFault.ExpireAll());
        readers.put("zk-stop", w -> new ZooKeeperFault.Stop(lasts(w)));
        readers.put("zk-backup", w -> new ZooKeeperFault.Backup());
        readers.put("zk-early-backup", w -> new ZooKeeperFault.EarlyBackup());
        readers.put(
                "zk-restore",
                w -> new ZooKeeperFault.Restore(
                        w.oneOf(ZooKeeperFault.Restore.Way.values(), ZooKeeperFault.Restore.Way::word), down(w)));
        readers.put("zk-pause", w -> new ZooKeeperFault.Pause(lasts(w)));
    }

    private static List<Target> targets(Words words) {
        List<Target> targets = new ArrayList<>();
        targets.add(words.target());
        while (words.hasTarget()) {
            targets.add(words.target());
        }
        return targets;
    }

    private static int permille(Words words) {
        return words.number("permille", 0, ALL);
    }

    private static int lasts(Words words) {
        return positiveMs(words, "for");
    }

    private static int down(Words words) {
        return positiveMs(words, "down");
    }

    private static int positiveMs(Words words, String label) {
        int ms = words.ms(label);
        if (ms < 0) {
            throw words.expected("a time that is not negative", ms + "ms");
        }
        return ms;
    }
}
