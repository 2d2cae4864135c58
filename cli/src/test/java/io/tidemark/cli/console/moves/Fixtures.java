package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.web.Request;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A cluster in which broker 1 holds all partitions of one topic, and broker 2 nothing. */
final class Fixtures {
    static final long PARTITION_BYTES = 100_000_000;
    private static final TopicId TOPIC = new TopicId(1, 2);

    static final class SteppedClock implements Clock {
        private long nowMs;

        void advanceSeconds(long seconds) {
            nowMs += TimeUnit.SECONDS.toMillis(seconds);
        }

        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long monotonicNs() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs);
        }
    }

    private Fixtures() {}

    static Request request(String query) {
        return Request.of(Request.Method.GET, "page", query);
    }

    static TopicPartition partition(int number) {
        return new TopicPartition("orders", number);
    }

    /** From broker 1 to broker 2. */
    static PartitionMove move(int number) {
        return new PartitionMove(TOPIC, partition(number), 0, List.of(1), List.of(2));
    }

    /** @param lagBytes what broker 2 lacks of each partition */
    static ClusterLayout layout(int partitions, long lagBytes) {
        return layout(partitions, lagBytes, BrokerReplicas.Role.LEADER);
    }

    /** @param role that broker 1 reports */
    static ClusterLayout layout(int partitions, long lagBytes, BrokerReplicas.Role role) {
        SortedMap<Integer, ClusterLayout.Broker> brokers = new TreeMap<>();
        for (int id : List.of(1, 2)) {
            brokers.put(
                    id,
                    new ClusterLayout.Broker(
                            id, "<i>" + id, ClusterLayout.Availability.READY, 100 * PARTITION_BYTES, 0, false));
        }
        SortedMap<TopicPartition, ClusterLayout.Partition> all = new TreeMap<>();
        for (int number = 0; number < partitions; number++) {
            TopicPartition name = partition(number);
            List<BrokerReplicas.FollowerLag> followers = List.of(new BrokerReplicas.FollowerLag(2, 0, lagBytes, 0));
            BrokerReplicas.Replica copy =
                    new BrokerReplicas.Replica(name, "/data", role, PARTITION_BYTES, 0, 0, 0, false, followers);
            Metadata.Partition state =
                    new Metadata.Partition(number, 1, 0, 0, List.of(1), List.of(1), List.of(), 1, List.of(), List.of());
            all.put(name, new ClusterLayout.Partition(TOPIC, name, state, Map.of(1, copy), ""));
        }
        return new ClusterLayout("c", brokers, all);
    }

    /** With one move for each step, of the partitions from 0 on. */
    static ReassignmentStatus status(String id, ReassignmentStatus.State state, ReassignmentStatus.Step... steps) {
        List<ReassignmentStatus.Move> moves = IntStream.range(0, steps.length)
                .mapToObj(number -> new ReassignmentStatus.Move(
                        move(number),
                        steps[number],
                        steps[number] == ReassignmentStatus.Step.BLOCKED ? "broker 2 is down" : ""))
                .toList();
        return new ReassignmentStatus(id, "<b>ops", state, 10_000_000, 10, 0, DailyWindow.ALWAYS, 0, 0, moves);
    }

    /** What a reader sees of a page. */
    static String text(String html) {
        return html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ");
    }
}
