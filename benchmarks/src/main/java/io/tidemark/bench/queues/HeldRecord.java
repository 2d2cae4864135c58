package io.tidemark.bench.queues;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The rate of one partition while a member holds one of its records, against its rate before and afterwards. */
record HeldRecord(Plan plan, Scores scores) {
    private static final int WINDOWS = 5;
    private static final int BACKLOG = 6_000;

    void measure() throws Exception {
        for (Cluster cluster : plan.clusters()) {
            try (Scope scope = new Scope()) {
                Jobs jobs = scope.add(Jobs.inFullBatches(cluster, 1));
                String queue = cluster.queue(cluster.newName(), Map.of("share.heartbeat.interval.ms", "1000"));
                Members members = scope.add(new Members(jobs, 2, () -> JavaWorker.limitedTo(10, jobs, queue)));
                Worker holder = scope.add(JavaWorker.limitedTo(1, jobs, queue));
                Repeater feeder = scope.add(jobs.feed(members.ledger, BACKLOG));
                members.awaitFirst();
                members.resume();
                cluster.sleep(plan.warmUp().dividedBy(12));
                compare(cluster, members, holder);
                feeder.close();
                members.awaitAll();
            }
        }
    }

    private void compare(Cluster cluster, Members members, Worker holder) throws Exception {
        double before = members.rate(plan.seconds(4));
        members.await("a record to hold", () -> {
            List<byte[]> values = holder.poll();
            members.ledger.add(values, cluster.nowNs());
            return !values.isEmpty();
        });
        List<Double> held = Stream.generate(() -> members.rate(plan.seconds(5)))
                .limit(WINDOWS)
                .toList();
        if (!holder.commit() || members.ledger.repeats() > 0) {
            throw new IllegalStateException(cluster.site.system + " has not kept the record's lock");
        }
        double free = (before + members.rate(plan.seconds(4))) / 2;
        QueueRow row = cluster.isKafka() ? QueueRow.HELD_RATE_OF_KAFKA : QueueRow.HELD_RATE;
        held.forEach(rate -> scores.addPair(row, free, rate));
    }
}
