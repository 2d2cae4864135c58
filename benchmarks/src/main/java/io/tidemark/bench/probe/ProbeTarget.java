package io.tidemark.bench.probe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A cluster as the probe sees it, through one of the two clients. Used by one thread. */
interface ProbeTarget extends AutoCloseable {
    /** How long an administrative call may take. */
    Duration PATIENCE = Duration.ofSeconds(30);

    /** How long a poll waits for records. */
    Duration POLL = Duration.ofMillis(100);

    /**
     * How a sink sends: acks=all.
     *
     * @param idempotence whether the client repeats what may have been written
     * @param lingerMs how long a batch waits for more
     * @param request how long one attempt may take
     * @param delivery how long a send may take, retries included
     */
    record SinkSettings(Idempotence idempotence, int lingerMs, Duration request, Duration delivery, Batching batching) {
        /** Kafka's defaults, apart from the batching. */
        static SinkSettings ordinary(Batching batching) {
            return new SinkSettings(Idempotence.ON, 5, Duration.ofSeconds(30), Duration.ofMinutes(2), batching);
        }
    }

    /** The sizes and compression of a producer's batches. */
    record Batching(int batchBytes, long bufferBytes, boolean zstd) {
        static final Batching DEFAULT = new Batching(16 << 10, 32 << 20, false);
    }

    /** Whether the client numbers its batches. */
    enum Idempotence {
        ON,
        OFF
    }

    /** Opens a producer. */
    RecordSink open(SinkSettings settings);

    /** Opens a consumer with the client's default settings, outside any group. */
    RecordSource read(String topic, int partitions);

    /** The broker that is the active controller. */
    int controller() throws ExecutionException, InterruptedException, TimeoutException;

    /** The topic's partitions, in order. */
    List<PartitionView> partitions(String topic) throws ExecutionException, InterruptedException, TimeoutException;

    @Override
    void close();

    /**
     * One partition.
     *
     * @param leader null while there is none
     */
    record PartitionView(int partition, @Nullable Integer leader, List<Integer> inSync) {}
}
