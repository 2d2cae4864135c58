package io.tidemark.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.history.Phase;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

final class KafkaClientsTest {
    private static final TopicPartition PARTITION = new TopicPartition("events", 0);
    private static final org.apache.kafka.common.TopicPartition NAMED =
            new org.apache.kafka.common.TopicPartition("events", 0);

    private final MockConsumer<ByteBuffer, ByteBuffer> kafka = new MockConsumer<>(OffsetResetStrategy.NONE);
    private final ConsumerClient consumer = new KafkaConsumerClient(kafka);

    @Test
    void shouldTakeOnlyTheRefusalOfASingleAttemptForAFailure() {
        for (ProducerKind kind : ProducerKind.values()) {
            List<Errors> failures = Stream.of(Errors.values())
                    .filter(error -> error != Errors.NONE && phase(kind, error.exception(), false) != Phase.INFO)
                    .toList();
            Object retries = KafkaSettings.producer(kind, List.of(new Endpoint("127.0.0.1", 1)))
                    .get("retries");

            assertThat(failures)
                    .as("%s", kind)
                    .isEqualTo(
                            retries.equals(0)
                                    ? List.of(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NOT_ENOUGH_REPLICAS)
                                    : List.of());
        }
        assertThat(phase(ProducerKind.NO_RETRIES, Errors.NOT_ENOUGH_REPLICAS.exception(), false))
                .isEqualTo(Phase.FAIL);
    }

    @Test
    void shouldTakeATimeoutForAFailureOnlyIfTheRecordWasNeverQueued() {
        assertThat(phase(ProducerKind.IDEMPOTENT, new TimeoutException("no metadata"), true))
                .isEqualTo(Phase.FAIL);
        assertThat(phase(ProducerKind.IDEMPOTENT, new TimeoutException("expired"), false))
                .isEqualTo(Phase.INFO);
        assertThat(phase(ProducerKind.IDEMPOTENT, new KafkaException("in an error state"), true))
                .isEqualTo(Phase.INFO);
    }

    @Test
    void shouldReportOutOfRangeAsTruncationOnlyAfterARecordWasRead() {
        consumer.assign(new TreeMap<>(Map.of(PARTITION, 7L)));
        assertThat(truncatedBy(new OffsetOutOfRangeException(Map.of(NAMED, 7L))))
                .isEmpty();

        kafka.addRecord(new ConsumerRecord<>("events", 0, 7, null, Payloads.of(42)));
        assertThat(consumer.poll(Duration.ZERO))
                .isEqualTo(new ConsumerClient.Records(List.of(new ConsumerClient.Fetched(PARTITION, 7, 42))));
        assertThat(consumer.position(PARTITION)).isEqualTo(8);
        assertThat(truncatedBy(new OffsetOutOfRangeException(Map.of(NAMED, 8L))))
                .isEqualTo(Map.of(PARTITION, 7L));

        consumer.assign(new TreeMap<>(Map.of(PARTITION, 20L)));
        assertThat(truncatedBy(new OffsetOutOfRangeException(Map.of(NAMED, 20L))))
                .isEmpty();
    }

    @Test
    void shouldReportWhereTheLogDiverged() {
        consumer.assign(new TreeMap<>(Map.of(PARTITION, 7L)));

        assertThat(truncatedBy(new LogTruncationException(Map.of(NAMED, 7L), Map.of(NAMED, new OffsetAndMetadata(3)))))
                .isEqualTo(Map.of(PARTITION, 3L));
    }

    private static Phase phase(ProducerKind kind, Exception failure, boolean duringSend) {
        return KafkaProducerClient.failed(kind, failure, duringSend).phase();
    }

    private Map<TopicPartition, Long> truncatedBy(KafkaException failure) {
        kafka.setPollException(failure);
        return ((ConsumerClient.Failure) consumer.poll(Duration.ZERO)).truncated();
    }
}
