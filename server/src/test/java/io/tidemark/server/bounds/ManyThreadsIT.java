package io.tidemark.server.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.ProduceRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that has many processors and little direct memory. */
@Tag("slow")
final class ManyThreadsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int PROCESSORS = 32;
    private static final int CONNECTIONS = 40;

    /** Together they stay within {@code received_bytes} and {@code response_bytes}. */
    private static final int AT_ONCE = 4;

    /** Takes a buffer of 8 MiB. One of those for each thread would be all the direct memory that there is. */
    private static final int VALUE_BYTES = (4 << 20) + 1;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private ManagedChannel connect(SmallBroker broker) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", broker.clientPort)
                .usePlaintext()
                .proxyDetector(address -> null)
                .maxInboundMessageSize(2 * VALUE_BYTES)
                .build();
        channels.add(channel);
        return channel;
    }

    private static void createTopic(ManagedChannel channel) {
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName("t")
                .setPartitions(1)
                .setReplicationFactor(1)
                .putConfigs("max.message.bytes", Integer.toString(2 * VALUE_BYTES))
                .build();
        assertThat(AdminServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(PATIENCE)
                        .createTopic(request)
                        .getErrorMessage())
                .isEmpty();
        try (Victim leader = new Victim(channel)) {
            await().atMost(PATIENCE)
                    .until(
                            () -> leader.fetch(Requests.fetch("t", 1, 0).toBuilder())
                                    .get(),
                            "NONE"::equals);
        }
    }

    @Test
    void shouldSpreadConnectionsOverAllThreadsWithinItsDirectMemory(@TempDir Path directory) throws Exception {
        try (SmallBroker broker = new SmallBroker(directory, PROCESSORS, 4_096)) {
            // given
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> !broker.page("/readyz").isEmpty());
            createTopic(connect(broker));
            ProduceRequest produce = Requests.produce("t", Requests.batch(ProducerStamp.NONE, VALUE_BYTES));
            FetchRequest fetch =
                    Requests.fetch("t", 1, 0).toBuilder().setMaxBytes(1 << 20).build();

            // when
            for (int done = 0; done < CONNECTIONS; done += AT_ONCE) {
                List<CompletableFuture<String>> errors = new ArrayList<>();
                for (int i = 0; i < AT_ONCE; i++) {
                    Victim client = new Victim(connect(broker));
                    errors.add(client.produce(produce.toBuilder())
                            .thenCombine(client.fetch(fetch.toBuilder()), (first, second) -> first + " " + second));
                }
                assertThat(errors).extracting(CompletableFuture::join).containsOnly("NONE NONE");
            }

            // then
            broker.assertUnharmed();
            assertThat(broker.bytesWrittenByThreads("clients-io"))
                    .hasSize(PROCESSORS)
                    .allMatch(bytes -> bytes > VALUE_BYTES);
            assertThat(broker.bytesWrittenByThreads("peers-io")).hasSize(PROCESSORS);
            assertThat(broker.directBytes()).isLessThan(SmallBroker.DIRECT_BYTES / 2);
            assertThat(broker.output())
                    .filteredOn(line -> line.contains("threads for 32 processors: 32 for each listener"))
                    .hasSize(1);
        }
    }
}
