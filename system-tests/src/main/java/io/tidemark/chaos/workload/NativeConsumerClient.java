package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Login;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;

/** Tidemark's consumer. */
final class NativeConsumerClient implements ConsumerClient {
    private final Consumer consumer;
    private List<TopicPartition> assigned = List.of();

    NativeConsumerClient(List<Endpoint> bootstrap, Login login, String rack) {
        consumer = Tidemark.consumer(config(bootstrap).withRack(rack), login.tls());
    }

    static ConsumerConfig config(List<Endpoint> bootstrap) {
        return new ConsumerConfig(
                bootstrap, ConsumerConfig.OnOutOfRange.FAIL, FETCH_BYTES, PARTITION_BYTES, MAX_WAIT, REQUEST_TIMEOUT);
    }

    @Override
    public void assign(SortedMap<TopicPartition, Long> offsets) {
        assigned = List.copyOf(offsets.keySet());
        consumer.assign(offsets);
    }

    @Override
    public Polled poll(Duration timeout) {
        try {
            return new Records(consumer.poll(timeout).stream()
                    .map(read -> new Fetched(
                            read.partition(),
                            read.offset(),
                            Payloads.valueOf(read.record().value())))
                    .toList());
        } catch (LogTruncatedException truncated) {
            return new Failure(
                    String.valueOf(truncated.getMessage()),
                    Map.of(truncated.partition(), truncated.firstDivergingOffset()));
        } catch (TidemarkException refused) {
            assigned.forEach(partition -> consumer.seek(partition, consumer.position(partition)));
            return new Failure(String.valueOf(refused.getMessage()), Map.of());
        }
    }

    @Override
    public long position(TopicPartition partition) {
        return consumer.position(partition);
    }

    @Override
    public OptionalLong highWatermark(TopicPartition partition) {
        try {
            return OptionalLong.of(consumer.endOf(partition, Wire.LogPosition.LATEST, REQUEST_TIMEOUT));
        } catch (TidemarkException unavailable) {
            return OptionalLong.empty();
        }
    }

    @Override
    public void close() {
        consumer.close();
    }
}
