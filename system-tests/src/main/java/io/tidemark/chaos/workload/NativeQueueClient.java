package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.queue.QueueConfig;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.queue.QueueRecord;
import io.tidemark.client.typed.Serdes;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Tidemark's consumer of a queue. */
final class NativeQueueClient implements QueueClient {
    private final List<TopicPartition> partitions;
    private final QueueConsumer<byte[], byte[]> consumer;
    private List<QueueRecord<byte[], byte[]>> held = List.of();

    NativeQueueClient(List<Endpoint> bootstrap, Login login, WorkloadPlan plan) {
        partitions = plan.partitions();
        QueueConfig config = QueueConfig.of(bootstrap, QueuePlan.NAME, plan.topics());
        consumer = Tidemark.queue(config, Serdes.bytes(), Serdes.bytes(), login.tls(), Optional.empty());
    }

    @Override
    public List<Job> poll(Duration timeout) {
        held = consumer.poll(timeout, RECORDS_PER_POLL);
        return held.stream().map(this::job).toList();
    }

    @Override
    public Set<Integer> acknowledge(Function<Job, QueueEventType> how) {
        for (QueueRecord<byte[], byte[]> record : held) {
            switch (how.apply(job(record))) {
                case ACCEPT -> consumer.accept(record);
                case REJECT -> consumer.reject(record);
                default -> consumer.release(record);
            }
        }
        try {
            consumer.commit();
        } catch (TidemarkException e) {
            if (e.error() != ErrorCode.INVALID_RECORD_STATE && e.error() != ErrorCode.REQUEST_TIMED_OUT) {
                throw e;
            }
            return Set.of();
        }
        return held.stream()
                .map(record -> partitions.indexOf(record.partition()))
                .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        consumer.close();
    }

    private Job job(QueueRecord<byte[], byte[]> record) {
        return new Job(
                partitions.indexOf(record.partition()),
                record.offset(),
                Payloads.valueOf(record.raw().value()),
                record.deliveryCount());
    }
}
