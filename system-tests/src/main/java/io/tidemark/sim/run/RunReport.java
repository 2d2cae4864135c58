package io.tidemark.sim.run;

import io.tidemark.sim.autopilot.AutopilotCoverage;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.groups.Coverage;
import io.tidemark.sim.mirror.MirrorCoverage;
import io.tidemark.sim.queue.QueueCoverage;
import io.tidemark.sim.tier.TierCoverage;
import io.tidemark.sim.txn.TxnCoverage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What came of many runs.
 *
 * @param runs that were made
 * @param sum of all runs
 * @param violations in the order of their seeds
 * @param elapsed by the wall clock
 */
public record RunReport(long runs, RunCounts sum, List<SeedResult> violations, Duration elapsed) {
    private static final double NS_PER_S = 1e9;

    /** So many runs with groups, transactions, quotas or tiered topics show everything that is counted of them. */
    private static final int RUNS_FOR_COVERAGE = 50;

    /** Runs with a mirror differ more from each other. */
    private static final int MIRROR_RUNS_FOR_COVERAGE = 200;

    /**
     * What runs have to show on average, lest many runs show nothing.
     *
     * @param crashesOrCuts together
     */
    public record Floors(int events, int acknowledged, int crashesOrCuts, int leaderChanges) {
        /** Of runs of the ordinary mix. */
        public static final Floors ORDINARY = new Floors(1_000, 50, 3, 2);
    }

    public RunReport {
        violations = List.copyOf(violations);
    }

    /** By the wall clock. */
    public double runsPerSecond() {
        return runs * NS_PER_S / Math.max(1, elapsed.toNanos());
    }

    /** One of the sums, for one run. */
    public double mean(long ofAllRuns) {
        return runs == 0 ? 0 : (double) ofAllRuns / runs;
    }

    /** Each floor that the means do not reach and each cap that an excuse exceeds, in words; empty if the runs were worth their time. */
    public List<String> missed(Floors floors) {
        List<String> missed = new ArrayList<>();
        compare(missed, "events", sum.events(), floors.events());
        compare(missed, "acknowledged records", sum.acknowledged(), floors.acknowledged());
        compare(missed, "crashes or cuts", sum.crashes() + sum.cuts(), floors.crashesOrCuts());
        compare(missed, "leader changes", sum.leaderChanges(), floors.leaderChanges());
        if (sum.groups().getOrDefault(Coverage.RUNS, 0L) >= RUNS_FOR_COVERAGE) {
            Stream.of(Coverage.values())
                    .filter(what -> what != Coverage.EXCUSED && !sum.groups().containsKey(what))
                    .forEach(what -> missed.add("no " + what.text()));
        }
        if (sum.transactions().getOrDefault(TxnCoverage.RUNS, 0L) >= RUNS_FOR_COVERAGE) {
            Stream.of(TxnCoverage.values())
                    .filter(what -> !what.needsDisaster() && !sum.transactions().containsKey(what))
                    .forEach(what -> missed.add("no " + what.text()));
        }
        if (sum.tiers().getOrDefault(TierCoverage.RUNS, 0L) >= RUNS_FOR_COVERAGE) {
            Stream.of(TierCoverage.values())
                    .filter(what -> !sum.tiers().containsKey(what))
                    .forEach(what -> missed.add("no " + what.text()));
        }
        if (sum.mirrors().getOrDefault(MirrorCoverage.RUNS, 0L) >= MIRROR_RUNS_FOR_COVERAGE) {
            Stream.of(MirrorCoverage.values())
                    .filter(what -> !sum.mirrors().containsKey(what))
                    .forEach(what -> missed.add("no " + what.text()));
        }
        missed.addAll(QueueCoverage.missed(sum.queues()));
        missed.addAll(AutopilotCoverage.missed(sum.autopilot()));
        if (sum.quotas().runs() >= RUNS_FOR_COVERAGE
                && Math.min(sum.quotas().throttledProduce(), sum.quotas().throttledFetch()) == 0) {
            missed.add("no throttled produce, or no throttled fetch");
        }
        Stream.of(Excuse.values())
                .filter(excuse -> excuse.exceedsCap(sum.judged().uses(excuse), runs))
                .forEach(excuse -> missed.add(sum.judged().uses(excuse) + " of " + runs + " runs were excused by "
                        + excuse + ", whose cap is " + excuse.capPercent() + " %"));
        return missed;
    }

    private void compare(List<String> missed, String what, long ofAllRuns, int floor) {
        if (mean(ofAllRuns) < floor) {
            missed.add(String.format(
                    Locale.ROOT, "%.1f %s a run, and %d are needed to show anything", mean(ofAllRuns), what, floor));
        }
    }
}
