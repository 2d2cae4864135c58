package io.tidemark.sim;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.log.cleaner.CleanerTarget;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.check.Observed;
import io.tidemark.sim.check.RunningBroker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A cluster's hosts, as the checks see them: a process is there from the moment that its logs are loaded on, until it is gone. */
final class ObservedCluster implements Observed {
    private final List<SimHost> hosts;
    private final List<Integer> ids;
    private final List<@Nullable Running> seen;

    /** @param hosts all that there will ever be, numbered from 1 */
    ObservedCluster(SortedMap<Integer, SimHost> hosts) {
        this.hosts = List.copyOf(hosts.values());
        this.seen = new ArrayList<>(Collections.nCopies(hosts.size(), null));
        this.ids = List.copyOf(hosts.keySet());
    }

    private record Running(SimProcess process, LogDirectories logs, long processNonce, Map<Log, CleanerTarget> targets)
            implements RunningBroker {
        @Override
        public long tasks() {
            return process.threads().tasks();
        }

        @Override
        public @Nullable Log log(TopicPartition partition) {
            return logs.find(partition).orElse(null);
        }

        @Override
        public @Nullable Partition replica(TopicPartition partition) {
            return process.replication().replicas().find(partition).orElse(null);
        }

        @Override
        public OptionalLong cleanedTo(TopicPartition partition) {
            Log log = log(partition);
            return log == null
                    ? OptionalLong.empty()
                    : targets.computeIfAbsent(log, this::target).checkpoint().offsetOf(partition);
        }

        private CleanerTarget target(Log log) {
            return logs.cleanerTargets().stream()
                    .filter(target -> target.log().partition().equals(log.partition()))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Override
    public List<Integer> brokerIds() {
        return ids;
    }

    @Override
    // One object is one life of a process.
    @SuppressWarnings("ReferenceEquality")
    public @Nullable RunningBroker running(int brokerId) {
        SimProcess process = hosts.get(brokerId - 1).occupant();
        LogDirectories logs = process == null ? null : process.logs();
        if (process == null || logs == null) {
            return null;
        }
        Running known = seen.get(brokerId - 1);
        if (known == null || known.process() != process) {
            known = new Running(process, logs, process.broker().identity().processNonce(), new LinkedHashMap<>());
            seen.set(brokerId - 1, known);
        }
        return known;
    }
}
