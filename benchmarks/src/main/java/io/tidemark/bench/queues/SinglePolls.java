package io.tidemark.bench.queues;

import java.util.Map;

/** Many members take one record a poll, from a new backlog in each round. */
record SinglePolls(Plan plan, Scores scores) {
    private static final int MEMBERS = 32;
    private static final int RECORDS = 9_000;

    void measure() throws Exception {
        plan.alternate(plan.warmUp(), scores, (cluster, scope) -> {
            Jobs jobs = scope.add(Jobs.inFullBatches(cluster, Plan.PARTITIONS));
            String queue = cluster.queue(cluster.newName(), Map.of());
            Members members = scope.add(new Members(jobs, MEMBERS, () -> JavaWorker.limitedTo(1, jobs, queue)));
            return round -> {
                members.pause();
                jobs.write(plan.records(RECORDS));
                members.awaitFirst();
                Members.Cost cost = members.drain();
                round.add(QueueRow.SINGLE_RATE, cluster.isKafka(), cost.recordsPerSecond());
                round.add(QueueRow.SINGLE_CPU, cluster.isKafka(), cost.brokerMicrosPerRecord());
            };
        });
    }
}
