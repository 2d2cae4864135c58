package io.tidemark.bench.queues;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The clusters and sizes of a run.
 *
 * @param clusters Tidemark's is the last
 */
record Plan(List<Cluster> clusters, int rounds, Duration warmUp, boolean isQuick) {
    static final int PARTITIONS = 6;

    /** Sets a case up in one cluster. */
    interface Setup {
        /** @param scope takes what must be closed at the end of the case */
        Trial in(Cluster cluster, Scope scope) throws Exception;
    }

    /** One round of a case in one cluster. */
    interface Trial {
        void run(Scores scores) throws Exception;
    }

    Cluster tidemark() {
        return clusters.getLast();
    }

    int records(int full) {
        return isQuick ? full / 30 : full;
    }

    Duration seconds(int full) {
        return Duration.ofSeconds(full).dividedBy(isQuick ? 5 : 1);
    }

    /** Runs unrecorded rounds for the same time in each cluster, and then the measured ones, with another cluster first in each. */
    void alternate(Duration warmUpTime, Scores scores, Setup setup) throws Exception {
        try (Scope scope = new Scope()) {
            List<Trial> trials = new ArrayList<>();
            for (Cluster cluster : clusters) {
                Trial trial = setup.in(cluster, scope);
                trials.add(trial);
                long warmNs = cluster.nowNs() + warmUpTime.toNanos();
                while (cluster.nowNs() < warmNs) {
                    trial.run(scores.ofWarmUp());
                }
            }
            for (int round = 0; round < rounds; round++) {
                for (int i = 0; i < trials.size(); i++) {
                    trials.get((round + i) % trials.size()).run(scores);
                }
            }
        }
    }
}
