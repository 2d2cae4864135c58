package io.tidemark.sim.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.checker.AnomalyKind;
import io.tidemark.checker.CheckOptions;
import io.tidemark.checker.Checker;
import io.tidemark.checker.KindFindings;
import io.tidemark.history.Action;
import io.tidemark.history.Action.Assignment;
import io.tidemark.history.Action.Function;
import io.tidemark.history.Action.Start;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.Action.Via;
import io.tidemark.history.History;
import io.tidemark.history.Operation;
import io.tidemark.history.Phase;
import io.tidemark.history.ReadRecords;
import io.tidemark.history.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log has the values 10 and 11, loses 11, and goes on with 12 and 13. */
final class LostValuesTest {
    private static final int PRODUCER = 0;
    private static final int READ_THE_LOST = 1;
    private static final int READ_THE_KEPT = 2;
    private static final int LAST_READER = 3;

    private final List<Operation> operations = new ArrayList<>();
    private final LostValues lost = new LostValues();
    private final List<EmptyTail> emptyTails = new ArrayList<>();

    @BeforeEach
    void loseOne() {
        send(0, 10);
        send(1, 11);
        read(READ_THE_LOST, Start.BEGINNING, 0, 10, 11);
        read(READ_THE_KEPT, Start.BEGINNING, 0, 10);
        lost.add(0, 1, 11);
        send(1, 12);
        send(2, 13);
    }

    @Test
    void shouldAcceptWhatFollowsFromTheLoss() {
        read(READ_THE_LOST, Start.KEPT, 2, 13);
        toldOfTruncation(READ_THE_LOST);
        read(LAST_READER, Start.FINAL_READ, 0, 10, 12, 13);

        assertThat(anomalies(lost)).isEmpty();
        assertThat(anomalies(new LostValues())).contains(AnomalyKind.ACKED_RECORD_LOST);
    }

    // Fails if: LostValues excuses a truncation behind any offsets without records, or behind none
    @ParameterizedTest
    @CsvSource({"1, 2, true", "1, 1, false", "2, 3, false"})
    void shouldAcceptATruncationOnlyIfTheConsumerHadPassedALostOffset(long first, long end, boolean isAccepted) {
        toldOfTruncation(READ_THE_KEPT);
        emptyTails.add(new EmptyTail(READ_THE_KEPT, 0, 1, first, end));
        read(LAST_READER, Start.FINAL_READ, 0, 10, 12, 13);

        assertThat(anomalies(lost)).isEqualTo(isAccepted ? List.of() : List.of(AnomalyKind.TRUNCATION_SEEN));
    }

    @Test
    void shouldFindAnotherLoss() {
        read(LAST_READER, Start.FINAL_READ, 0, 10, 12);

        assertThat(anomalies(lost)).contains(AnomalyKind.ACKED_RECORD_LOST);
    }

    @Test
    void shouldFindADuplicate() {
        read(LAST_READER, Start.FINAL_READ, 0, 10, 12, 13, 13);

        assertThat(anomalies(lost)).contains(AnomalyKind.DUPLICATE);
    }

    @Test
    void shouldExcuseNoConsumerWhosePositionWasKept() {
        read(READ_THE_KEPT, Start.KEPT, 2, 13);
        toldOfTruncation(READ_THE_KEPT);

        assertThat(anomalies(lost)).contains(AnomalyKind.CONSUMER_SKIP, AnomalyKind.TRUNCATION_SEEN);
    }

    @Test
    void shouldExcuseNoConsumerThatHasBegunAgain() {
        read(READ_THE_LOST, Start.BEGINNING, 0, 10);
        read(READ_THE_LOST, Start.KEPT, 2, 13);

        assertThat(anomalies(lost)).contains(AnomalyKind.CONSUMER_SKIP);
    }

    private List<AnomalyKind> anomalies(LostValues excused) {
        History history = new History(operations, List.of(), 2L * operations.size());
        return Checker.check(excused.removeFrom(history, emptyTails), CheckOptions.STRICT).found().stream()
                .filter(KindFindings::isBad)
                .map(KindFindings::kind)
                .toList();
    }

    private void send(long offset, long value) {
        add(
                PRODUCER,
                Phase.OK,
                Transfer.of(Function.SEND, List.of(Step.Send.of(0, value).at(offset))));
    }

    private void read(int process, Start start, long firstOffset, long... values) {
        add(process, Phase.OK, new Assignment(Via.ASSIGN, List.of(0), start));
        long[] offsets =
                LongStream.range(firstOffset, firstOffset + values.length).toArray();
        Step poll = new Step.Poll(List.of(ReadRecords.of(0, offsets, values)));
        add(process, Phase.OK, Transfer.of(Function.POLL, List.of(poll)));
    }

    private void toldOfTruncation(int process) {
        add(process, Phase.FAIL, Reading.ASKED.toldOf(new TreeMap<>(Collections.singletonMap(0, 1L))));
    }

    private void add(int process, Phase outcome, Action action) {
        long index = 2L * operations.size();
        operations.add(new Operation(process, outcome, index, index + 1, action));
    }
}
