package io.tidemark.txn.store;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnState;
import io.tidemark.txn.StoredTxn;
import io.tidemark.txn.StoredTxn.Cause;
import io.tidemark.txn.StoredTxn.Outcome;
import io.tidemark.txn.TxnDecision.TxnRecord;
import io.tidemark.wire.store.v1.TransactionValue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Keys and values of the transaction topic, as docs/storage-format.md describes them. */
public final class TxnCodec {
    /** Kafka's only key version is 0, and its tools skip others. */
    private static final short KEY_VERSION = 1000;

    private static final short VALUE_VERSION = 0;
    private static final String STATE_PREFIX = "STATE_";
    private static final String CAUSE_PREFIX = "CAUSE_";

    private TxnCodec() {}

    public static ByteBuffer key(String transactionalId) {
        byte[] id = transactionalId.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + id.length)
                .putShort(KEY_VERSION)
                .putShort((short) id.length)
                .put(id)
                .flip();
    }

    public static ByteBuffer value(StoredTxn txn) {
        TransactionValue.Builder out = TransactionValue.newBuilder()
                .setProducer(toStored(txn.producer()))
                .setState(TransactionValue.State.valueOf(
                        STATE_PREFIX + txn.state().name()))
                .setNumber(txn.number())
                .setTimeoutMs(txn.timeoutMs())
                .setSinceMs(txn.sinceMs());
        TransactionValue.Topic.Builder topic = null;
        for (TopicPartition each : txn.partitions()) {
            if (topic == null || !topic.getName().equals(each.topic())) {
                topic = out.addTopicsBuilder().setName(each.topic());
            }
            topic.addPartitions(each.partition());
        }
        for (Outcome each : txn.history()) {
            out.addHistory(TransactionValue.Outcome.newBuilder()
                    .setProducer(toStored(each.producer()))
                    .setCause(TransactionValue.Cause.valueOf(
                            CAUSE_PREFIX + each.cause().name()))
                    .setCommitted(each.committed())
                    .setSuccessor(toStored(each.successor())));
        }
        byte[] message = out.build().toByteArray();
        return ByteBuffer.allocate(2 + message.length)
                .putShort(VALUE_VERSION)
                .put(message)
                .flip();
    }

    /**
     * Reads a record without moving the buffers.
     *
     * @return null for a barrier, and for a key version that only a later release knows
     * @throws IllegalArgumentException if the record is malformed
     */
    public static @Nullable TxnRecord decode(ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes) {
        try {
            ByteBuffer key = keyBytes.duplicate();
            if (key.getShort() != KEY_VERSION) {
                return null;
            }
            byte[] id = new byte[Short.toUnsignedInt(key.getShort())];
            key.get(id);
            return new TxnRecord(
                    new String(id, StandardCharsets.UTF_8),
                    valueBytes == null ? null : decodeValue(valueBytes.duplicate()));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a key or value is too short", e);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a value is not a valid protobuf message", e);
        }
    }

    private static StoredTxn decodeValue(ByteBuffer in) throws InvalidProtocolBufferException {
        short version = in.getShort();
        if (version != VALUE_VERSION) {
            throw new IllegalArgumentException("a value has the unknown version " + version);
        }
        TransactionValue value = TransactionValue.parseFrom(in);
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        for (TransactionValue.Topic topic : value.getTopicsList()) {
            topic.getPartitionsList().forEach(index -> partitions.add(new TopicPartition(topic.getName(), index)));
        }
        List<Outcome> history = value.getHistoryList().stream()
                .map(each -> new Outcome(
                        fromStored(each.getProducer()),
                        constant(Cause.values(), CAUSE_PREFIX, each.getCause()),
                        each.getCommitted(),
                        fromStored(each.getSuccessor())))
                .toList();
        return new StoredTxn(
                fromStored(value.getProducer()),
                constant(TxnState.values(), STATE_PREFIX, value.getState()),
                value.getNumber(),
                value.getTimeoutMs(),
                value.getSinceMs(),
                partitions,
                history);
    }

    private static <T extends Enum<T>> T constant(T[] constants, String prefix, Enum<?> stored) {
        for (T each : constants) {
            if (stored.name().equals(prefix + each.name())) {
                return each;
            }
        }
        throw new IllegalArgumentException("a value has an unknown state or cause");
    }

    private static TransactionValue.Producer toStored(ProducerIdAndEpoch producer) {
        return TransactionValue.Producer.newBuilder()
                .setId(producer.id())
                .setEpoch(producer.epoch())
                .build();
    }

    private static ProducerIdAndEpoch fromStored(TransactionValue.Producer producer) {
        return new ProducerIdAndEpoch(producer.getId(), (short) producer.getEpoch());
    }
}
