package io.tidemark.bench.queues;

import java.time.Duration;
import java.util.Map;

/** Members with default settings drain one backlog, as a new queue in each round. */
record Drain(Plan plan, Scores scores) {
    private static final int MEMBERS = 6;
    private static final int RECORDS = 480_000;
    /** Some heartbeats, after which each member has its final assignment. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    void measure() throws Exception {
        plan.alternate(plan.warmUp().dividedBy(3), scores, (cluster, scope) -> {
            Jobs jobs = scope.add(Jobs.inFullBatches(cluster, Plan.PARTITIONS));
            jobs.write(plan.records(RECORDS));
            return round -> drain(cluster, jobs, round);
        });
    }

    private static void drain(Cluster cluster, Jobs jobs, Scores round) throws Exception {
        String queue = cluster.queue(cluster.newName(), Map.of("share.heartbeat.interval.ms", "1000"));
        try (Members members = new Members(jobs, MEMBERS, () -> JavaWorker.withDefaults(jobs, queue))) {
            members.awaitFirst();
            cluster.sleep(SETTLING);
            Members.Cost cost = members.drain();
            round.add(QueueRow.DRAIN_RATE, cluster.isKafka(), cost.recordsPerSecond());
            round.add(QueueRow.DRAIN_CPU, cluster.isKafka(), cost.brokerMicrosPerRecord());
        }
    }
}
