package io.tidemark.server.broker;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the leadership of a partition that this broker's coordinator cannot load to another in-sync replica. Thread-safe. */
final class CoordinatorHandOver {
    /** If no replica can load a partition, each passes it on once in this time. */
    static final Duration PAUSE = Duration.ofMinutes(1);

    /** Longer than the interval of preferred elections, each of which may bring the partition back. */
    static final Duration REPORTED_FOR = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorHandOver.class);

    private final Clock clock;
    private final Transfers transfers;

    /** The last attempt for each partition of the coordinator's topic. */
    private final SortedMap<TopicPartition, Attempt> attempts = new TreeMap<>();

    /** As {@link Transport.Peers#transferLeader}. */
    @FunctionalInterface
    interface Transfers {
        void transferLeader(TopicPartition partition, int toBroker, BiConsumer<ErrorCode, String> callback);
    }

    private record Attempt(long atNs, Optional<Finding> done) {}

    CoordinatorHandOver(Clock clock, Transfers transfers) {
        this.clock = clock;
        this.transfers = transfers;
    }

    /** Asks for the replicas in the order of their ids, from the leader's on, so that each gets its turn. Returns at once. */
    void begin(PartitionState state, String reason) {
        List<Integer> others = state.isrIds().stream()
                .filter(id -> id != state.leader())
                .sorted(Comparator.<Integer, Boolean>comparing(id -> id < state.leader())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        if (!others.isEmpty() && claim(state.partition())) {
            ask(state.partition(), others, reason);
        }
    }

    private synchronized boolean claim(TopicPartition partition) {
        long nowNs = clock.monotonicNs();
        Attempt last = attempts.get(partition);
        boolean isDue = last == null || nowNs - last.atNs() >= PAUSE.toNanos();
        if (isDue) {
            attempts.put(partition, new Attempt(nowNs, Optional.empty()));
        }
        return isDue;
    }

    private void ask(TopicPartition partition, List<Integer> candidates, String reason) {
        int target = candidates.getFirst();
        transfers.transferLeader(partition, target, (error, message) -> {
            if (error == ErrorCode.NONE) {
                onDone(partition, target, reason);
            } else if (error == ErrorCode.INELIGIBLE_REPLICA && candidates.size() > 1) {
                ask(partition, candidates.subList(1, candidates.size()), reason);
            } else {
                LOG.warn("{} cannot be loaded here, nor handed over to broker {}: {}", partition, target, message);
            }
        });
    }

    private synchronized void onDone(TopicPartition partition, int target, String reason) {
        String subject = partition.topic() + "/" + partition.partition();
        String text =
                subject + " was handed over to broker " + target + ", because it cannot be loaded here: " + reason;
        LOG.warn("{}", text);
        Finding finding = new Finding(Finding.Kind.COORDINATOR_HANDED_OVER, subject, text);
        attempts.put(partition, new Attempt(clock.monotonicNs(), Optional.of(finding)));
    }

    synchronized List<Finding> findings() {
        long nowNs = clock.monotonicNs();
        return attempts.values().stream()
                .filter(attempt -> nowNs - attempt.atNs() < REPORTED_FOR.toNanos())
                .flatMap(attempt -> attempt.done().stream())
                .toList();
    }
}
