package io.tidemark.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TransactionBatchesTest {
    private static final TopicPartition INPUT = new TopicPartition("orders", 0);
    private static final RecordKey PLAIN = RecordKey.offset("g", INPUT);

    private final Map<String, String> settings =
            new HashMap<>(Map.of("broker.id", "1", "zookeeper.connect", "localhost:2181", "log.dirs", "/logs"));

    @Test
    void shouldFlushOnlyWhatBelongsToATransactionByDefault() {
        RecordBatch transactional = batch(PLAIN);
        transactional.stampTransactional(new ProducerStamp(1, (short) 0, 0));

        assertThat(isFlushed("orders", transactional)).isTrue();
        assertThat(isFlushed(TopicNames.TRANSACTIONS, batch(PLAIN))).isTrue();
        assertThat(isFlushed(TopicNames.OFFSETS, batch(PLAIN, RecordKey.pendingOffset("g", INPUT, 1))))
                .isTrue();
        assertThat(isFlushed(TopicNames.OFFSETS, batch(RecordKey.endedTransaction(1))))
                .isTrue();
        assertThat(isFlushed(TopicNames.OFFSETS, batch(PLAIN, RecordKey.head("g"))))
                .isFalse();
        assertThat(isFlushed("orders", batch(RecordKey.endedTransaction(1)))).isFalse();
    }

    @Test
    void shouldFlushNothingIfTurnedOff() {
        settings.put("transaction.flush.mode", "async");

        assertThat(isFlushed(TopicNames.TRANSACTIONS, batch(PLAIN))).isFalse();
    }

    private boolean isFlushed(String topic, RecordBatch batch) {
        BrokerConfig config = ((ConfigOutcome.Valid<BrokerConfig>) BrokerConfig.parse(settings)).config();
        return TransactionBatches.in(config, SafetyRules.ALL)
                .of(new TopicPartition(topic, 0))
                .test(batch);
    }

    private static RecordBatch batch(RecordKey... keys) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1024, 1024);
        for (RecordKey key : keys) {
            builder.tryAppend(0, RecordCodec.encode(key), null, List.of());
        }
        return RecordBatch.at(builder.build(ProducerStamp.NONE), 0);
    }
}
