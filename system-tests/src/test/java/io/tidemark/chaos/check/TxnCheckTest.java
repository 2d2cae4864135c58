package io.tidemark.chaos.check;

import static io.tidemark.chaos.model.GroupEvent.NONE;
import static io.tidemark.chaos.model.TxnEvent.TxnType.ABORTED;
import static io.tidemark.chaos.model.TxnEvent.TxnType.COMMITTED;
import static io.tidemark.chaos.model.TxnEvent.TxnType.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.TxnEvent;
import io.tidemark.chaos.model.TxnEvent.TxnType;
import io.tidemark.chaos.model.TxnPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these histories a value's hundreds are its partition's key, and its last two digits are its offset unless stated. */
final class TxnCheckTest {
    private static final String PRODUCER = TxnPlan.PRODUCERS.get(0).name();
    private static final String FINAL = TxnPlan.FINAL_READER.name();

    private final List<TxnEvent> events = new ArrayList<>();

    @BeforeEach
    void letEveryProducerCommit() {
        TxnPlan.PRODUCERS.forEach(producer -> add(producer.name(), COMMITTED, NONE));
    }

    @Test
    void shouldPassACorrectHistoryAndCountIt() {
        fetched(NONE);
        transaction(COMMITTED, 7, 1, 101);
        transaction(ABORTED, 8, 2, 102);
        add(PRODUCER, TxnType.FENCED, NONE);
        fetched(7);
        transaction(UNKNOWN, 9, 3, 103);
        transaction(UNKNOWN, 10, 4, 104);
        transaction(COMMITTED, NONE, 5);
        fetched(9);
        read("live", 0, 1, 3);
        read("live", 2, 3, 5);
        read(FINAL, 0, 1, 3, 5);
        read(FINAL, 0, 101, 103);

        assertThat(kindsAtEnd()).isEmpty();
        assertThat(check().shortfalls()).isEmpty();
        assertThat(check().counts()).containsEntry("unknown", 2L).containsEntry("records in the final read", 5L);
    }

    @ParameterizedTest
    @CsvSource({
        "COMMITTED, 0, txn-lost",
        "COMMITTED, 1, txn-torn",
        "UNKNOWN, 1, txn-torn",
        "ABORTED, 1, txn-aborted-read"
    })
    void shouldCompareTheFinalReadWithTheOutcome(TxnType outcome, int recordsRead, String kind) {
        transaction(outcome, NONE, 1, 101);
        LongStream.of(1, 101).limit(recordsRead).forEach(value -> read(FINAL, 0, value));

        assertThat(kindsAtEnd()).containsExactly(kind);
    }

    @Test
    void shouldFindAnAbortedRecordThatOnlyALiveReaderSaw() {
        transaction(ABORTED, NONE, 1);
        read("live", 0, 1);

        assertThat(kindsAtEnd()).containsExactly("txn-aborted-read", "txn-reads-differ");
    }

    @Test
    void shouldFindAReadBeforeTheCommit() {
        read("live", 0, 1);
        transaction(COMMITTED, NONE, 1);
        read(FINAL, 0, 1);

        assertThat(kindsAtEnd()).containsExactly("txn-open-read");
    }

    @ParameterizedTest
    @CsvSource({"2, txn-unknown-record", "1, txn-duplicate"})
    void shouldFindAnExtraRecord(long value, String kind) {
        transaction(COMMITTED, NONE, 1);
        add(FINAL, TxnType.READ, 0, new Delivery(0, 1, 1), new Delivery(0, 2, value));

        assertThat(kindsAtEnd()).containsExactly(kind);
    }

    @Test
    void shouldFindARecordInAnotherPartition() {
        transaction(COMMITTED, NONE, 1);
        add(FINAL, TxnType.READ, 0, new Delivery(1, 1, 1));

        assertThat(kindsAtEnd()).containsExactly("txn-unknown-record");
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void shouldDemandOrderOnlyWithinATransactionalId(int secondProducer, int findings) {
        transaction(COMMITTED, NONE, 1);
        add(TxnPlan.PRODUCERS.get(secondProducer).name(), COMMITTED, NONE, new Delivery(0, NONE, 2));
        add(FINAL, TxnType.READ, 0, new Delivery(0, 1, 2), new Delivery(0, 2, 1));

        assertThat(kindsAtEnd()).hasSize(findings).isSubsetOf("txn-reordered");
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 3", "0, 1, 3", "3, 1, 2"})
    void shouldFindALiveReadThatSkipsOrGoesBack(long from, long first, long second) {
        transaction(COMMITTED, NONE, 1, 2, 3);
        read("live", from, first, second);
        read(FINAL, 0, 1, 2, 3);

        assertThat(kindsAtEnd()).containsExactly("txn-reads-differ");
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, true, 7", "ABORTED, false, 8", "UNKNOWN, true, 7", "UNKNOWN, false, 8"})
    void shouldFindAnOffsetThatContradictsTheRecords(TxnType outcome, boolean isRead, long offset) {
        transaction(COMMITTED, 7, 1);
        transaction(outcome, 8, 2);
        fetched(offset);
        read(FINAL, 0, isRead ? new long[] {1, 2} : new long[] {1});

        assertThat(kindsAtEnd()).containsExactly("txn-wrong-offset");
    }

    @Test
    void shouldReportAStuckFinalReadAndNotWhatLiesBehindIt() {
        transaction(COMMITTED, NONE, 1);
        add(FINAL, TxnType.STUCK, NONE);

        assertThat(check().findings()).extracting(Finding::kind).containsExactly("txn-stuck");
    }

    @Test
    void shouldReportAClientError() {
        add(PRODUCER, TxnType.ERROR, NONE);

        assertThat(kindsAtEnd()).containsExactly("txn-client-error");
    }

    @Test
    void shouldFailARunInWhichNothingCommitted() {
        events.clear();
        transaction(UNKNOWN, NONE, 1);

        assertThat(kindsAtEnd()).containsExactly("txn-none-committed");
        assertThat(check().shortfalls()).contains("transactions, fenced: 0, needed: 1");
    }

    @Test
    void shouldNotJudgeRecordsWithoutAFinalRead() {
        read("live", 0, 1);

        assertThat(check().findings()).isEmpty();
        assertThat(check().shortfalls()).contains("the run ended before the final read of the transactions");
    }

    private void transaction(TxnType outcome, long offset, long... values) {
        add(PRODUCER, outcome, offset, records(values));
    }

    private void read(String reader, long from, long... values) {
        add(reader, TxnType.READ, from, records(values));
    }

    private void fetched(long offset) {
        add(PRODUCER, TxnType.FETCHED, offset);
    }

    private static Delivery[] records(long... values) {
        return LongStream.of(values)
                .mapToObj(value -> new Delivery((int) (value / 100), value % 100, value))
                .toArray(Delivery[]::new);
    }

    private void add(String client, TxnType type, long offset, Delivery... records) {
        events.add(new TxnEvent(events.size(), client, type, offset, List.of(records), ""));
    }

    private List<String> kindsAtEnd() {
        add(FINAL, TxnType.AT_END, NONE);
        return check().findings().stream().map(Finding::kind).toList();
    }

    private TxnCheck.Result check() {
        return TxnCheck.check(events, TxnPlan.partitions(1));
    }
}
