package io.tidemark.bench.compare;

import io.tidemark.bench.compare.JobRunner.Run;
import io.tidemark.bench.disk.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The phases: which clusters run, and in which order their jobs do. The systems swap places in each repetition. */
final class Comparison {
    /** The compilers' share is taken over whole passes through the loads, which last at least this long together. */
    private static final int WARM_UP_ROUND_SECONDS = 30;

    /** Names the second client, which all systems share. */
    private static final String PRODUCERS = "producers";

    private final Settings settings;
    private final Workload workload;
    private final Instruments instruments;
    private final Results results;
    private final Tool tool;
    private final Path logs;
    private final Map<String, Client> clients = new HashMap<>();
    private final Map<String, JobRunner> running = new TreeMap<>();
    /** By job and system: the latest records per second. */
    private final Map<Job, Map<String, Double>> rates = new EnumMap<>(Job.class);
    /** Also read by the shutdown hook. */
    private final List<Contender> started = new CopyOnWriteArrayList<>();

    /** A phase, or one system's share of it. */
    private interface Part {
        void run() throws IOException, InterruptedException;
    }

    Comparison(Settings settings, Instruments instruments, Results results) throws IOException {
        this.settings = settings;
        this.workload = settings.workload();
        this.instruments = instruments;
        this.results = results;
        this.logs = Files.createDirectories(settings.directory().resolve("logs"));
        this.tool = new Tool(logs);
    }

    /** Runs everything. Whatever happens, no process that it started outlives this one. */
    void run() throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::killAll, "compare-killer"));
        for (Phase phase : Phase.values()) {
            List<Job> jobs = Row.jobs(settings.rows(), phase);
            if (!jobs.isEmpty()) {
                long startNs = instruments.clock().monotonicNs();
                survive(phase, "all", () -> run(phase, jobs));
                System.err.printf("compare: %s took %.0f s%n", phase.key(), instruments.secondsSince(startNs));
            }
        }
        stopAll();
        if (!settings.keep() && !results.hasFailure()) {
            Workspace.remove(settings.clusters());
        }
    }

    private void run(Phase phase, List<Job> jobs) throws IOException, InterruptedException {
        for (String system : List.copyOf(running.keySet())) {
            if (!phase.keepsClusters() || !phase.runsOn(system)) {
                stop(system);
            }
        }
        deleteLargeTopics();
        switch (phase) {
            case COLD -> cold(jobs);
            case STEADY -> warm(phase, jobs, workload.warmUpLimit());
            case COLD_DISK, TLS, SYNC, TIERING -> warm(phase, jobs, workload.briefWarmUp());
            case RECOVERY -> recovery(jobs);
            case FAILOVER -> failover(jobs);
            case THREADS -> threads(jobs);
        }
    }

    /** If the part fails, that is a sample, and the run goes on without the clusters and loads that the part has left. */
    private void survive(Phase phase, String system, Part part) throws IOException, InterruptedException {
        try {
            part.run();
        } catch (IOException | RuntimeException e) {
            tool.requireOpen();
            JobFailure failure = e instanceof JobFailure known ? known : new JobFailure(e.toString());
            results.add(Sample.failed(new Sample.Id(phase, system, Job.REST_OF_PHASE, 0), failure));
            for (Client client : clients.values()) {
                client.kill();
            }
            started.forEach(Contender::kill);
            stopAll();
        }
    }

    private void cold(List<Job> jobs) throws IOException, InterruptedException {
        for (String system : settings.systems(Phase.COLD, 1)) {
            // A cluster that is not measured warms the client up, and gives the first repetition its half load.
            JobRunner runner = start(Phase.COLD, system);
            warmUp(Phase.COLD, runner, jobs, workload.briefWarmUp());
            if (jobs.contains(Job.LATENCY)) {
                attempt(runner, new Run(new Sample.Id(Phase.COLD, system, Job.FULL_LOAD, 0), workload, 0, false));
            }
            stop(system);
        }
        for (int repetition = 1; repetition <= settings.repetitions(); repetition++) {
            stopAll();
            int halfLoad = halfLoad(Job.LATENCY);
            for (String system : settings.systems(Phase.COLD, repetition)) {
                JobRunner runner = start(Phase.COLD, system);
                for (Job job : jobs) {
                    attempt(
                            runner,
                            new Run(new Sample.Id(Phase.COLD, system, job, repetition), workload, halfLoad, true));
                }
                if (repetition < settings.repetitions()) {
                    stop(system);
                }
            }
        }
    }

    private void warm(Phase phase, List<Job> jobs, Duration limit) throws IOException, InterruptedException {
        // All start before any warms up, so that one that cannot start costs no time.
        for (String system : settings.systems(phase, 1)) {
            if (!running.containsKey(system)) {
                start(phase, system);
            }
        }
        for (String system : settings.systems(phase, 1)) {
            results.add(warmUp(phase, Objects.requireNonNull(running.get(system)), jobs, limit));
        }
        alternate(phase, jobs.stream().filter(job -> !job.changesCluster()).toList(), settings.repetitions());
        for (Job job : jobs.stream().filter(Job::changesCluster).toList()) {
            // That one goes on with the topic of its full load.
            if (job != Job.FAN_OUT) {
                deleteLargeTopics();
            }
            // The full load is no row: it only gives the rate.
            alternate(phase, List.of(job), job == Job.FAN_OUT_FULL ? 1 : settings.repetitions());
        }
    }

    private void deleteLargeTopics() throws IOException, InterruptedException {
        for (JobRunner runner : running.values()) {
            runner.deleteLargeTopics();
        }
    }

    private void alternate(Phase phase, List<Job> jobs, int repetitions) throws IOException, InterruptedException {
        for (int repetition = 1; repetition <= repetitions; repetition++) {
            for (Job job : jobs) {
                measureEach(phase, job, repetition);
            }
        }
    }

    /** Runs the job on each cluster that is up. */
    private void measureEach(Phase phase, Job job, int repetition) throws IOException, InterruptedException {
        if (job == Job.FLOOR) {
            results.add(floor(new Sample.Id(phase, Floor.NAME, job, repetition)));
        }
        Workload sizes = job == Job.FAN_OUT_FULL ? workload.forOnlyRun() : workload;
        for (String system : settings.systems(phase, repetition)) {
            JobRunner runner = running.get(system);
            if (runner != null) {
                attempt(runner, new Run(new Sample.Id(phase, system, job, repetition), sizes, halfLoad(job), true));
            }
        }
    }

    /** One cluster at a time, because an idle one with so many partitions would take processor time from the other. */
    private void recovery(List<Job> jobs) throws IOException, InterruptedException {
        for (String system : settings.systems(Phase.RECOVERY, 1)) {
            survive(Phase.RECOVERY, system, () -> recover(start(Phase.RECOVERY, system), jobs));
            stop(system);
        }
    }

    private void recover(JobRunner runner, List<Job> jobs) throws IOException, InterruptedException {
        for (Job job : jobs) {
            for (int repetition = 1; repetition <= settings.repetitions(); repetition++) {
                Sample.Id id = new Sample.Id(Phase.RECOVERY, runner.contender().name(), job, repetition);
                results.add(runner.run(new Run(id, workload, 0, true)));
            }
        }
    }

    /** All clusters are up, so that Kafka's kills fill the time that must pass between two kills of a Tidemark broker. */
    private void failover(List<Job> jobs) throws IOException, InterruptedException {
        for (String system : settings.systems(Phase.FAILOVER, 1)) {
            start(Phase.FAILOVER, system);
        }
        alternate(Phase.FAILOVER, jobs, settings.kills());
    }

    /** One cluster at a time, and one window of each load: shares vary little. */
    private void threads(List<Job> jobs) throws IOException, InterruptedException {
        for (String system : settings.systems(Phase.THREADS, 1)) {
            ClusterPlan plan = settings.plan().withProcessors(ThreadsRunner.PROCESSORS);
            for (Job job : jobs) {
                JobRunner runner = running.get(system);
                if (job == Job.THREADS_TLS) {
                    stop(system);
                    runner = start(Phase.THREADS, system, plan.withTls(new ClusterPlan.Tls(certificates(), false)));
                } else if (runner == null) {
                    runner = start(Phase.THREADS, system, plan);
                }
                attempt(runner, new Run(new Sample.Id(Phase.THREADS, system, job, 1), workload, 0, true));
            }
            stop(system);
        }
    }

    /** Runs the loads in turn, each at least once, until the cluster is steady or the time is up. */
    private Sample warmUp(Phase phase, JobRunner runner, List<Job> jobs, Duration limit)
            throws IOException, InterruptedException {
        String system = runner.contender().name();
        List<Job> loads = jobs.stream().filter(Job::warmsUp).toList();
        long startNs = instruments.clock().monotonicNs();
        Usage usage = Usage.NONE;
        double seconds = 0;
        boolean isFirstPass = true;
        while (!loads.isEmpty() && seconds <= limit.toSeconds() && !usage.isSteady()) {
            CpuMeter meter = runner.meter();
            double roundEnd = Math.min(seconds + WARM_UP_ROUND_SECONDS, (double) limit.toSeconds());
            while (seconds <= roundEnd) {
                for (Job job : loads) {
                    if (isFirstPass || seconds <= limit.toSeconds()) {
                        Sample.Id id = new Sample.Id(phase, system, job, 0);
                        attempt(
                                runner,
                                new Run(
                                        id,
                                        workload.forWarmUp(),
                                        (int) Math.max(1, runner.rate(Job.FULL_LOAD) / 2),
                                        false));
                        seconds = instruments.secondsSince(startNs);
                    }
                }
                isFirstPass = false;
            }
            usage = meter.usage();
            System.err.printf(
                    "compare: %s: %.0f s of warm-up, compilers at %.1f %%%n", system, seconds, usage.compilerPercent());
        }
        return new Sample(new Sample.Id(phase, system, Job.WARM_UP, 0), Map.of(Metric.WARM_UP_SECONDS, seconds), usage);
    }

    /** A failure is a sample too, even while warming up. */
    private void attempt(JobRunner runner, Run run) throws IOException, InterruptedException {
        if (!run.job().runsOn(run.id().system())) {
            return;
        }
        tool.requireOpen();
        try {
            Sample sample = runner.run(run);
            if (run.counts()) {
                results.add(sample);
            }
        } catch (JobFailure failure) {
            tool.requireOpen();
            results.add(Sample.failed(run.id(), failure));
        }
        rates.computeIfAbsent(run.job(), job -> new HashMap<>()).put(run.id().system(), runner.rate(run.job()));
    }

    private Sample floor(Sample.Id id) throws InterruptedException {
        int batchBytes = Job.FLOOR.shape().batchBytes();
        try {
            // The first pass touches the page cache's memory, which costs a virtual machine more than using it again.
            Floor.secondsPerGb(settings.clusters(), batchBytes, workload.storedBytes());
            double cpu = Floor.secondsPerGb(settings.clusters(), batchBytes, workload.storedBytes());
            return new Sample(id, Map.of(Metric.BROKER_CPU_SECONDS_PER_GB, cpu), Usage.NONE);
        } catch (JobFailure failure) {
            return Sample.failed(id, failure);
        }
    }

    /** Records per second: half of what the slowest system last reached in the job's full load. */
    private int halfLoad(Job job) {
        return (int) (rates.getOrDefault(job.fullLoad(), Map.of()).values().stream()
                        .min(Double::compare)
                        .orElse(0.0)
                / 2);
    }

    private JobRunner start(Phase phase, String system) throws IOException, InterruptedException {
        ClusterPlan plan = settings.plan(system).withSettings(phase.settings(system));
        return start(
                phase, system, phase == Phase.TLS ? plan.withTls(new ClusterPlan.Tls(certificates(), true)) : plan);
    }

    private JobRunner start(Phase phase, String system, ClusterPlan plan) throws IOException, InterruptedException {
        System.err.printf("compare: %s: starting %s%n", phase.key(), system);
        Path directory = settings.clusters().resolve(system + "-" + (started.size() + 1));
        Contender contender = plan.contender(system, directory, tool, instruments.clock());
        started.add(contender);
        contender.start();
        JobRunner runner = new JobRunner(contender, client(phase, system), client(phase, PRODUCERS), tool, instruments);
        running.put(system, runner);
        return runner;
    }

    private Client client(Phase phase, String system) {
        boolean isLarge = phase == Phase.THREADS;
        return clients.computeIfAbsent(
                isLarge ? phase.key() : system,
                name -> new Client(
                        isLarge ? ThreadsRunner.CLIENT_HEAP : settings.clientHeap(),
                        settings.classPath(system, System.getProperty("java.class.path")),
                        logs.resolve("client-" + name + ".log")));
    }

    private Path certificates() throws IOException, InterruptedException {
        Path directory = settings.clusters().resolve("certificates");
        if (!Files.exists(directory)) {
            String script =
                    settings.plan().distribution().resolve("bin/certs.sh").toString();
            String path = directory.toString();
            Duration limit = Duration.ofMinutes(1);
            tool.run("certs", List.of(script, "ca", path), limit);
            tool.run("certs", List.of(script, "client", path, "client"), limit);
            for (int id = 1; id <= Workload.REPLICAS; id++) {
                tool.run("certs", List.of(script, "broker", path, Integer.toString(id), "127.0.0.1"), limit);
            }
        }
        return directory;
    }

    private void stopAll() throws IOException {
        for (String system : List.copyOf(running.keySet())) {
            stop(system);
        }
    }

    /** By SIGKILL, because a clean stop would first fsync data that nobody needs. */
    private void stop(String system) throws IOException {
        JobRunner runner = running.remove(system);
        if (runner != null) {
            runner.contender().kill();
            for (Path data :
                    settings.keep() ? List.<Path>of() : runner.contender().logDirectories()) {
                Workspace.remove(data);
            }
        }
    }

    /** First the child processes, which might start something, then the clusters. */
    private void killAll() {
        tool.close();
        started.forEach(Contender::kill);
    }
}
