package io.tidemark.bench.queues;

import io.tidemark.bench.groups.Testbed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Kills the brokers in turn. The victim leads a partition that several queues are working on, and coordinates half of them. */
record LeaderKills(Plan plan, Scores scores) {
    private static final int RECORDS = 1_000;
    private static final int RECORDS_PER_POLL = 5;
    /** After each commit, so that the backlog outlasts the kill without a producer, which has a failover of its own. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private record Watched(QueueRow row, boolean isNative, Members members, Recovery recovery) {}

    void measure() throws Exception {
        for (int round = 0; round < plan.rounds(); round++) {
            for (Cluster cluster : plan.clusters()) {
                kill(cluster, 1 + round % Testbed.BROKERS);
            }
        }
    }

    private void kill(Cluster cluster, int victim) throws Exception {
        cluster.balance();
        cluster.awaitKillable(victim);
        try (Scope scope = new Scope()) {
            Jobs jobs = scope.add(new Jobs(cluster, 1, victim, 1000));
            jobs.write(RECORDS);
            int survivor = 1 + victim % Testbed.BROKERS;
            List<Watched> queues = new ArrayList<>();
            queues.add(join(QueueRow.JAVA_LEADER, false, survivor, jobs, scope));
            queues.add(join(QueueRow.JAVA_COORDINATOR, false, victim, jobs, scope));
            if (!cluster.isKafka()) {
                queues.add(join(QueueRow.NATIVE_LEADER, true, survivor, jobs, scope));
                queues.add(join(QueueRow.NATIVE_COORDINATOR, true, victim, jobs, scope));
            }
            for (Watched queue : queues) {
                queue.members().awaitFirst();
            }
            queues.forEach(queue -> queue.members().resume());
            cluster.sleep(Duration.ofSeconds(2));

            long killNs = cluster.kill(victim);
            queues.forEach(queue -> queue.recovery().mark(cluster.nowNs()));
            for (Watched queue : queues) {
                queue.members().await("a confirmed accept", queue.recovery()::hasEnded);
                scores.add(queue.row(), cluster.isKafka(), queue.recovery().millisSince(killNs));
            }

            cluster.restart(victim);
            for (Watched queue : queues) {
                queue.members().awaitAll();
                if (queue.isNative() && queue.members().ledger.repeats() > 0) {
                    throw new IllegalStateException("Tidemark's client got a record twice");
                }
            }
        }
    }

    private static Watched join(QueueRow row, boolean isNative, int coordinator, Jobs jobs, Scope scope)
            throws Exception {
        Cluster cluster = jobs.cluster;
        String queue =
                cluster.queue(cluster.newGroupIn(cluster.shardsOf(coordinator).getFirst()), Map.of());
        Supplier<Worker> workers = () -> isNative
                ? new NativeWorker(RECORDS_PER_POLL, jobs, queue)
                : JavaWorker.limitedTo(RECORDS_PER_POLL, jobs, queue);
        Recovery recovery = new Recovery();
        Members members = new Members(jobs, 1, workers, worker -> {
            long beganNs = cluster.nowNs();
            if (worker.commit()) {
                recovery.onSuccess(beganNs, cluster.nowNs());
            }
            cluster.sleep(PAUSE);
        });
        return new Watched(row, isNative, scope.add(members), recovery);
    }
}
