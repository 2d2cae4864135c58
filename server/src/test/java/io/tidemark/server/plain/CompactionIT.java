package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.StartAt;
import io.tidemark.wire.v1.Subscription;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cleaner in a whole broker, seen by a subscriber and on the page of metrics. Each record fills a segment. */
final class CompactionIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "segment.bytes", "1024", "min.cleanable.dirty.ratio", "0");
    private static final int VALUE_BYTES = 900;

    @TempDir
    private Path directory;

    private OneBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = new OneBroker(directory, Map.of("log.cleaner.backoff.ms", "50"));
        await().atMost(PATIENCE).until(broker::isReady);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    // S74. Fails if: the broker does not open its CleanerRoom, or that registers the gauges in another order.
    @Test
    void shouldShowALogThatCannotBeCleanedAndCleanTheOthers() throws IOException {
        // given: a value that changes on the disk before its segment is sealed
        broker.createTopic("damaged", 1, COMPACTED);
        broker.createTopic("sound", 1, COMPACTED);
        publish("damaged", "a");
        try (FileChannel file = FileChannel.open(
                directory.resolve("log/damaged-0/00000000000000000000.log"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), VALUE_BYTES / 2);
        }

        // when
        publish("damaged", "a");
        await().atMost(PATIENCE).until(() -> broker.metric("tidemark_cleaner_uncleanable_partitions") == 1);
        List.of("a", "b", "a", "b", "a", "c").forEach(key -> publish("sound", key));

        // then
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(offsets("sound")).containsExactly(3L, 4L, 5L));
        assertThat(broker.metric("tidemark_cleaner_uncleanable_partitions")).isOne();
        assertThat(broker.metric("tidemark_cleaner_uncleanable_bytes")).isGreaterThan(2 * VALUE_BYTES);
        assertThat(broker.metric("tidemark_cleaner_dead_threads")).isZero();
    }

    private void publish(String topic, String key) {
        PlainServiceGrpc.newBlockingStub(broker.channel())
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                        .build());
    }

    private List<Long> offsets(String topic) {
        Subscription.Builder all = Subscription.newBuilder()
                .setTopic(topic)
                .setFrom(StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_EARLIEST))
                .setStopAtEnd(true);
        Reader reader = Reader.subscribe(PlainServiceGrpc.newStub(broker.channel()), all, Reader.Pace.EAGER);
        reader.halfClose();
        await().atMost(PATIENCE).until(() -> reader.end != null);
        assertThat(reader.end).isEqualTo(Status.OK);
        return reader.offsets();
    }
}
