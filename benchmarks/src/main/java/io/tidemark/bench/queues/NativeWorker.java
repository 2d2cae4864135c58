package io.tidemark.bench.queues;

import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.queue.QueueRecord;
import io.tidemark.client.typed.Serdes;
import java.util.List;
import java.util.Objects;

/** Tidemark's consumer. It keeps its records through a failover, so a commit that fails, fails the case. */
final class NativeWorker implements Worker {
    private final QueueConsumer<byte[], byte[]> consumer;
    private final int maxRecords;
    private List<QueueRecord<byte[], byte[]>> held = List.of();

    NativeWorker(int maxRecords, Jobs jobs, String queue) {
        this.maxRecords = maxRecords;
        consumer = jobs.cluster.nativeClient().group(queue).queue(Serdes.bytes(), Serdes.bytes(), jobs.topic);
    }

    @Override
    public List<byte[]> poll() {
        accept();
        held = consumer.poll(POLL, maxRecords);
        return held.stream()
                .map(record -> Objects.requireNonNull(record.value()))
                .toList();
    }

    @Override
    public boolean commit() {
        accept();
        consumer.commit();
        return true;
    }

    private void accept() {
        held.forEach(consumer::accept);
        held = List.of();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
