package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.Apis;
import io.tidemark.model.StorageFormat;
import io.tidemark.server.metadata.PendingPush;
import io.tidemark.server.quota.Throttle.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RoutesTest {
    private final Routes routes = new Routes(RealRoutes.ALL, null, () -> StorageFormat.LATEST, () -> PendingPush.NONE);

    @Test
    void shouldThrottleEachApiByItsKind() {
        assertThat(apisOf(Kind.PRODUCE)).containsExactlyInAnyOrder("Produce");
        assertThat(apisOf(Kind.FETCH)).containsExactlyInAnyOrder("Fetch", "ShareFetch");
        assertThat(apisOf(Kind.PARTITION_CHANGE))
                .containsExactlyInAnyOrder("CreateTopics", "CreatePartitions", "DeleteTopics");
        assertThat(apisOf(Kind.COORDINATION))
                .containsExactlyInAnyOrder(
                        "JoinGroup",
                        "SyncGroup",
                        "Heartbeat",
                        "LeaveGroup",
                        "ConsumerGroupHeartbeat",
                        "ShareGroupHeartbeat",
                        "ShareAcknowledge",
                        "OffsetCommit",
                        "AddOffsetsToTxn",
                        "TxnOffsetCommit",
                        "EndTxn");
        assertThat(apisOf(Kind.OTHER)).contains("ApiVersions", "SaslHandshake", "SaslAuthenticate", "Metadata");
    }

    private List<String> apisOf(Kind kind) {
        return Apis.ALL.stream()
                .filter(api -> routes.throttleKind(api.key()) == kind)
                .map(Api::name)
                .toList();
    }
}
