package io.tidemark.sim.run;

import io.tidemark.core.io.FaultRule;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.LinkFaults;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.SimZooKeeperBackups;
import io.tidemark.sim.TimeSearches;
import io.tidemark.sim.autopilot.AutopilotSwitch;
import io.tidemark.sim.autopilot.Fleet;
import io.tidemark.sim.mirror.MirrorWorkload;
import io.tidemark.sim.plan.ClockFault;
import io.tidemark.sim.plan.DiskFault;
import io.tidemark.sim.plan.FleetFault;
import io.tidemark.sim.plan.MirrorFault;
import io.tidemark.sim.plan.MoveRequest;
import io.tidemark.sim.plan.NetworkFault;
import io.tidemark.sim.plan.OperatorRequest;
import io.tidemark.sim.plan.ProcessFault;
import io.tidemark.sim.plan.SimFault;
import io.tidemark.sim.plan.Target;
import io.tidemark.sim.plan.TierFault;
import io.tidemark.sim.plan.TimedFault;
import io.tidemark.sim.plan.ZooKeeperFault;
import io.tidemark.sim.tier.TierWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/**
 * Lets the faults of a plan strike at their times, and ends those that last. A fault whose target nobody is at that moment, or which
 * is of no effect, is no fault and is not counted.
 */
final class FaultStriker {
    private final SimWorld world;
    private final SimCluster cluster;
    private final Optional<TierWorkload> tiers;
    private final Optional<MirrorWorkload> mirrors;
    private final Optional<Fleet> fleet;
    private final ClusterLevers levers;
    private final Roles roles;
    private final Reassigner reassigner;
    private final SimZooKeeperBackups backups;
    private final TroubledLinks links;
    private final ServingCheck serving;
    private final List<Cancellable> timers = new ArrayList<>();
    private final List<Runnable> ends = new ArrayList<>();
    private int crashes;
    private int cuts;
    private int others;

    FaultStriker(
            SimWorld world,
            SimCluster cluster,
            Optional<TierWorkload> tiers,
            Optional<MirrorWorkload> mirrors,
            Optional<Fleet> fleet) {
        this.fleet = fleet;
        this.tiers = tiers;
        this.mirrors = mirrors;
        this.world = world;
        this.cluster = cluster;
        this.levers = new ClusterLevers(cluster);
        this.reassigner = new Reassigner(cluster, fleet.map(Fleet::listener).orElse(Reassigner.Listener.NONE));
        this.backups = new SimZooKeeperBackups(cluster);
        this.roles = new Roles(cluster, levers);
        this.links = new TroubledLinks(cluster::disturb);
        this.serving = new ServingCheck(cluster, levers, roles, fleet);
        // A mirror begins leader epochs for reasons of its own, so no fault is alone.
        mirrors.ifPresent(workload -> serving.end());
    }

    /** Sets the timers of all faults, from this moment on. */
    void begin(List<TimedFault> faults) {
        for (TimedFault timed : faults) {
            timers.add(world.scheduler().schedule(Duration.ofMillis(timed.atMs()), () -> strike(timed.fault())));
        }
    }

    /** Nothing strikes any more, and what lasts is over; processes that are gone stay so. */
    void end() {
        serving.end();
        timers.forEach(Cancellable::cancel);
        List<Runnable> open = List.copyOf(ends);
        ends.clear();
        open.forEach(Runnable::run);
        reassigner.keepResuming();
    }

    /** For a healed cluster: has an operator deal with a flipped bit in a last copy. Lets time pass. */
    void repairDamage() {
        new LastCopyOperator(cluster, reassigner).repair();
    }

    /** Whether reassignments have ended and left nothing behind, and cleanup runs again after a restore. */
    boolean isOperatorDone() {
        return reassigner.isDone() && backups.isConfirmed();
    }

    int crashes() {
        return crashes;
    }

    int cuts() {
        return cuts;
    }

    int others() {
        return others;
    }

    private void strike(SimFault fault) {
        world.note(() -> "fault: " + fault.text());
        serving.before(fault);
        backups.witnesses().before(fault);
        fleet.ifPresent(machines -> machines.before(fault));
        if (fault instanceof NetworkFault network) {
            onNetwork(network);
        } else if (fault instanceof ProcessFault process) {
            onProcess(process);
        } else if (fault instanceof DiskFault disk) {
            onDisk(disk);
        } else if (fault instanceof ZooKeeperFault zooKeeper) {
            onZooKeeper(zooKeeper);
        } else if (fault instanceof ClockFault clock) {
            onClock(clock);
        } else if (fault instanceof OperatorRequest request) {
            onRequest(request);
        } else if (fault instanceof MoveRequest request) {
            onMove(request);
        } else if (fault instanceof FleetFault change) {
            fleet.ifPresent(machines -> roles.broker(change.who()).ifPresent(id -> {
                others++;
                machines.strike(change, id);
            }));
        } else if (fault instanceof TierFault tier) {
            tiers.ifPresent(workload -> onTier(tier, workload));
        } else if (fault instanceof MirrorFault mirror) {
            mirrors.ifPresent(workload -> {
                others++;
                lasting(fault, workload.strike(mirror));
            });
        }
    }

    private void onTier(TierFault fault, TierWorkload workload) {
        if (fault instanceof TierFault.Outage outage) {
            OptionalInt broker = outage.who().map(roles::broker).orElseGet(OptionalInt::empty);
            if (broker.isPresent() || outage.who().isEmpty()) {
                others++;
                lasting(fault, workload.store().fail(outage.kind(), broker));
            }
        } else if (fault instanceof TierFault.Trim trim) {
            workload.operator().trim(trim.permille());
        } else if (fault instanceof TierFault.Change change) {
            workload.operator().change(change);
        }
    }

    private void onMove(MoveRequest request) {
        if (request instanceof MoveRequest.Reassign reassign) {
            others++;
            reassigner.reassign(reassign.to(), reassign.bytesPerSecond());
        } else if (request instanceof MoveRequest.ReassignAll all) {
            others++;
            reassigner.reassignAll(all.each().to(), all.each().bytesPerSecond());
        } else if (request instanceof MoveRequest.Alter alter) {
            reassigner.alter(alter.action());
        } else if (request instanceof MoveRequest.AlterBroker alter) {
            reassigner.alterBroker(alter.brokerId(), alter.action());
        } else if (request == MoveRequest.Plain.ADD_PARTITION) {
            reassigner.addPartition();
        } else if (request == MoveRequest.Plain.ELECT_PREFERRED) {
            reassigner.electPreferred();
        } else if (request == MoveRequest.Plain.RESIGN) {
            reassigner.resignController();
        }
    }

    private void onNetwork(NetworkFault fault) {
        if (fault instanceof NetworkFault.Isolate isolate) {
            running(isolate.who(), id -> lasting(fault, isolate(id)));
            return;
        }
        if (fault instanceof NetworkFault.Unreachable unreachable) {
            running(unreachable.who(), id -> {
                cuts++;
                lasting(fault, cluster.network().block(id, unreachable.listeners()::takes));
            });
        } else if (fault instanceof NetworkFault.OnLink onLink) {
            OptionalInt from = roles.resolve(onLink.link().from());
            OptionalInt to = roles.resolve(onLink.link().to());
            if (isLink(from, to)) {
                count(onLink.faults());
                lasting(fault, links.trouble(from.getAsInt(), to.getAsInt(), onLink.faults()));
            }
        } else if (fault instanceof NetworkFault.Hold hold) {
            OptionalInt from = roles.resolve(hold.link().from());
            OptionalInt to = roles.resolve(hold.link().to());
            if (isLink(from, to)) {
                others++;
                lasting(fault, levers.hold(hold.kind(), from.getAsInt(), to.getAsInt()));
            }
        }
    }

    private static boolean isLink(OptionalInt from, OptionalInt to) {
        return from.isPresent() && to.isPresent() && from.getAsInt() != to.getAsInt();
    }

    private void count(LinkFaults faults) {
        if (faults.cut()) {
            cuts++;
        } else {
            others++;
        }
    }

    private Runnable isolate(int id) {
        cuts++;
        LinkFaults cut = LinkFaults.NONE.withCut();
        List<Runnable> healed = new ArrayList<>();
        for (int other : cluster.brokerIds()) {
            if (other != id) {
                healed.add(links.trouble(id, other, cut));
                healed.add(links.trouble(other, id, cut));
            }
        }
        return () -> healed.forEach(Runnable::run);
    }

    private void onProcess(ProcessFault fault) {
        if (fault instanceof ProcessFault.Crash crash) {
            running(crash.who(), id -> {
                crashes++;
                cluster.crash(id);
                startLater(id, fault.lastsMs());
            });
        } else if (fault instanceof ProcessFault.StopCleanly stop) {
            running(stop.who(), id -> {
                others++;
                cluster.stopCleanly(id);
                startLater(id, fault.lastsMs());
            });
        } else if (fault instanceof ProcessFault.CrashInFileCall crash) {
            running(crash.who(), id -> {
                crashes++;
                cluster.machine(id).crashInFileCall(crash.calls());
            });
        } else if (fault instanceof ProcessFault.Pause pause) {
            lasting(fault, pause.who(), levers::pause);
        } else if (fault instanceof ProcessFault.Hang hang) {
            lasting(fault, hang.who(), id -> cluster.machine(id).running().hang(hang.part()));
        }
    }

    private void onDisk(DiskFault fault) {
        if (fault instanceof DiskFault.PowerLoss loss) {
            losePower(loss);
        } else if (fault instanceof DiskFault.Wipe wipe) {
            running(wipe.who(), id -> {
                crashes++;
                cluster.wipe(id);
                startLater(id, fault.lastsMs());
            });
        } else if (fault instanceof DiskFault.FailIo fail) {
            once(
                    fail.who(),
                    id -> cluster.machine(id)
                            .failIo(FaultRule.failing(fail.operation(), "*").times(1)));
        } else if (fault instanceof DiskFault.DiskFull full) {
            lasting(fault, full.who(), id -> {
                cluster.machine(id).diskFull(full.freeBytes());
                return () -> cluster.machine(id).roomOnDisk();
            });
        } else if (fault instanceof DiskFault.SlowForce slow) {
            lasting(fault, slow.who(), id -> {
                cluster.machine(id).slowForces(Duration.ofMillis(slow.forceMs()));
                return () -> cluster.machine(id).slowForces(Duration.ZERO);
            });
        } else if (fault instanceof DiskFault.SlowIo) {
            others++;
            cluster.hosts().values().forEach(host -> host.slowIo(true));
            lasting(fault, () -> cluster.hosts().values().forEach(host -> host.slowIo(false)));
        } else if (fault instanceof DiskFault.FlipBits flip) {
            once(flip.who(), cluster::flipBit);
        }
    }

    private void losePower(DiskFault.PowerLoss loss) {
        // All are found before the first is struck: the leader's end would make somebody else the leader.
        List<Integer> machines = loss.who().stream()
                .map(roles::broker)
                .filter(OptionalInt::isPresent)
                .map(OptionalInt::getAsInt)
                .distinct()
                .toList();
        machines.forEach(id -> losePower(id, loss.lastsMs()));
    }

    private void onZooKeeper(ZooKeeperFault fault) {
        switch (fault) {
            case ZooKeeperFault.Cut cut ->
                running(cut.who(), id -> {
                    cuts++;
                    lasting(fault, levers.cutFromZooKeeper(id));
                });
            case ZooKeeperFault.CutReplies cut ->
                running(cut.who(), id -> {
                    cuts++;
                    lasting(fault, levers.cutZooKeeperReplies(id));
                });
            case ZooKeeperFault.LoseReply lose -> once(lose.who(), cluster::loseZooKeeperReply);
            case ZooKeeperFault.Expire expire -> once(expire.who(), cluster::expireSession);
            default -> {
                others++;
                cluster.brokerIds().forEach(backups.witnesses()::strikes);
                onEnsemble(fault);
            }
        }
    }

    private void onEnsemble(ZooKeeperFault fault) {
        if (fault instanceof ZooKeeperFault.ExpireAll) {
            levers.expireAllSessions();
        } else if (fault instanceof ZooKeeperFault.Stop) {
            lasting(fault, levers.stopZooKeeper());
        } else if (fault instanceof ZooKeeperFault.Pause) {
            lasting(fault, levers.pauseZooKeeper());
        } else if (fault instanceof ZooKeeperFault.Backup) {
            backups.backup();
        } else if (fault instanceof ZooKeeperFault.Restore restore && backups.hasBackup()) {
            onRestore(restore);
        }
    }

    /** Carries out a {@link ZooKeeperFault.EarlyBackup}. */
    void backUpEarly() {
        backups.backup();
    }

    private void onRestore(ZooKeeperFault.Restore restore) {
        if (restore.way() != ZooKeeperFault.Restore.Way.RUNNING) {
            SeededRandomness chance = world.fork("restore/" + others);
            for (int id : cluster.brokerIds()) {
                crashes += cluster.isRunning(id) ? 1 : 0;
                cluster.crash(id);
                startLater(id, 1 + chance.nextInt(restore.lastsMs() + 1));
            }
        }
        if (restore.way() == ZooKeeperFault.Restore.Way.UNANNOUNCED) {
            backups.restore();
        } else if (restore.way() == ZooKeeperFault.Restore.Way.OUTDATED) {
            backups.restoreOutdated();
        } else {
            backups.restoreAndAnnounce();
        }
    }

    private void onClock(ClockFault fault) {
        if (fault instanceof ClockFault.Drift drift) {
            lasting(fault, drift.who(), id -> levers.driftClock(id, drift.ppm()));
        } else if (fault instanceof ClockFault.WallJump jump) {
            once(jump.who(), id -> levers.jumpWallClock(id, jump.byMs()));
        } else if (fault instanceof ClockFault.WrongClock wrong) {
            roles.broker(wrong.who()).ifPresent(id -> {
                others++;
                lasting(fault, cluster.machine(id).stepClock(Duration.ofMinutes(wrong.minutes())));
            });
        }
    }

    private void onRequest(OperatorRequest request) {
        if (request instanceof OperatorRequest.Transfer transfer) {
            once(transfer.to(), cluster::transferLeader);
        } else if (request instanceof OperatorRequest.MinIsr minIsr) {
            others++;
            levers.minInsyncReplicas(minIsr.replicas());
        } else if (request instanceof OperatorRequest.AutopilotMode change) {
            AutopilotSwitch.askFor(cluster, change.mode());
        } else if (request == OperatorRequest.Plain.ALLOW_UNCLEAN) {
            levers.allowUnclean();
        } else if (request == OperatorRequest.Plain.ELECT_UNCLEAN) {
            levers.electUnclean();
        } else if (request == OperatorRequest.Plain.SEARCH_BY_TIME) {
            TimeSearches.run(cluster);
        }
    }

    private void once(Target target, IntConsumer strike) {
        running(target, id -> {
            others++;
            strike.accept(id);
        });
    }

    private void lasting(SimFault fault, Target target, IntFunction<Runnable> strike) {
        running(target, id -> {
            others++;
            lasting(fault, strike.apply(id));
        });
    }

    private void running(Target target, IntConsumer strike) {
        OptionalInt broker = roles.broker(target);
        if (broker.isPresent() && cluster.isRunning(broker.getAsInt())) {
            backups.witnesses().strikes(broker.getAsInt());
            strike.accept(broker.getAsInt());
        }
    }

    /** It is over after its time, or with all others. */
    private void lasting(SimFault fault, Runnable over) {
        ends.add(over);
        timers.add(world.scheduler().schedule(Duration.ofMillis(fault.lastsMs()), () -> {
            if (ends.remove(over)) {
                over.run();
            }
        }));
    }

    /** What a process had not forced is lost also after its end. */
    private void losePower(int id, int downMs) {
        if (cluster.isRunning(id)) {
            crashes++;
        }
        cluster.powerLoss(id);
        startLater(id, downMs);
    }

    /** A process that takes its time to stop is followed by the next one after as long again. */
    private void startLater(int id, int downMs) {
        timers.add(world.scheduler().schedule(Duration.ofMillis(downMs), () -> {
            if (cluster.isStopping(id)) {
                startLater(id, downMs);
            } else if (!cluster.isRunning(id)) {
                cluster.start(id);
            }
        }));
    }
}
