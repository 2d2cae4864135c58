package io.tidemark.mirror.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.verify.Comparison.Result;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.Digests.Detail;
import io.tidemark.model.mirror.Digests.Side;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.record.Codec;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.Placeholder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Real batches, through the hashing of the brokers, into the comparison. */
final class ComparisonTest implements Logs {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long PRODUCER = 7;

    private final Log mirror = new Log();
    private final Log source = new Log();
    private Runnable afterRead = () -> {};
    private int emptyResponses;
    private int maxKeys = 100;
    private long switchOffset = -1;

    @Test
    void shouldFindEachKindOfDifferenceBetweenBatches() {
        both(batch(0, 1, "a=1", "b=1"));
        mirror.add(batch(2, 1, "a=2"), batch(3, 1, "a=3"), batch(4, 2, "a=4"), new Placeholder(5, 5, 2, 0).bytes());
        source.add(batch(2, 1, "a=X"), batch(3, 2, "a=3"), batch(5, 2, "a=5"));
        ByteBuffer flipped = batch(6, 2, "a=6");
        flipped.put(flipped.limit() - 2, (byte) 'x');
        mirror.add(flipped);
        source.add(batch(6, 2, "a=6"), batch(7, 2, "a=7"));

        Result result = compare(Detail.BATCHES);

        assertThat(result.listed())
                .containsExactly(
                        "the batch at offset 2 differs from the source's",
                        "the batch at offset 3 has leader epoch 1 here, and 2 at the source",
                        "the batch at offset 4 is missing at the source",
                        "the batch at offset 5 is missing here",
                        "the batch at offset 6 is damaged here");
        assertThat(result.uncopiedOffsets()).isOne();
    }

    @Test
    void shouldPassPlaceholdersAndBatchesWithoutAnEpoch() {
        mirror.add(batch(0, 0, "a=1"), new Placeholder(1, 8, 0, 0).bytes());
        source.add(batch(0, -1, "a=1"));
        both(batch(9, 1, "a=2"), marker(10, true));

        assertThat(compare(Detail.DECODED_BATCHES)).isEqualTo(new Result(ORDERS, 0, 11, 0, 3, 0, 0, List.of(), ""));
    }

    @Test
    void shouldDecodeOnlyWhenAskedTo() {
        ByteBuffer undecodable = batch(0, 1, "a=1");
        undecodable.put(RecordBatch.HEADER_BYTES, (byte) 0x7E);
        RecordBatch.at(undecodable, 0).stamp(ProducerStamp.NONE);
        both(undecodable);

        assertThat(compare(Detail.BATCHES).differences()).isZero();
        assertThat(compare(Detail.DECODED_BATCHES).listed()).contains("the batch at offset 0 is damaged here");
    }

    @Test
    void shouldTakeAMovingLogStartForNoDifference() {
        LongStream.range(0, 10).forEach(offset -> both(batch(offset, 1, "a=1")));
        afterRead = () -> source.start = 6;

        assertThat(compare(Detail.BATCHES)).isEqualTo(new Result(ORDERS, 6, 10, 0, 4, 0, 0, List.of(), ""));
    }

    @Test
    void shouldTakeAnEmptyResponseForNoGap() {
        both(batch(0, 1, "a=1"));
        emptyResponses = 3;
        assertThat(compare(Detail.BATCHES).compared()).isOne();

        emptyResponses = Integer.MAX_VALUE;
        Result result = compare(Detail.BATCHES);
        assertThat(result.differences()).isZero();
        assertThat(result.problem()).isEqualTo("cannot read the mirror at offset 0: nothing is returned");
    }

    @Test
    void shouldReportASourceThatEndsBelowTheCopy() {
        both(batch(0, 1, "a=1"));
        mirror.add(batch(1, 1, "a=2"));

        assertThat(compare(Detail.BATCHES).listed())
                .containsExactly("the source's log ends at offset 1, and the copy at 2");
    }

    @Test
    void shouldPassSidesThatHaveCompactedAtDifferentTimes() {
        mirror.add(batch(0, 1, "a=1", "b=1", "c=1"), batch(3, 1, "b"), inTransaction(4, "a=aborted"), marker(5, false));
        mirror.aborted.add(new LocalEnds.Transaction(PRODUCER, 4));
        source.add(batch(0, 1, "a=1"));
        both(batch(6, 1, "d=1"));
        // Not copied yet, but it has already replaced offset 2.
        source.add(batch(7, 1, "c=2"));

        assertThat(compare(Detail.RECORDS)).isEqualTo(new Result(ORDERS, 0, 7, 1, 2, 0, 0, List.of(), ""));
    }

    @Test
    void shouldFindAMissedTombstoneAndAMissedAbort() {
        mirror.add(batch(0, 1, "expired=1"));
        both(batch(1, 1, "deleted=1"));
        source.add(batch(2, 1, "deleted"));
        mirror.add(inTransaction(3, "aborted=1"), marker(4, true));
        both(batch(5, 1, "z=1"));

        assertThat(compare(Detail.RECORDS).listed())
                .containsExactlyInAnyOrder(
                        "a key has its last value at offset 0 here, and no value at the source",
                        "a key has its last value at offset 1 here, and no value at the source",
                        "a key has its last value at offset 3 here, and no value at the source");
    }

    @Test
    void shouldNotBlameTheCopyForAKeyThatMayHaveBeenDeletedSinceTheSwitch() {
        source.add(batch(0, 1, "deleted=1"), batch(1, 1, "replaced=1"));
        mirror.add(batch(2, 1, "extra=1"));
        both(batch(3, 1, "z=1"));
        switchOffset = 4;
        assertThat(compare(Detail.RECORDS).differences()).as("before any write").isEqualTo(3);

        // The tombstone at offset 4 has expired.
        mirror.add(batch(5, 3, "replaced=2"));
        Result result = compare(Detail.RECORDS);

        assertThat(result.listed())
                .containsExactly("a key has its last value at offset 2 here, and no value at the source");
        assertThat(result.undecidedKeys()).isOne();
    }

    @Test
    void shouldPassAKeyThatIsWrittenAndCompactedDuringTheComparison() {
        source.add(batch(0, 1, "a=1"));
        both(batch(1, 1, "z=1"));
        source.add(batch(2, 1, "z=2"));
        mirror.add(batch(2, 1, "z=2"));
        LogEnds before = ends(Side.MIRROR);
        // Offset 3 has replaced offset 0 here. The first read after the first walk finds it replaced in turn.
        mirror.add(batch(3, 1, "a=2"), batch(4, 1, "z=3"));
        AtomicInteger reads = new AtomicInteger();
        afterRead = () -> {
            if (reads.incrementAndGet() == 4) {
                mirror.batches.remove(2);
                mirror.add(batch(5, 1, "a=3"));
            }
        };

        Result result =
                Comparison.of(new Comparison.Task(ORDERS, before, before, Detail.RECORDS, maxKeys, false), this);

        assertThat(result.listed()).isEmpty();
    }

    @Test
    void shouldFindEachKeyOnceHoweverFewFitIntoMemory() {
        for (int key = 0; key < 30; key++) {
            mirror.add(batch(key, 1, key + "=old"));
        }
        for (int key = 0; key < 23; key++) {
            both(batch(30 + key, 1, key + "=new"));
        }
        maxKeys = 4;

        Result result = compare(Detail.RECORDS);

        assertThat(result.differences()).isEqualTo(7);
        assertThat(result.listed()).doesNotHaveDuplicates();
        assertThat(result.compared()).isEqualTo(23);
    }

    @Test
    void shouldGoOnInsideABatchThatHasMoreRecordsThanAResponse() {
        int records = Digester.MAX_ENTRIES + 10;
        both(batch(0, 1, Collections.nCopies(records, "a=1").toArray(String[]::new)));

        assertThat(read(new Digests.Range(ORDERS, Side.SOURCE, 0, records, Detail.RECORDS))
                        .nextOffset())
                .isEqualTo(Digester.MAX_ENTRIES);
        assertThat(compare(Detail.RECORDS).compared()).isEqualTo(records);
    }

    @Test
    void shouldTellACompactedTailFromABacklogAndFromAFailure() {
        both(batch(0, 1, "a=1"));
        source.add(batch(1, 1, "a"));
        LocalEnds compacted = new LocalEnds(ends(Side.MIRROR), true, List.of());
        LogEnds there = ends(Side.SOURCE);
        assertThat(CompactedTail.isFound(ORDERS, compacted, there, this)).isFalse();

        source.batches.remove(1);
        assertThat(CompactedTail.isFound(ORDERS, compacted, there, this)).isTrue();
        assertThat(CompactedTail.isFound(ORDERS, compacted, compacted.ends(), this))
                .isFalse();
        assertThat(CompactedTail.isFound(ORDERS, new LocalEnds(compacted.ends(), false, List.of()), there, this))
                .isFalse();

        source.start = 2;
        assertThat(CompactedTail.isFound(ORDERS, compacted, there, this)).isFalse();
    }

    @Override
    public LogEnds ends(Side side) {
        Log log = side == Side.MIRROR ? mirror : source;
        long end = RecordBatch.at(log.batches.get(log.batches.size() - 1), 0).nextOffset();
        return new LogEnds(
                "", 9, log.start, end, end, end, new LogEnds.EpochEnd(2, switchOffset < 0 ? end : switchOffset));
    }

    /** Two batches at a time. */
    @Override
    public Digests read(Digests.Range range) {
        Log log = range.side() == Side.MIRROR ? mirror : source;
        Digester digester = new Digester(range);
        if (range.fromOffset() < log.start) {
            digester.onProblem("OFFSET_OUT_OF_RANGE");
        } else if (emptyResponses-- <= 0) {
            List<ByteBuffer> next = log.batches.stream()
                    .filter(each -> RecordBatch.at(each, 0).lastOffset() >= range.fromOffset())
                    .limit(2)
                    .toList();
            ByteBuffer all = ByteBuffer.allocate(
                    next.stream().mapToInt(ByteBuffer::remaining).sum());
            next.forEach(each -> all.put(each.duplicate()));
            digester.onBatches(all.flip(), log.aborted);
        }
        afterRead.run();
        return digester.result();
    }

    @Override
    public boolean mayRetry(int stalls) {
        return stalls < 5;
    }

    private Result compare(Detail detail) {
        return Comparison.of(
                new Comparison.Task(ORDERS, ends(Side.MIRROR), ends(Side.SOURCE), detail, maxKeys, switchOffset >= 0),
                this);
    }

    private void both(ByteBuffer... batches) {
        mirror.add(batches);
        source.add(batches);
    }

    /** @param records "key=value", or a key alone for a tombstone */
    private static ByteBuffer batch(long offset, int epoch, String... records) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 22, 1 << 22);
        for (String record : records) {
            List<ByteBuffer> parts = Arrays.stream(record.split("=", -1))
                    .map(StandardCharsets.UTF_8::encode)
                    .toList();
            builder.tryAppend(1_000, parts.get(0), parts.size() > 1 ? parts.get(1) : null, List.of());
        }
        return placed(builder.build(ProducerStamp.NONE), offset, epoch);
    }

    private static ByteBuffer inTransaction(long offset, String record) {
        ByteBuffer bytes = batch(offset, 1, record);
        RecordBatch.at(bytes, 0).stampTransactional(new ProducerStamp(PRODUCER, (short) 0, 0));
        return bytes;
    }

    private static ByteBuffer marker(long offset, boolean commit) {
        TxnMarker marker = new TxnMarker(new ProducerIdAndEpoch(PRODUCER, (short) 0), commit, 0, TxnMarker.NO_NUMBER);
        return placed(MarkerBatch.of(marker, 1_000), offset, 1);
    }

    private static ByteBuffer placed(ByteBuffer built, long offset, int epoch) {
        ByteBuffer bytes = ByteBuffer.allocate(built.remaining()).put(built).flip();
        RecordBatch.at(bytes, 0).assign(offset, epoch);
        return bytes;
    }

    private static final class Log {
        private final List<ByteBuffer> batches = new ArrayList<>();
        private final List<LocalEnds.Transaction> aborted = new ArrayList<>();
        private long start;

        void add(ByteBuffer... more) {
            batches.addAll(List.of(more));
        }
    }
}
