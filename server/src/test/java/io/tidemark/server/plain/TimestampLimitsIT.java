package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of timestamps, and retention beyond them, in a whole broker. */
final class TimestampLimitsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long YEAR_2100_MS = 4_102_444_800_000L;

    private static void publish(OneBroker broker, long timestampMs) {
        PlainServiceGrpc.newBlockingStub(broker.channel())
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .publish(PublishRequest.newBuilder()
                        .setTopic("t")
                        .setTimestampMs(timestampMs)
                        .build());
    }

    @Test
    void shouldRefuseARecordOfThePastAndNotKeepOneOfTheFarFuture(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "log.message.timestamp.before.max.ms", "60000",
                "log.message.timestamp.after.max.ms", "9000000000000",
                "log.retention.check.interval.ms", "50");
        try (OneBroker broker = new OneBroker(directory, settings)) {
            await().atMost(PATIENCE).until(broker::isReady);
            broker.createTopic("t", 1, Map.of("retention.ms", "100"));

            // Refused before it joins a batch: a leader would say "a record".
            assertThatThrownBy(() -> publish(broker, 1_000))
                    .hasMessageContaining("the record is dated 1000")
                    .hasMessageContaining("message.timestamp.before.max.ms");
            publish(broker, YEAR_2100_MS);

            String deleted = "tidemark_log_retention_deleted_segments_total{reason=\"time\"}";
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(broker.metric(deleted)).isOne());
        }
    }
}
