package io.tidemark.cli.console.topics;

import static io.tidemark.cli.console.topics.Examples.NO_STORAGE;
import static io.tidemark.cli.console.topics.Examples.brokers;
import static io.tidemark.cli.console.topics.Examples.get;
import static io.tidemark.cli.console.topics.Examples.healthy;
import static io.tidemark.cli.console.topics.Examples.leader;
import static io.tidemark.cli.console.topics.Examples.moving;
import static io.tidemark.cli.console.topics.Examples.onBroker1;
import static io.tidemark.cli.console.topics.Examples.partition;
import static io.tidemark.cli.console.topics.Examples.text;
import static io.tidemark.cli.console.topics.Examples.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The map of a topic's partitions against the brokers. */
final class PartitionMapTest {
    private static PartitionMap map(String query, int liveBrokers, Storage storage, Metadata.Partition... partitions) {
        return PartitionMap.of(
                get("topic", "name=orders&" + query),
                new PartitionMap.Facts(topic("orders", partitions), brokers(liveBrokers), Set.of(), storage));
    }

    private static Storage lags(FollowerLag... lags) {
        return Storage.of(onBroker1(leader("orders", 0, 500_000, lags)), 0);
    }

    private static String page(PartitionMap map) {
        return text(Templates.render("topic-map", map));
    }

    private static List<Integer> numbers(PartitionMap map) {
        return map.rows().stream().map(PartitionMap.Row::number).toList();
    }

    @Test
    void shouldTellTheLeaderFromThePreferredLeader() {
        assertThat(page(map("", 3, NO_STORAGE, partition(0, 2, 1, 2, 3))))
                .contains(
                        "0 Healthy S* Broker 1: in sync, preferred leader L Broker 2: leader S Broker 3: in sync – – –")
                .contains("Leaders whole topic 0 1 0 Replicas whole topic 1 1 1");
    }

    @Test
    void shouldShowHowFarAReplicaLagsAndTheCommittedEnd() {
        Storage storage = lags(new FollowerLag(2, 7, 700, 40), new FollowerLag(3, 1234, 123_400, 45_000));

        assertThat(page(map("", 3, storage, partition(0, 1, 1, 2))))
                .contains(
                        "S Broker 2: in sync ! lag 1,234 Broker 3: lagging, 1,234 records (123.4 kB, 45 s) behind 4,999 500.0 kB");
    }

    @Test
    void shouldShowTheLagOfAFollowerThatIsStillInSyncOnceItLasts() {
        Storage storage = lags(new FollowerLag(2, 7, 700, ReplicaMark.NOTABLE_LAG.toMillis()));

        assertThat(page(map("", 3, storage, healthy(0)))).contains("S lag 7 Broker 2: in sync, 7 records");
    }

    @Test
    void shouldKeepAColumnForABrokerThatIsDown() {
        assertThat(page(map("", 2, lags(new FollowerLag(3, 5000, 500_000, 9000)), partition(0, 1, 1, 2))))
                .contains("Broker 2 zone-2 Broker 3 Down", "X Broker 3: offline 4,999");
    }

    @Test
    void shouldTellWhichReplicaAnOfflinePartitionWaitsFor() {
        Metadata.Partition offline =
                new Metadata.Partition(0, -1, 0, 0, List.of(1, 2), List.of(), List.of(2), 1, List.of(), List.of());

        assertThat(page(map("", 1, NO_STORAGE, offline)))
                .contains("0 Offline !* Broker 1: lagging, preferred leader Xe Broker 2: offline, eligible");
    }

    @Test
    void shouldMarkABrokerThatIsRegisteredButDoesNotRespond() {
        PartitionMap.Facts facts =
                new PartitionMap.Facts(topic("orders", healthy(0)), brokers(3), Set.of(2), NO_STORAGE);

        assertThat(page(PartitionMap.of(get("topic", ""), facts))).contains("Broker 2 No response");
    }

    @Test
    void shouldShowWhatAMoveAddsAndRemoves() {
        assertThat(page(map("", 4, lags(new FollowerLag(4, 900, 90_000, 1000)), moving(0))))
                .contains("0 Moving", "S− Broker 3: in sync, being removed C+ lag 900 Broker 4: copying, being added");
    }

    @Test
    void shouldFilterByPartitionBrokerAndProblem() {
        Metadata.Partition[] partitions = {healthy(0), moving(1), partition(2, 1, 1, 2)};

        assertThat(numbers(map("partition=0", 4, NO_STORAGE, partitions))).containsExactly(0);
        assertThat(numbers(map("broker=4", 4, NO_STORAGE, partitions))).containsExactly(1);
        assertThat(numbers(map("problems=on", 4, NO_STORAGE, partitions))).containsExactly(2);
        assertThat(numbers(map("sort=State", 4, NO_STORAGE, partitions))).containsExactly(2, 1, 0);
        assertThat(page(map("partition=3", 4, NO_STORAGE, partitions))).contains("No partition matches");
        assertThatThrownBy(() -> map("partition=x", 4, NO_STORAGE, partitions))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("partition must be a whole number");
    }

    @Test
    void shouldLeaveOutBrokersWithoutAReplicaOnlyInALargeCluster() {
        assertThat(map("", PartitionMap.MAX_BROKERS_ALL_SHOWN, NO_STORAGE, healthy(0))
                        .brokers())
                .hasSize(PartitionMap.MAX_BROKERS_ALL_SHOWN);

        PartitionMap large = map("", 60, NO_STORAGE, healthy(0));

        assertThat(large.brokers()).extracting(PartitionMap.Broker::id).containsExactly(1, 2, 3);
        assertThat(page(large)).contains("Left out: 57 brokers");
    }

    @Test
    void shouldPutABrokerThatDoesNotServeFirstInALargeCluster() {
        PartitionMap.Facts facts =
                new PartitionMap.Facts(topic("orders", healthy(0)), brokers(60), Set.of(3), NO_STORAGE);

        assertThat(page(PartitionMap.of(get("topic", ""), facts)))
                .contains("Broker 3 No response zone-3 Broker 1", "Healthy S Broker 3: in sync L* Broker 1: leader");
    }

    @Test
    void shouldShowOnePageOfThousandsOfPartitionsOnSixtyBrokers() {
        List<Metadata.Partition> partitions = IntStream.range(0, 6000)
                .mapToObj(number -> {
                    List<Integer> ids = List.of(number % 60 + 1, (number + 20) % 60 + 1, (number + 40) % 60 + 1);
                    return new Metadata.Partition(
                            number, ids.get(0), 0, 0, ids, ids, List.of(), 2, List.of(), List.of());
                })
                .toList();
        PartitionMap.Facts facts =
                new PartitionMap.Facts(topic("orders", Map.of(), partitions), brokers(60), Set.of(), NO_STORAGE);

        PartitionMap map = PartitionMap.of(get("topic", "name=orders&page=120"), facts);

        assertThat(numbers(map)).hasSize(50).startsWith(5950);
        assertThat(map.brokers())
                .hasSize(60)
                .allMatch(broker -> broker.leaders().equals("100"));
        assertThat(Templates.render("topic-map", map))
                .hasSizeLessThan(200_000)
                .contains("119#partitions\"", "State#partitions\"");
    }
}
