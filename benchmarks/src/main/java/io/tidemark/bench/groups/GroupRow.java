package io.tidemark.bench.groups;

/** What is measured. */
enum GroupRow {
    CLASSIC_FAILOVER("kill to next commit, classic, ms", Target.FIVE_TIMES_SOONER),
    CONSUMER_FAILOVER("kill to next commit, consumer, ms", Target.FIVE_TIMES_SOONER),
    CLASSIC_REBALANCES("rebalances per kill, classic", Target.NONE_AT_ALL),
    CONSUMER_REBALANCES("rebalances per kill, consumer", Target.NONE_AT_ALL),
    ONE_COMMITTER("commits/s, 1 group", Target.NOT_BEHIND),
    MANY_COMMITTERS("commits/s, " + CommitRate.MANY + " groups", Target.NOT_BEHIND),
    ONE_TXN_RATE("transactions/s, 1 producer", Target.NOT_BEHIND),
    ONE_TXN_P50("commit p50, 1 producer, us", Target.NOT_SLOWER),
    ONE_TXN_P99("commit p99, 1 producer, us", Target.NOT_SLOWER),
    MANY_TXN_RATE("transactions/s, " + TransactionRate.MANY + " producers", Target.NOT_BEHIND),
    MANY_TXN_P50("commit p50, " + TransactionRate.MANY + " producers, us", Target.NOT_SLOWER),
    MANY_TXN_P99("commit p99, " + TransactionRate.MANY + " producers, us", Target.NOT_SLOWER),
    LOAD_TIMER("load, coordinator's timer, ms", Target.LINEAR),
    LOAD_CLIENT("load, seen by a client, ms", Target.LINEAR);

    /** What a series must reach, relative to its baseline. */
    enum Target {
        FIVE_TIMES_SOONER("at most 0.2x"),
        NONE_AT_ALL("always 0"),
        NOT_BEHIND("at least 1x"),
        NOT_SLOWER("at most 1x"),
        LINEAR("at most " + LoadTime.GROWTH + "x");

        final String text;

        Target(String text) {
            this.text = text;
        }
    }

    final String title;
    final Target target;

    GroupRow(String title, Target target) {
        this.title = title;
        this.target = target;
    }
}
