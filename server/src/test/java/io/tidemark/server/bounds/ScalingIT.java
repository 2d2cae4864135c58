package io.tidemark.server.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.server.boot.Platform;
import io.tidemark.server.plain.OneBroker;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what ten times the usual size costs the threads of the clients' listener. Only allocation is asserted, because processor
 * time varies with the machine. So does the one copy of a batch that waits for a slow disk, which is left out. It prints the figures.
 */
@Tag("slow")
@Timeout(300)
final class ScalingIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ROUNDS = 3;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final QueuedBatches disk = new QueuedBatches();
    private OneBroker broker;
    private Victim client;
    private int topics;

    private interface Load {
        void run(String topic, int size) throws Exception;
    }

    private record Cost(long bytes, long cpuNs) {}

    @Test
    void shouldAllocateInProportion(@TempDir Path directory) throws Exception {
        try (OneBroker started = new OneBroker(directory, Map.of(), Platform.over(disk));
                Victim victim = new Victim(started.channel())) {
            broker = started;
            client = victim;
            await().atMost(PATIENCE).until(broker::isReady);
            Load oneRecord = (topic, size) -> produce(topic, Requests.batch(ProducerStamp.NONE, size));
            compare("bytes in a batch", 100_000, oneRecord);
            compare("bytes in a large batch", 1_500_000, oneRecord);
            // Above ReceiveMemory.MAX_BYTES no buffer is reused, and ten times that is more than a request may hold.
            for (int size : new int[] {17_000_000, 50_000_000}) {
                assertThat(least(oneRecord, size).bytes()).as("%,d bytes", size).isLessThan(2L * size);
            }
            compare(
                    "records in a batch",
                    10_000,
                    (topic, size) -> produce(topic, Requests.batch(ProducerStamp.NONE, new int[size])));
            compare("producers of a partition", 1_000, this::producers);
            compare(
                    "partitions in a fetch",
                    1_000,
                    (topic, size) -> client.fetch(Requests.fetch(topic, size, 0).toBuilder())
                            .get());
            compare("waiting fetches, each on a stream", 200, this::waitingFetches);
            compare("connections", 20, (topic, size) -> connections(size));
        }
    }

    private void produce(String topic, ByteString batches) throws Exception {
        assertThat(client.produce(Requests.produce(topic, batches).toBuilder()).get())
                .isEqualTo("NONE");
    }

    private void producers(String topic, int count) throws Exception {
        produce(
                topic,
                ByteString.copyFrom(IntStream.range(0, count)
                        .mapToObj(id -> Batches.stamped(id, 0))
                        .toList()));
    }

    private void waitingFetches(String topic, int count) {
        List<Call<FetchRequest, FetchResponse>> calls = Stream.generate(
                        () -> new Call<>(broker.channel(), FetchServiceGrpc.getFetchMethod())
                                .read()
                                .send(Requests.fetch(topic, 1, 500)))
                .limit(count)
                .toList();
        await().atMost(PATIENCE).until(() -> calls.stream().noneMatch(call -> call.responses.isEmpty()));
        calls.forEach(Call::cancel);
    }

    private void connections(int count) {
        List<ManagedChannel> channels = Stream.generate(
                        () -> NettyChannelBuilder.forAddress("127.0.0.1", broker.clientPort())
                                .usePlaintext()
                                .proxyDetector(address -> null)
                                .build())
                .limit(count)
                .toList();
        channels.forEach(
                channel -> MetadataServiceGrpc.newBlockingStub(channel).metadata(MetadataRequest.getDefaultInstance()));
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private void compare(String what, int usual, Load load) throws Exception {
        Cost large = least(load, 10 * usual);
        Cost small = least(load, usual);
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %,d KiB, %.1f ms | %,d KiB, %.1f ms |%n",
                what,
                usual,
                small.bytes() >> 10,
                small.cpuNs() / 1e6,
                large.bytes() >> 10,
                large.cpuNs() / 1e6);
        assertThat(large.bytes()).as(what).isLessThan(12 * small.bytes());
    }

    private Cost least(Load load, int size) throws Exception {
        Cost least = new Cost(Long.MAX_VALUE, Long.MAX_VALUE);
        for (int round = 0; round < ROUNDS; round++) {
            String topic = "t" + topics++;
            broker.createTopic(topic, 1, Map.of("max.message.bytes", "60000000"));
            await().atMost(PATIENCE)
                    .until(() -> client.fetch(Requests.fetch(topic, 1, 0).toBuilder())
                            .get()
                            .equals("NONE"));
            Cost before = spent();
            load.run(topic, size);
            Cost after = spent();
            least = new Cost(
                    Math.min(least.bytes(), after.bytes() - before.bytes()),
                    Math.min(least.cpuNs(), after.cpuNs() - before.cpuNs()));
        }
        return least;
    }

    private Cost spent() {
        long[] ids = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("clients-io"))
                .mapToLong(Thread::getId)
                .toArray();
        return new Cost(
                Arrays.stream(threads.getThreadAllocatedBytes(ids)).sum() - disk.bytes(),
                Arrays.stream(threads.getThreadCpuTime(ids)).sum());
    }
}
