package io.tidemark.replication.fetch;

import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.produce.Produce;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A transactional producer of protocol V1 in one partition, and its coordinator. The lists that it returns get the responses. */
public final class TestProducer {
    public static final int TIMEOUT_MS = 1_000;

    private final TestBroker broker;
    private final TopicPartition partition;
    private final long id;
    private int sequence;
    private long number = 1;

    public TestProducer(TestBroker broker, TopicPartition partition, long id) {
        this.broker = broker;
        this.partition = partition;
        this.id = id;
    }

    /** A transactional batch of one record. */
    public static ByteBuffer batch(long id, int epoch, int sequence, String value, long timestampMs) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 256, 1 << 20);
        builder.tryAppend(timestampMs, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
        return builder.buildTransactional(new ProducerStamp(id, (short) epoch, sequence));
    }

    public TestProducer send(String value) {
        return send(value, 0);
    }

    public TestProducer send(String value, long timestampMs) {
        Produce.Part part = new Produce.Part(partition, -1, batch(id, 0, sequence++, value, timestampMs), null, number);
        Produce.Transaction transaction = new Produce.Transaction("tx", TxnProtocol.V1);
        broker.produce(
                new Produce.Request(Acks.ALL, TIMEOUT_MS, List.of(part), Produce.Origin.KAFKA, transaction),
                new ArrayList<>());
        return this;
    }

    public List<ErrorCode> commit() {
        return end(true, number++);
    }

    public List<ErrorCode> abort() {
        return end(false, number++);
    }

    public List<ErrorCode> end(boolean commit, long transactionNumber) {
        List<ErrorCode> outcomes = new ArrayList<>();
        TxnMarker marker = new TxnMarker(new ProducerIdAndEpoch(id, (short) 0), commit, 0, transactionNumber);
        broker.markers().write(partition, marker, TIMEOUT_MS, outcomes::add);
        return outcomes;
    }
}
