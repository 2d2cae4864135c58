package io.tidemark.bench.queues;

import io.tidemark.cli.records.Pacer;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** The time from a record's send to the poll that returns it, at a fixed rate. */
record DeliveryLatency(Plan plan, Scores scores) {
    private static final int MEMBERS = 6;
    private static final int PER_SECOND = 1_000;
    private static final int RECORDS = 3_000;

    void measure() throws Exception {
        plan.alternate(plan.warmUp().dividedBy(3), scores, (cluster, scope) -> {
            Jobs jobs = scope.add(new Jobs(cluster, Plan.PARTITIONS, 1, 0));
            String queue = cluster.queue(cluster.newName(), Map.of());
            Members members = scope.add(new Members(jobs, MEMBERS, () -> JavaWorker.withDefaults(jobs, queue)));
            members.resume();
            return round -> {
                Pacer pacer = new Pacer(cluster.site.clock, PER_SECOND);
                for (int i = 0; i < plan.records(RECORDS); i++) {
                    pacer.awaitNext();
                    jobs.send();
                }
                jobs.write(0);
                members.awaitAll();
                Histogram latenciesNs = members.ledger.takeLatenciesNs();
                round.add(QueueRow.LATENCY_P50, cluster.isKafka(), latenciesNs.getValueAtPercentile(50) / 1e6);
                round.add(QueueRow.LATENCY_P99, cluster.isKafka(), latenciesNs.getValueAtPercentile(99) / 1e6);
            };
        });
    }
}
