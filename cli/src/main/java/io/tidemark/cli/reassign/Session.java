package io.tidemark.cli.reassign;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.CopyRate;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One command's connection to the cluster and its output. A question that gets no answer fails the command. */
record Session(ClusterOptions cluster, Admin admin, Output output) {
    static final Clock CLOCK = new SystemClock();

    /** Between the two readings that a rate is made of. */
    static final Duration SAMPLE = Duration.ofSeconds(1);

    /** The cluster now. */
    ClusterLayout layout() {
        List<ReassignmentStatus> reassignments = reassignments();
        return Layouts.read(
                admin, cluster.answer("cannot describe the cluster", admin.describeCluster()), reassignments);
    }

    /** The cluster without the autopilot's open moves, which give way to a plan. */
    ClusterLayout layoutForPlanning() {
        List<ReassignmentStatus> reassignments = reassignments();
        return Layouts.readForPlanning(
                admin, cluster.answer("cannot describe the cluster", admin.describeCluster()), reassignments);
    }

    /** All that the controller knows, oldest first. */
    List<ReassignmentStatus> reassignments() {
        return cluster.answer("cannot list reassignments", admin.listReassignments()).stream()
                .sorted(Comparator.comparingLong(ReassignmentStatus::acceptedAtMs))
                .toList();
    }

    List<ReassignmentStatus> active() {
        return reassignments().stream().filter(each -> !each.state().hasEnded()).toList();
    }

    ReassignmentStatus status(String id) {
        return cluster.answer("cannot describe reassignment " + id, admin.describeReassignment(id));
    }

    /** The named reassignment; without a name the only active one of operators, else their newest. */
    ReassignmentStatus statusOrLatest(@Nullable String id) {
        if (id != null) {
            return status(id);
        }
        List<ReassignmentStatus> all =
                reassignments().stream().filter(each -> !each.isAutopilots()).toList();
        List<ReassignmentStatus> active =
                all.stream().filter(each -> !each.state().hasEnded()).toList();
        if (active.size() > 1) {
            throw new CommandFailure(
                    ExitCode.USAGE, active.size() + " reassignments are active: specify one", "tidemark reassign list");
        }
        return (active.isEmpty() ? all : active)
                .stream()
                        .reduce((older, newer) -> newer)
                        .orElseThrow(() -> new CommandFailure(
                                ExitCode.FAILED, "there is no reassignment", "tidemark reassign plan --help"));
    }

    ReassignmentStatus alter(String id, ReassignmentAction action, DryRun dryRun) {
        return cluster.answer("cannot change reassignment " + id, admin.alterReassignment(id, action, dryRun.effect()));
    }

    /** Refuses a throttle that is below the floor, or under which the moves would never catch up with their producers. */
    void requireEnough(long throttleBytesPerSecond, List<PartitionMove> moves, int batchSize, int movesPerBroker) {
        if (throttleBytesPerSecond == ReassignmentSpec.UNTHROTTLED) {
            return;
        }
        String throttle = "a throttle of " + PlanFormat.throttle(throttleBytesPerSecond);
        if (throttleBytesPerSecond < Arguments.MIN_THROTTLE_BYTES_PER_SECOND) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    throttle + " is below " + PlanFormat.throttle(Arguments.MIN_THROTTLE_BYTES_PER_SECOND),
                    "check the unit, or use --force");
        }
        ClusterLayout before = layout();
        long startNs = CLOCK.monotonicNs();
        Pause.rest(SAMPLE);
        int atOnce = movesPerBroker == ReassignmentSpec.UNCAPPED ? batchSize : Math.min(batchSize, movesPerBroker);
        long inflow = Math.round(CopyRate.bytesToKeepUp(moves, atOnce, before, layout()) / secondsSince(startNs));
        if (throttleBytesPerSecond <= inflow) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    throttle + " would never finish: one broker needs " + PlanFormat.throttle(inflow)
                            + " just to keep up with producers",
                    "use a throttle above " + PlanFormat.throttle(inflow) + ", or --force");
        }
    }

    static double secondsSince(long startNs) {
        return (CLOCK.monotonicNs() - startNs) / 1e9;
    }
}
