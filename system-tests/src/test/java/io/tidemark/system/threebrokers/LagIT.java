package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.DescribeLagRequest;
import io.tidemark.wire.v1.DescribeLagResponse;
import io.tidemark.wire.v1.ErrorCode;
import io.tidemark.wire.v1.LagServiceGrpc;
import io.tidemark.wire.v1.PartitionLag;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Consumer lag on three real brokers. The offsets topic has one partition, so that the test can place the coordinator. */
final class LagIT extends CommandsIT {
    private static final String GROUP = "bill\"ing";
    private static final String LABELS = "{group=\"bill\\\"ing\",topic=\"orders\"} ";

    @Override
    ThreeBrokers newCluster(Path directory) throws Exception {
        return new ThreeBrokers(
                directory,
                Map.of(
                        "group.lag.sample.interval.ms",
                        "100",
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "controlled.shutdown.enable",
                        "false"));
    }

    // Fails if: a remote leader is not asked, a dead one counts as no lag, or a former coordinator keeps its series
    @Test
    void shouldReportLagFromTheCoordinatorAlone() throws IOException {
        ok("topic create orders --replica-assignment 1,2,3");
        write("orders", 0, 5);
        write("orders", 1, 2);
        write("orders", 2, 3);
        commit(GROUP, "orders", 4, 2, 1);
        moveCoordinatorTo(1);

        awaitSeries(1, "tidemark_group_lag_records" + LABELS + "3\n", "tidemark_group_lag_seconds" + LABELS + "72");
        List<PartitionLag> lags = describe(1, GROUP).getPartitionsList();
        assertThat(lags)
                .extracting(
                        PartitionLag::getCommittedOffset,
                        PartitionLag::getHighWatermark,
                        PartitionLag::getLagRecords,
                        lag -> lag.getLagMs() / HOUR_MS)
                .containsExactly(tuple(4L, 5L, 1L, 1L), tuple(2L, 2L, 0L, 0L), tuple(1L, 3L, 2L, 2L));
        assertThat(describe(1, "other").getError()).isEqualTo(ErrorCode.ERROR_CODE_GROUP_ID_NOT_FOUND);
        assertThat(describe(2, GROUP).getError()).isEqualTo(ErrorCode.ERROR_CODE_NOT_COORDINATOR);
        assertThat(ThreeBrokers.get(brokers.httpPort(1), "/"))
                .contains("<td>bill&quot;ing</td>", "<td>orders</td><td>3</td><td>2 h 0 min");

        moveCoordinatorTo(2);
        brokers.stop(3);
        awaitSeries(2, "tidemark_group_lag_records" + LABELS + "1\n", "unknown_partitions" + LABELS + "1\n");
        patiently().until(() -> !brokers.metrics(1).contains("{group="));
        PartitionLag unknown = describe(2, GROUP).getPartitions(2);
        assertThat(unknown.getError()).isNotEqualTo(ErrorCode.ERROR_CODE_NONE);
        assertThat(unknown.getLagRecords()).isEqualTo(-1);

        ok("topic delete orders --yes");
        patiently().until(() -> !brokers.metrics(2).contains(LABELS));
    }

    private void moveCoordinatorTo(int id) {
        patiently().ignoreExceptions().until(() -> {
            if (describe(id, GROUP).getError() == ErrorCode.ERROR_CODE_NONE) {
                return true;
            }
            brokers.transfer(new TopicPartition("__consumer_offsets", 0), id);
            return false;
        });
    }

    private void awaitSeries(int id, String... series) {
        patiently().untilAsserted(() -> assertThat(brokers.metrics(id)).contains(series));
    }

    private DescribeLagResponse describe(int id, String group) {
        ManagedChannel channel = Grpc.newChannelBuilder(
                        brokers.listenerOf(id).toString(), InsecureChannelCredentials.create())
                .proxyDetector(address -> null)
                .build();
        try {
            return LagServiceGrpc.newBlockingStub(channel)
                    .describeLag(DescribeLagRequest.newBuilder().setGroup(group).build());
        } finally {
            channel.shutdownNow();
        }
    }
}
