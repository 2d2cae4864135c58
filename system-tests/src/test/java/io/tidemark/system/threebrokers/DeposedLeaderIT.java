package io.tidemark.system.threebrokers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How a leader judges a position beyond its log, with and without a real ZooKeeper to confirm that it leads. */
final class DeposedLeaderIT extends ThreeBrokersIT {
    private static final int NO_EPOCH = -1;
    private static final long WRONG_OFFSET = 1_000;
    private static final int SHORT_WAIT_MS = 200;

    /** Long enough for the confirmation, which ends the wait. */
    private static final int LONG_WAIT_MS = 20_000;

    // F2. Fails if: Replicas does not call confirmLeadershipsIn
    @Test
    void shouldRejectAPositionOnlyWhileZooKeeperConfirmsTheLeader() throws Exception {
        // given
        start(1, Map.of());
        int deposed = awaitInSync(0, 3).leader();
        try (DirectCalls old = new DirectCalls(brokers.listenerOf(deposed))) {
            write(old);
            requireRejection(old);

            // when: a successor commits a record that the old leader lacks
            brokers.cutFromClusterButNotFromClients(deposed);
            Metadata.Partition next = patiently()
                    .until(() -> state(0).orElseThrow(), found -> found.leader() > 0 && found.leader() != deposed);
            try (DirectCalls successor = new DirectCalls(brokers.listenerOf(next.leader()))) {
                write(successor);
                long end = fetch(successor, 0, NO_EPOCH, SHORT_WAIT_MS).highWatermark();

                // then: the old leader still serves what it has, so it takes itself for the leader
                requireNoRejection(old, end, NO_EPOCH);
                requireNoRejection(old, end, next.leaderEpoch());
                Wire.FetchResult served = fetch(old, 0, NO_EPOCH, SHORT_WAIT_MS);
                assertThat(served.batches().remaining()).isPositive();
                assertThat(served.highWatermark()).isLessThan(end);
                requireRejection(successor);
            }
        }
        requireNoHalt();
    }

    private static void write(DirectCalls leader) {
        patiently().until(() -> leader.produce(partition(0), Acks.ALL, "record"), DirectCalls.DONE::equals);
    }

    private static void requireRejection(DirectCalls leader) throws Exception {
        assertThat(fetch(leader, WRONG_OFFSET, NO_EPOCH, LONG_WAIT_MS).error())
                .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    /** Fetches until the consumer is told to look for the leader. Each result before that must let it keep its position too. */
    private static void requireNoRejection(DirectCalls leader, long offset, int lastEpoch) {
        Wire.FetchResult last = patiently()
                .until(
                        () -> fetch(leader, offset, lastEpoch, SHORT_WAIT_MS),
                        result -> result.error() != ErrorCode.OFFSET_NOT_AVAILABLE);
        assertThat(last.divergingEnd()).isNull();
        assertThat(last.error()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
    }

    private static Wire.FetchResult fetch(DirectCalls broker, long offset, int lastEpoch, int maxWaitMs)
            throws Exception {
        return broker.fetch(partition(0), offset, lastEpoch, maxWaitMs).orElseThrow();
    }
}
