package io.tidemark.bench.compare;

import io.tidemark.bench.compare.ProcFs.RunTime;
import io.tidemark.bench.compare.ThreadShares.ThreadTime;
import io.tidemark.bench.probe.ManyClients;
import io.tidemark.bench.probe.Produce;
import io.tidemark.bench.probe.Window;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs the jobs of {@link Phase#THREADS} on one running cluster. */
record ThreadsRunner(Contender contender, Client client, Tool tool, Instruments instruments, ClusterAdmin admin) {
    /** What the brokers' JVMs are told that the machine has. */
    static final int PROCESSORS = 32;

    /** Holds a fetch of 1 MiB from each broker for each consumer. */
    static final String CLIENT_HEAP = "2g";

    private static final int CLIENTS = 64;
    private static final int PARTITIONS = 96;

    /** Of each partition that is consumed: about 4 MiB. */
    private static final int STORED_BATCHES = 16;

    /** @throws JobFailure if it gives no sample */
    Sample run(Sample.Id id, Workload workload) throws IOException, InterruptedException {
        ManyClients load = prepare(id.job());
        client.call("many", contender.address(false), load);
        instruments.sleep(workload.threadsWarmUp());
        long profiled = contender.brokerPids().values().iterator().next();
        instruments.profiler().start(profiled);
        CpuMeter meter = instruments.meter(contender.pids(), client.pid());
        client.call("begin");
        Map<Integer, Map<Long, RunTime>> before = runTimes();
        instruments.sleep(workload.window());
        client.call("pause");
        Map<Integer, Map<Long, RunTime>> after = runTimes();
        Usage usage = meter.usage();
        instruments.profiler().stop(profiled, id.key());
        List<LockProfile.Lock> locks;
        Window.Result result;
        try {
            locks = locks(profiled, id, workload.window().dividedBy(2));
        } finally {
            client.call("end");
            result = client.call(Window.Result.class, () -> {}, "result");
        }
        if (result.records() == 0) {
            throw new JobFailure("no client completed anything within the window");
        }
        ThreadShares shares = ThreadShares.of(times(before, after), locks);
        return new Sample(id, Metric.of(id.job(), result, shares), usage, shares, null);
    }

    /** The jobs of a cluster share one topic. The consumers run first, and fill it. */
    private ManyClients prepare(Job job) throws IOException, InterruptedException {
        String topic = "threads";
        admin.create(topic, PARTITIONS, Map.of());
        if (job != Job.THREADS_CONSUME) {
            var kind = job == Job.THREADS_TRANSACTIONS ? ManyClients.Kind.TRANSACT : ManyClients.Kind.PRODUCE;
            return new ManyClients(topic, kind, CLIENTS, job.shape(), 0);
        }
        long stored = (long) STORED_BATCHES * job.shape().recordsPerBatch();
        client.call(
                "produce",
                contender.address(false),
                new Produce(topic, PARTITIONS, 1, job.shape(), 0, stored * PARTITIONS));
        client.call("result");
        return new ManyClients(topic, ManyClients.Kind.CONSUME, CLIENTS, job.shape(), stored);
    }

    /** After the window, under the same load, because the profiler slows down whoever waits for a lock. */
    private List<LockProfile.Lock> locks(long pid, Sample.Id id, Duration duration) throws IOException {
        Profiler profiler = instruments.profiler();
        if (!profiler.locks()) {
            return List.of();
        }
        profiler.startLocks(pid);
        long startNs = instruments.clock().monotonicNs();
        instruments.sleep(duration);
        double seconds = instruments.secondsSince(startNs);
        return LockProfile.mostContended(profiler.stopLocks(pid, id.key()), seconds);
    }

    /** By broker and thread id. */
    private Map<Integer, Map<Long, RunTime>> runTimes() {
        Map<Integer, Map<Long, RunTime>> runTimes = new TreeMap<>();
        contender
                .brokerPids()
                .forEach(
                        (broker, pid) -> runTimes.put(broker, instruments.proc().runTimes(pid)));
        return runTimes;
    }

    private List<ThreadTime> times(Map<Integer, Map<Long, RunTime>> before, Map<Integer, Map<Long, RunTime>> after)
            throws IOException, InterruptedException {
        List<ThreadTime> times = new ArrayList<>();
        for (Map.Entry<Integer, Long> process : contender.brokerPids().entrySet()) {
            int broker = process.getKey();
            Map<Long, String> names = ThreadDump.names(process.getValue(), tool);
            Map<Long, RunTime> earlier = before.getOrDefault(broker, Map.of());
            after.getOrDefault(broker, Map.of()).forEach((thread, now) -> {
                long ns = now.ns() - earlier.getOrDefault(thread, RunTime.NONE).ns();
                times.add(new ThreadTime(broker, names.getOrDefault(thread, now.name()), ns / 1e9));
            });
        }
        return times;
    }
}
