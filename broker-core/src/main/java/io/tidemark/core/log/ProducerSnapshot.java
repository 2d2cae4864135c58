package io.tidemark.core.log;

import io.tidemark.core.log.LogTransactions.Start;
import io.tidemark.core.log.UnstableTransactions.Ended;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The producers of a log as of one of its ends. Layout, big-endian:
 *
 * <pre>
 *  0 version    int16  1, or 2 once the log has held a transactional batch or a marker
 *  2 endOffset  int64  end of the log that this describes
 * 10 lastEpoch  int32  epoch of the last batch below endOffset, -1 if there is none
 * 14 precedingBytes int32  size of the segment before the one of the snapshot's name; 0 if there is none
 * 18 count      int32  producers, silent longest first, each:
 *                      producerId int64, epoch int16, hadMore int8, batches int8, then per batch, oldest first:
 *                      firstSequence int32, lastSequence int32, firstOffset int64, lastOffset int64
 *    version 2 only    per producer, in the same order:
 *                      lastTimestampMs int64, firstOffset int64, lastNumber int64, markerOffset int64, coordinatorEpoch int32;
 *                      then lastOffset int64, firstAbortOffset int64, ended int32, and for each: firstOffset int64, markerOffset int64
 *    evicted           up to the CRC, ranges of evicted producer ids: first int64, last int64. Older brokers ignore them
 *    crc        int32  CRC-32C of everything before
 * </pre>
 *
 * <p>{@code lastEpoch} ties it to a history: the same offset and epoch in another place of the log's life is the same
 * content, any other combination is a snapshot of batches that were truncated since.
 */
record ProducerSnapshot(
        long endOffset,
        int lastEpoch,
        int precedingBytes,
        Collection<ProducerState> producers,
        EvictedProducers evicted,
        Transactions transactions) {
    private static final short FIRST_VERSION = 1;
    private static final short VERSION = 2;
    private static final int HEADER_BYTES = 22;
    private static final int PRODUCER_BYTES = 12;
    private static final int BATCH_BYTES = 24;
    private static final int PRODUCER_TXN_BYTES = 36;
    private static final int TRANSACTIONS_BYTES = 20;
    private static final int ENDED_BYTES = 16;
    private static final int CRC_BYTES = 4;

    /**
     * What is known of transactions apart from each producer's {@link ProducerState.Txn}.
     *
     * @param lastOffset of the last transactional batch or marker; -1 if there was none
     * @param firstAbortOffset see {@link ProducerStates#firstAbortOffset()}
     * @param ended transactions whose marker was not known to be committed; their positions are not stored
     */
    record Transactions(long lastOffset, long firstAbortOffset, List<Ended> ended) {
        static final Transactions NONE = new Transactions(-1, Long.MAX_VALUE, List.of());
    }

    /** Of a log that has had no transaction and evicted no producer. */
    ProducerSnapshot(long endOffset, int lastEpoch, int precedingBytes, Collection<ProducerState> producers) {
        this(endOffset, lastEpoch, precedingBytes, producers, new EvictedProducers(), Transactions.NONE);
    }

    ProducerSnapshot withPrecedingBytes(int bytes) {
        return new ProducerSnapshot(endOffset, lastEpoch, bytes, producers, evicted, transactions);
    }

    byte[] encode() {
        boolean isTransactional = transactions.lastOffset() >= 0;
        int sizeBytes = HEADER_BYTES + evicted.sizeBytes() + CRC_BYTES;
        for (ProducerState producer : producers) {
            sizeBytes += PRODUCER_BYTES + producer.window().size() * BATCH_BYTES;
        }
        if (isTransactional) {
            sizeBytes += producers.size() * PRODUCER_TXN_BYTES
                    + TRANSACTIONS_BYTES
                    + transactions.ended().size() * ENDED_BYTES;
        }
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
        bytes.putShort(isTransactional ? VERSION : FIRST_VERSION)
                .putLong(endOffset)
                .putInt(lastEpoch);
        bytes.putInt(precedingBytes).putInt(producers.size());
        for (ProducerState producer : producers) {
            bytes.putLong(producer.producerId()).putShort(producer.epoch());
            bytes.put((byte) (producer.hadMore() ? 1 : 0))
                    .put((byte) producer.window().size());
            for (ProducerState.Written batch : producer.window()) {
                bytes.putInt(batch.firstSequence()).putInt(batch.lastSequence());
                bytes.putLong(batch.firstOffset()).putLong(batch.lastOffset());
            }
        }
        if (isTransactional) {
            encodeTransactions(bytes);
        }
        evicted.writeTo(bytes);
        bytes.putInt(crcOf(bytes.array(), bytes.position()));
        return bytes.array();
    }

    /** Reads what {@link #encode()} wrote; empty if it is anything else. */
    static Optional<ProducerSnapshot> decode(byte[] content) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        int crcAt = content.length - CRC_BYTES;
        if (crcAt < HEADER_BYTES || bytes.getInt(crcAt) != crcOf(content, crcAt)) {
            return Optional.empty();
        }
        short version = bytes.getShort();
        if (version != FIRST_VERSION && version != VERSION) {
            return Optional.empty();
        }
        long endOffset = bytes.getLong();
        int lastEpoch = bytes.getInt();
        int precedingBytes = bytes.getInt();
        int count = bytes.getInt();
        List<ProducerState> producers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            producers.add(decodeProducer(bytes));
        }
        Transactions transactions = version == VERSION ? decodeTransactions(bytes, producers) : Transactions.NONE;
        EvictedProducers evicted = EvictedProducers.readFrom(bytes.limit(crcAt));
        return Optional.of(
                new ProducerSnapshot(endOffset, lastEpoch, precedingBytes, producers, evicted, transactions));
    }

    /** Whether the content is whole, and has a version that {@link #decode} does not read. */
    static boolean isOfNewerVersion(byte[] content) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        int crcAt = content.length - CRC_BYTES;
        return crcAt >= Short.BYTES && bytes.getInt(crcAt) == crcOf(content, crcAt) && bytes.getShort() > VERSION;
    }

    private void encodeTransactions(ByteBuffer bytes) {
        for (ProducerState producer : producers) {
            ProducerState.Txn txn = producer.txn();
            bytes.putLong(producer.lastTimestampMs()).putLong(txn.firstOffset()).putLong(txn.lastNumber());
            bytes.putLong(txn.markerOffset()).putInt(txn.coordinatorEpoch());
        }
        bytes.putLong(transactions.lastOffset()).putLong(transactions.firstAbortOffset());
        bytes.putInt(transactions.ended().size());
        for (Ended ended : transactions.ended()) {
            bytes.putLong(ended.start().offset()).putLong(ended.markerOffset());
        }
    }

    private static Transactions decodeTransactions(ByteBuffer bytes, List<ProducerState> producers) {
        for (ProducerState producer : producers) {
            producer.lastTimestampMs(bytes.getLong());
            producer.txn(new ProducerState.Txn(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getInt()));
        }
        long lastOffset = bytes.getLong();
        long firstAbortOffset = bytes.getLong();
        List<Ended> ended = new ArrayList<>();
        for (int left = bytes.getInt(); left > 0; left--) {
            ended.add(new Ended(new Start(bytes.getLong(), UnstableTransactions.NO_POSITION), bytes.getLong()));
        }
        return new Transactions(lastOffset, firstAbortOffset, ended);
    }

    private static ProducerState decodeProducer(ByteBuffer bytes) {
        long producerId = bytes.getLong();
        short epoch = bytes.getShort();
        boolean hadMore = bytes.get() != 0;
        int batches = bytes.get();
        List<ProducerState.Written> window = new ArrayList<>(batches);
        for (int i = 0; i < batches; i++) {
            window.add(new ProducerState.Written(bytes.getInt(), bytes.getInt(), bytes.getLong(), bytes.getLong()));
        }
        return new ProducerState(producerId, epoch, hadMore, window);
    }

    private static int crcOf(byte[] bytes, int count) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, count);
        return (int) crc.getValue();
    }
}
