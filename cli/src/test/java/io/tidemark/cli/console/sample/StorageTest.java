package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class StorageTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);

    private static BrokerReplicas.Replica replica(int partition, BrokerReplicas.Role role, long position, long offset) {
        return new BrokerReplicas.Replica(
                new TopicPartition("orders", partition),
                "/data",
                role,
                100,
                position,
                offset,
                offset,
                false,
                List.of());
    }

    private static BrokerReplicas.Replica leader(long position, long offset) {
        return replica(0, BrokerReplicas.Role.LEADER, position, offset);
    }

    /** One replica on each broker, from broker 1. */
    private static SortedMap<Integer, BrokerReplicas> brokers(BrokerReplicas.Replica... replicas) {
        SortedMap<Integer, BrokerReplicas> brokers = new TreeMap<>();
        for (int id = 1; id <= replicas.length; id++) {
            brokers.put(id, new BrokerReplicas(id, List.of(), List.of(replicas[id - 1])));
        }
        return brokers;
    }

    private static Storage.Rate rate(Storage storage) {
        return storage.topic("orders").orElseThrow().rate();
    }

    @Test
    void shouldSumSizesAndRatesOfLeadersAndLeaveOutStrays() {
        Storage first = Storage.of(brokers(leader(0, 0), replica(1, BrokerReplicas.Role.LEADER, 0, 0)), 0);

        Storage second = first.next(
                brokers(
                        leader(400, 10),
                        replica(1, BrokerReplicas.Role.LEADER, 200, 2),
                        replica(0, BrokerReplicas.Role.FOLLOWER, 400, 10),
                        replica(0, BrokerReplicas.Role.STRAY, 400, 10)),
                2 * SECOND_NS);

        assertThat(rate(first)).isNull();
        assertThat(second.topic("orders")).contains(new Storage.Totals(200, 300, new Storage.Rate(300, 6)));
    }

    @Test
    void shouldSkipOneRateAfterARestart() {
        Storage restarted = Storage.of(brokers(leader(9_000, 90)), 0).next(brokers(leader(100, 91)), SECOND_NS);

        assertThat(rate(restarted)).isNull();
        assertThat(rate(restarted.next(brokers(leader(300, 93)), 2 * SECOND_NS)))
                .isEqualTo(new Storage.Rate(200, 2));
    }

    @Test
    void shouldNotCompareThePositionsOfTwoBrokers() {
        Storage before = Storage.of(brokers(leader(100, 90)), 0);

        Storage after =
                before.next(brokers(replica(0, BrokerReplicas.Role.FOLLOWER, 100, 90), leader(9_000, 90)), SECOND_NS);

        assertThat(rate(after)).isNull();
    }

    @Test
    void shouldKeepTheRateWhenTwoReadingsAreTooCloseToMeasureOne() {
        Storage steady = Storage.of(brokers(leader(0, 0)), 0).next(brokers(leader(100, 1)), SECOND_NS);

        assertThat(rate(steady.next(brokers(leader(200, 2)), SECOND_NS + 1_000)))
                .isEqualTo(new Storage.Rate(100, 1));
    }

    @Test
    void shouldTakeOfTwoLeadersTheOneThatHasCommittedMore() {
        Storage storage = Storage.of(brokers(leader(900, 9), leader(500, 5)), 0);

        assertThat(storage.leader(FIRST).orElseThrow().brokerId()).isEqualTo(1);
        assertThat(storage.topic("orders").orElseThrow().sizeBytes()).isEqualTo(100);
    }
}
