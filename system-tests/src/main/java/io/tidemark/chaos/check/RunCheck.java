package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.check.RunVerdict.Outcome;
import io.tidemark.chaos.check.RunVerdict.Totals;
import io.tidemark.chaos.check.TimedHistory.Write;
import io.tidemark.chaos.model.AutopilotPlan;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.ClusterView;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.OtherClientsPlan;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Promises;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.Racks;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.Throttled;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.history.Action;
import io.tidemark.history.ReadRecords;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.ReplicaComparison;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Judges a run by all the checks of docs/testing/chaos-reference.md. Throws as {@link RunFolder} does. */
public final class RunCheck {
    private static final long MS_PER_MINUTE = 60_000;
    private static final int MOST_PERCENT = 51;

    private final RunFolder folder;
    private final RunInfo run;
    private final TimedHistory history;
    private final List<FaultSpan> faults;
    private final SampleCheck samples;
    private final Availability availability;
    private final List<Host> brokers;
    private final List<Finding> findings = new ArrayList<>();
    private final List<String> shortfalls = new ArrayList<>();

    private RunCheck(RunFolder folder) {
        this.folder = folder;
        this.run = folder.run();
        this.history = TimedHistory.read(folder);
        this.faults = folder.faults();
        this.samples = new SampleCheck(run.workload(), folder.samples());
        this.availability = new Availability(history.writes());
        this.brokers = IntStream.rangeClosed(1, run.workload().brokers() + count(faults, AutopilotPlan.JOIN))
                .mapToObj(id -> new Host(Host.Role.BROKER, id))
                .toList();
    }

    /** Judges a folder whose brokers are stopped, and writes its {@code verdict.json}. Changes nothing else. */
    public static RunVerdict check(RunFolder folder) {
        RunVerdict verdict = new RunCheck(folder).judge();
        RunFolder.write(folder.verdict(), verdict);
        return verdict;
    }

    /** Reads the verdict that an earlier check wrote. */
    public static RunVerdict stored(RunFolder folder) {
        return RunFolder.read(folder.verdict(), RunVerdict.class);
    }

    private RunVerdict judge() {
        findings.addAll(new HistoryCheck(run, history).findings());
        findings.add(samples.leaders());
        checkProcesses();
        history.notes(Recording.LEFT_OUT)
                .forEach(note ->
                        shortfalls.add("a scripted fault was not injected: " + ((Action.Note) note.action()).value()));
        Map<String, Long> tiering = new LinkedHashMap<>(TierPlan.isOn(run.settings()) ? checkTier() : Map.of());
        long comparedBatches = 0;
        long recoveryMs = Outage.NEVER;
        if (history.isFinished() && history.healedNanos().isPresent()) {
            checkRecording(history.healedNanos().getAsLong());
            comparedBatches = checkReplicas(checkBucket(tiering));
            recoveryMs = checkRecovery(history.healedNanos().getAsLong());
            checkHealth(history.healedNanos().getAsLong());
        } else {
            shortfalls.add("the run ended before its final heal and read");
        }
        Totals totals = totals(comparedBatches, recoveryMs);
        checkMinimum(totals);
        List<GroupTotals> groups = run.workload().groups() ? checkGroups() : List.of();
        Map<String, Long> transactions = run.workload().transactions() ? checkTransactions() : Map.of();
        List<ClientVerdict> otherClients = run.workload().otherClients() ? checkOtherClients() : List.of();
        Map<String, Long> racks = Racks.of(run).count() > 0 ? checkRacks() : Map.of();
        Map<String, Long> quotas = run.settings().containsKey(Throttled.SETTING) ? checkQuotas() : Map.of();
        Map<String, Long> mirror = MirrorPlan.isSource(run) ? checkMirror() : Map.of();
        Map<String, Long> sendfile = checkSendfile(totals);
        Map<String, Long> security = checkSecurity();
        Map<String, Long> versions = checkVersions();
        Map<String, Long> queue = run.workload().queues() ? checkQueue() : Map.of();
        return new RunVerdict(
                outcome(),
                shortfalls,
                totals,
                gravestFirst(),
                availability.outages(faults),
                groups,
                transactions,
                otherClients,
                racks,
                quotas,
                tiering,
                mirror,
                sendfile,
                security,
                versions,
                queue);
    }

    private Totals totals(long comparedBatches, long recoveryMs) {
        return new Totals(
                history.writes().stream()
                        .filter(Write::isAcknowledged)
                        .mapToLong(Write::records)
                        .sum(),
                history.history().operations().stream()
                        .flatMap(TimedHistory::reads)
                        .mapToLong(ReadRecords::size)
                        .sum(),
                faults.size(),
                samples.leaderChanges(),
                comparedBatches,
                recoveryMs);
    }

    private Map<String, Long> checkMirror() {
        if (!Files.exists(folder.mirror().history())) {
            shortfalls.add("mirror/history.jsonl is missing");
            return Map.of();
        }
        RunCheck second = new RunCheck(folder.mirror());
        Map<String, Long> counts = second.judgeAsMirrorOf(this);
        second.findings.forEach(found -> findings.add(new Finding(
                "mirror-" + found.kind(),
                "at the mirror, " + found.meaning(),
                found.illegal(),
                found.allowed(),
                found.examples())));
        second.shortfalls.forEach(shortfall -> shortfalls.add("at the mirror, " + shortfall));
        return counts;
    }

    /** The checks of any cluster, but its records are held against the source's history. Answers the counts. */
    private Map<String, Long> judgeAsMirrorOf(RunCheck source) {
        findings.addAll(new HistoryCheck(run, history).noted());
        findings.add(samples.leaders());
        checkProcesses();
        if (!source.history.isFinished()
                || !history.isFinished()
                || history.healedNanos().isEmpty()) {
            shortfalls.add("the run ended before its final heal and read");
            return Map.of();
        }
        long healedNanos = history.healedNanos().getAsLong();
        checkRecording(healedNanos);
        long inSyncMs = samples.inSyncMs(healedNanos);
        checkRecovery(healedNanos, inSyncMs, "all in sync: " + Outage.text(inSyncMs));
        MirrorCheck.Result result = MirrorCheck.check(
                MirrorEvidence.of(source.history, source.faults, history, faults),
                run.workload().partitions());
        findings.addAll(result.findings());
        shortfalls.addAll(result.shortfalls());
        Promises.Minimum minimum = run.promises().minimum();
        require("faults", faults.size(), inRun(minimum.faultsPerMinute()));
        require("leader changes", samples.leaderChanges(), inRun(minimum.leaderChangesPerMinute()));
        Map<String, Long> counts = new LinkedHashMap<>(result.counts());
        counts.put("leader changes", (long) samples.leaderChanges());
        counts.put("batches compared", checkReplicas(Map.of()));
        counts.putAll(checkSecurity());
        counts.putAll(checkVersions());
        return Collections.unmodifiableMap(counts);
    }

    private void checkHealth(long healedNanos) {
        List<Trouble> stalls = new ArrayList<>(Stalls.of(history, availability, healedNanos));
        stalls.addAll(Stalls.of(folder.clientEvents()));
        HealthCheck.Result result = HealthCheck.check(
                folder.healthVerdicts(), stalls, Risks.of(run.workload(), samples.samples()), healedNanos);
        findings.addAll(result.findings());
        shortfalls.addAll(result.shortfalls());
    }

    private Map<String, Long> checkTier() {
        TierCheck.Result result =
                TierCheck.check(folder.tierEvents(), history, run.workload().partitions(), faults);
        findings.addAll(result.findings());
        shortfalls.addAll(result.shortfalls());
        return result.counts();
    }

    /** Adds to the counts, and answers the batches of each tiered partition. */
    private Map<TopicPartition, ReplicaComparison.Replica> checkBucket(Map<String, Long> counts) {
        if (!TierPlan.isOn(run.settings())) {
            return Map.of();
        }
        BucketCheck bucket = new BucketCheck(folder.bucket(), TierPlan.partitions(run));
        findings.addAll(bucket.findings());
        counts.putAll(bucket.counts());
        return bucket.tiers();
    }

    private Map<String, Long> checkQuotas() {
        if (!Files.exists(folder.throttled())) {
            shortfalls.add("throttled.json is missing");
            return Map.of();
        }
        Throttled throttled = RunFolder.read(folder.throttled(), Throttled.class);
        require("changes of quotas", throttled.changes(), 2);
        require("samples of throttled producers", throttled.produceSamples(), 1);
        require("samples of throttled consumers", throttled.fetchSamples(), 1);
        if (run.workload().client() == ClientKind.NATIVE) {
            require("ms throttled of Tidemark's clients", throttled.nativeMs(), 1);
        }
        if (run.workload().usesKafka()) {
            require("ms throttled of Kafka's clients", throttled.kafkaMs(), 1);
        }
        return throttled.counts();
    }

    private Map<String, Long> checkSendfile(Totals totals) {
        SendfileCheck check = SendfileCheck.of(run, samples.samples());
        if (history.isFinished()) {
            findings.add(check.finding(totals.acknowledged()));
        }
        return check.counts();
    }

    private Map<String, Long> checkSecurity() {
        if (!run.isSecure()) {
            return Map.of();
        }
        SecurityCheck check = SecurityCheck.of(folder, brokers, faults);
        findings.addAll(check.findings());
        shortfalls.addAll(Counts.missing(check.counts()));
        return check.counts();
    }

    private Map<String, Long> checkVersions() {
        if (!run.hasTwoVersions()) {
            return Map.of();
        }
        VersionCheck check = VersionCheck.of(samples.samples());
        shortfalls.addAll(check.shortfalls());
        return check.counts();
    }

    private Map<String, Long> checkRacks() {
        RackTraffic traffic = RackTraffic.of(folder.samples());
        require("bytes from followers", traffic.followerBytes(), 1);
        require("percent of bytes from the consumer's rack", traffic.ownRackPercent(), MOST_PERCENT);
        return traffic.counts();
    }

    private List<ClientVerdict> checkOtherClients() {
        OtherClientsCheck.Result result =
                OtherClientsCheck.check(folder.clientEvents(), faults, OtherClientsPlan.producerExpiration(run));
        findings.addAll(result.findings());
        shortfalls.addAll(result.shortfalls());
        return result.clients();
    }

    private Map<String, Long> checkTransactions() {
        TxnCheck.Result result = TxnCheck.check(
                folder.txnEvents(), TxnPlan.partitions(run.workload().brokers()));
        findings.addAll(result.findings());
        shortfalls.addAll(result.shortfalls());
        return result.counts();
    }

    private List<GroupTotals> checkGroups() {
        List<GroupEvent> events = folder.groupEvents();
        List<GroupCheck.Log> logs = GroupLogs.of(history, run.workload().partitions());
        List<GroupTotals> totals = new ArrayList<>();
        for (GroupPlan group : run.workload().groupPlans()) {
            long struck =
                    history.notes(Recording.COORDINATOR_FAULT + group.name()).count();
            GroupCheck.Result result = GroupCheck.check(group.name(), events, logs, struck);
            findings.addAll(result.findings());
            shortfalls.addAll(result.shortfalls());
            totals.add(result.totals());
        }
        return totals;
    }

    private Map<String, Long> checkQueue() {
        QueueCheck.Result result = QueueCheck.check(
                folder.queueEvents(),
                folder.groupEvents(),
                GroupLogs.of(history, run.workload().partitions()),
                history.notes(Recording.COORDINATOR_FAULT + QueuePlan.NAME).count());
        findings.addAll(result.findings());
        shortfalls.addAll(result.shortfalls());
        return result.counts();
    }

    private List<Finding> gravestFirst() {
        return findings.stream()
                .filter(finding -> finding.illegal() + finding.allowed() > 0)
                .sorted(Comparator.comparing((Finding finding) -> finding.illegal() == 0)
                        .thenComparing(Finding::kind))
                .toList();
    }

    private Outcome outcome() {
        if (findings.stream().anyMatch(finding -> finding.illegal() > 0)) {
            return Outcome.FAILED;
        }
        return shortfalls.isEmpty() ? Outcome.PASSED : Outcome.INCONCLUSIVE;
    }

    /** An interrupt leaves the faults in force unrecorded, and the brokers are killed after it: then nobody can be blamed. */
    private void checkProcesses() {
        Excuses excuses = new Excuses(faults);
        ProcessCheck processes = new ProcessCheck(folder, excuses, run.hasTwoVersions());
        List<Host> logged = brokersWith(folder::log);
        Stream.of(
                        samples.highWatermarks(excuses).allowedIf(mayLose()),
                        processes.exits(),
                        processes.logErrors(logged),
                        processes.committedCuts(logged).allowedIf(mayLose()))
                .forEach(finding -> findings.add(finding.allowedIf(!history.isFinished())));
    }

    /** A file that lacks its last lines still parses, and those may be the ones that fail the run. */
    private void checkRecording(long healedNanos) {
        if (Files.exists(folder.ednHistory())) {
            require("events in history.jsonl", history.history().eventCount(), folder.ednEvents());
        } else {
            shortfalls.add("history.edn is missing");
        }
        require(
                "faults in faults.jsonl",
                faults.size(),
                history.history().notes().stream()
                        .filter(note -> note.action().f().startsWith(Recording.STOP))
                        .count());
        require(
                "final stops of brokers in exits.jsonl",
                folder.exits().stream()
                        .filter(exit -> exit.timeNanos() > healedNanos)
                        .map(ProcessExit::host)
                        .filter(brokers::contains)
                        .distinct()
                        .count(),
                (long) brokers.size() - count(faults, AutopilotPlan.LOSS));
    }

    private static int count(List<FaultSpan> faults, String nemesis) {
        return (int)
                faults.stream().filter(fault -> fault.nemesis().equals(nemesis)).count();
    }

    private boolean mayLose() {
        return run.promises().durability() == Promises.Durability.MAY_LOSE;
    }

    /** Answers the number of batches compared. */
    private long checkReplicas(Map<TopicPartition, ReplicaComparison.Replica> tiers) {
        if (!brokersWith(folder::data).equals(brokers)) {
            return 0;
        }
        ClusterView view = samples.lastView();
        if (!view.isLevelSince(0)) {
            shortfalls.add("some replicas lagged at the end and were only partly compared");
        }
        ReplicaCheck.Result result = ReplicaCheck.compare(folder, run.workload().partitions(), view, tiers);
        findings.addAll(result.findings());
        return result.batches();
    }

    /** Answers the recovery time in milliseconds. */
    private long checkRecovery(long healedNanos) {
        long inSyncMs = samples.inSyncMs(healedNanos);
        long writableMs = availability.nextAckMs(healedNanos);
        long recoveryMs = Collections.max(List.of(inSyncMs, writableMs), Outage.BY_LENGTH);
        checkRecovery(
                healedNanos,
                recoveryMs,
                "all in sync: " + Outage.text(inSyncMs) + ", all writable: " + Outage.text(writableMs));
        findings.add(samples.lateCopies(healedNanos));
        return recoveryMs;
    }

    private void checkRecovery(long healedNanos, long recoveryMs, String times) {
        long limitMs = run.promises().recoveryMs();
        if (Outage.BY_LENGTH.compare(recoveryMs, limitMs) > 0) {
            String text = times + ", limit: " + Outage.text(limitMs);
            findings.add(Finding.of(
                    "not-recovered",
                    "the cluster did not recover in time after the final heal",
                    List.of(Example.of(healedNanos, text))));
        }
    }

    private void checkMinimum(Totals totals) {
        Promises.Minimum minimum = run.promises().minimum();
        require("faults", totals.faults(), inRun(minimum.faultsPerMinute()));
        require("acknowledged records", totals.acknowledged(), minimum.acknowledgedRecords());
        require("leader changes", totals.leaderChanges(), inRun(minimum.leaderChangesPerMinute()));
    }

    private long inRun(int perMinute) {
        return (perMinute * run.durationMs() + MS_PER_MINUTE - 1) / MS_PER_MINUTE;
    }

    private void require(String what, long seen, long needed) {
        if (seen < needed) {
            shortfalls.add(what + ": " + seen + ", needed: " + needed);
        }
    }

    /** The brokers for which that file exists; each other one is a shortfall. */
    private List<Host> brokersWith(Function<Host, Path> file) {
        List<Host> present = new ArrayList<>();
        for (Host broker : brokers) {
            if (Files.exists(file.apply(broker))) {
                present.add(broker);
            } else {
                shortfalls.add(folder.root().relativize(file.apply(broker)) + " is missing");
            }
        }
        return present;
    }
}
