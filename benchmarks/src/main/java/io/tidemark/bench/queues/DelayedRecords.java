package io.tidemark.bench.queues;

import io.tidemark.bench.groups.Testbed;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/** What a busy queue with a large state costs the other groups of its shard. Kafka has no delays, so this runs in Tidemark alone. */
final class DelayedRecords {
    private static final int MEMBERS = 6;
    private static final int BACKLOG = 24_000;

    private final Plan plan;
    private final Scores scores;
    private final Cluster cluster;
    private final int partitions;
    private final int delayedInEach;

    DelayedRecords(Plan plan, Scores scores) {
        this.plan = plan;
        this.scores = scores;
        cluster = plan.tidemark();
        partitions = plan.isQuick() ? Plan.PARTITIONS : 100;
        delayedInEach = plan.records(1_500);
    }

    void measure() throws Exception {
        cluster.balance();
        try (Admin admin = cluster.nativeClient().admin();
                Scope scope = new Scope()) {
            List<Integer> shards = cluster.shardsOf(1).subList(0, 2);
            Jobs jobs = scope.add(Jobs.inFullBatches(cluster, partitions));
            String queue =
                    cluster.queue(cluster.newGroupIn(shards.getFirst()), Map.of("share.retry.backoff.ms", "900000"));
            // Every second record, so that no two of them share a run.
            LongPredicate isDelayed = offset -> offset % 2 == 0 && offset / 2 < delayedInEach;
            Members members = scope.add(new Members(jobs, MEMBERS, () -> JavaWorker.releasing(isDelayed, jobs, queue)));
            Committer beside = scope.add(new Committer(cluster, shards.getFirst()));
            try (Committer elsewhere =
                    new Committer(cluster, cluster.shardsOf(2).getFirst())) {
                members.resume();
                jobs.write(2 * delayedInEach * partitions);
                awaitOnlyDelayed(admin, queue, members);
                awaitCommits(members, beside, elsewhere);
                Plan alone = new Plan(List.of(cluster), plan.rounds(), plan.warmUp(), plan.isQuick());
                alone.alternate(
                        plan.warmUp().dividedBy(6),
                        scores,
                        (same, _) -> round -> commits(jobs, members, beside, elsewhere, round));
            }
            Committer apart = scope.add(new Committer(cluster, shards.get(1)));
            for (int broker = 1; broker <= Math.min(plan.rounds(), Testbed.BROKERS); broker++) {
                moveTo(broker, shards, admin);
                failover(broker, jobs, members, beside, apart);
            }
            awaitOnlyDelayed(admin, queue, members);
        }
    }

    private void awaitOnlyDelayed(Admin admin, String queue, Members members) throws Exception {
        members.awaitAll();
        cluster.testbed.await(
                delayedInEach + " delayed records in each partition",
                200,
                () -> partitions
                        == admin.groups().queueProgress(queue).get().stream()
                                .filter(each -> each.counts().delayed() == delayedInEach)
                                .count());
    }

    private void commits(Jobs jobs, Members members, Committer beside, Committer elsewhere, Scores round)
            throws Exception {
        beside.beginWindow();
        cluster.sleep(plan.seconds(2));
        double idleMs = beside.p99Ms();
        try (Repeater feeder = jobs.feed(members.ledger, BACKLOG)) {
            beside.beginWindow();
            elsewhere.beginWindow();
            round.add(QueueRow.DELAYED_RATE, false, members.rate(plan.seconds(4)));
            double busyMs = beside.p99Ms();
            round.addPair(QueueRow.COMMIT_TO_ELSEWHERE, elsewhere.p99Ms(), busyMs);
            round.addPair(QueueRow.COMMIT_TO_IDLE, idleMs, busyMs);
            feeder.check();
        }
        members.awaitAll();
    }

    private void moveTo(int broker, List<Integer> shards, Admin admin) throws Exception {
        for (int shard : shards) {
            if (!cluster.shardsOf(broker).contains(shard)) {
                admin.transferLeader(new TopicPartition(TopicNames.OFFSETS, shard), broker)
                        .get();
            }
        }
        cluster.testbed.await(
                "the shards to move", 100, () -> cluster.shardsOf(broker).containsAll(shards));
    }

    private void failover(int broker, Jobs jobs, Members members, Committer beside, Committer apart) throws Exception {
        cluster.awaitKillable(broker);
        try (Repeater feeder = jobs.feed(members.ledger, BACKLOG)) {
            cluster.sleep(plan.seconds(3));
            awaitCommits(members, beside, apart);
            long killNs = cluster.kill(broker);
            awaitCommits(members, beside, apart);
            scores.addPair(
                    QueueRow.SHARD_FAILOVER, apart.recovery.millisSince(killNs), beside.recovery.millisSince(killNs));
            feeder.check();
        }
        cluster.restart(broker);
    }

    private void awaitCommits(Members members, Committer one, Committer other) throws Exception {
        one.recovery.mark(cluster.nowNs());
        other.recovery.mark(cluster.nowNs());
        members.await("the commits", () -> one.recovery.hasEnded() && other.recovery.hasEnded());
    }
}
