package io.tidemark.bench.queues;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The members of one queue, each on a thread of its own. They begin paused: each polls until it has had records, and then only sends
 * heartbeats. So no measurement includes a join.
 */
final class Members implements Scope.Resource {
    final Ledger ledger = new Ledger();

    private final Jobs jobs;
    private final Cluster cluster;
    private final List<Repeater> threads = new ArrayList<>();
    private volatile CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    /** What the delivery of a backlog took. */
    record Cost(double recordsPerSecond, double brokerMicrosPerRecord) {}

    Members(Jobs jobs, int count, Supplier<Worker> workers) {
        this(jobs, count, workers, worker -> {});
    }

    /** @param afterRecords runs after each poll that has records */
    Members(Jobs jobs, int count, Supplier<Worker> workers, Consumer<Worker> afterRecords) {
        this.jobs = jobs;
        this.cluster = jobs.cluster;
        for (Worker worker : Stream.generate(workers).limit(count).toList()) {
            threads.add(new Repeater("member", () -> poll(worker, afterRecords), worker::close));
        }
    }

    private void poll(Worker worker, Consumer<Worker> afterRecords) {
        List<byte[]> values = worker.poll();
        if (!values.isEmpty()) {
            ledger.add(values, cluster.nowNs());
            afterRecords.accept(worker);
            CompletableFuture<Boolean> gate = resumed;
            if (!gate.isDone()) {
                worker.commit();
                gate.join();
            }
        }
    }

    /** Each member stops after its next records. */
    void pause() {
        if (resumed.isDone()) {
            resumed = new CompletableFuture<>();
        }
    }

    void resume() {
        resumed.complete(true);
    }

    void awaitFirst() throws Exception {
        await("the first record", () -> ledger.delivered() > 0);
    }

    /** Fails if a record that was sent does not come. */
    void awaitAll() throws Exception {
        try {
            await("all records", () -> ledger.firstMissing() == jobs.sent());
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    cluster.site.system + " has not delivered " + (jobs.sent() - ledger.delivered()) + " of "
                            + jobs.sent() + " records; the first is number " + ledger.firstMissing(),
                    e);
        }
    }

    void await(String what, BooleanSupplier condition) throws Exception {
        cluster.testbed.await(what + " of " + cluster.site.system, 10, () -> {
            threads.forEach(Repeater::check);
            return condition.getAsBoolean();
        });
    }

    /** Resumes, and returns when all records are delivered. */
    Cost drain() throws Exception {
        Duration cpu = cluster.site.brokers.cpu();
        int records = jobs.sent() - ledger.delivered();
        long beganNs = cluster.nowNs();
        resume();
        awaitAll();
        return new Cost(
                records * 1e9 / (ledger.lastNs() - beganNs),
                cluster.site.brokers.cpu().minus(cpu).toNanos() / 1e3 / records);
    }

    /** Waits for so long, and returns the records per second of that time. */
    double rate(Duration window) {
        int before = ledger.delivered();
        long beganNs = cluster.nowNs();
        cluster.sleep(window);
        return (ledger.delivered() - before) * 1e9 / (cluster.nowNs() - beganNs);
    }

    @Override
    public void close() {
        threads.forEach(Repeater::stop);
        resume();
        threads.forEach(Repeater::close);
        if (ledger.repeats() > 0) {
            System.err.println("queues: " + cluster.site.system + " repeated " + ledger.repeats() + " records");
        }
    }
}
