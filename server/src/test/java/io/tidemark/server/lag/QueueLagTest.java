package io.tidemark.server.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.ShareTotals;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueLagTest {
    private static final ShareState.Dead DEAD =
            new ShareState.Dead(ShareState.Cause.REJECTED, new SharePolicy.DeadLetters("dlq.orders", "", "", true));

    /** Ten unfinished records below 100. */
    private static final ShareState STATE = new ShareState(
            100,
            List.of(
                    new Run(10, 10, 1, Status.DEAD, 0, "", DEAD),
                    new Run(20, 21, 1, Status.AVAILABLE, 500, "", null),
                    new Run(30, 32, 1, Status.AVAILABLE, 0, "", null),
                    new Run(40, 43, 1, Status.HELD, 0, "", null)),
            List.of(),
            7);

    @ParameterizedTest
    @CsvSource({"0, 100, 10", "0, 150, 60", "96, 150, 54", "120, 150, 30", "0, 90, 10", "100, 100, 0"})
    void shouldCountTheUnfinishedAndUndeliveredRecordsWithinTheLog(long start, long end, long records) {
        QueueLag lag = lag(STATE, log(start, end));

        assertThat(lag.lag()).isEqualTo(new Lag(ErrorCode.NONE, start, end, records, records == 0 ? 0 : 900));
        assertThat(lag.startOffset()).isEqualTo(10);
        assertThat(lag.progress().totals())
                .extracting(ShareTotals::held, ShareTotals::delayed, ShareTotals::dead, ShareTotals::givenUp)
                .containsExactly(4L, 2L, 1L, 7L);
    }

    @Test
    void shouldCountADeadRecordOnceAfterASeekToBelowIt() {
        QueueLag lag = lag(new ShareState(5, STATE.runs().subList(0, 1), List.of(), 1), log(0, 20));

        assertThat(List.of(lag.startOffset(), lag.records())).containsExactly(5L, 15L);
    }

    @Test
    void shouldCountTheWholeLogOfAnAddedPartition() {
        assertThat(lag(ShareState.startingAt(ShareState.LOG_START), log(3, 20)).records())
                .isEqualTo(17);
    }

    @Test
    void shouldNeverShowAnUnknownLagAsZero() {
        assertThat(lag(ShareState.startingAt(ShareState.UNSET), log(0, 20)).records())
                .isEqualTo(Lag.UNKNOWN);
        assertThat(lag(STATE, Lag.unknown(ErrorCode.REQUEST_TIMED_OUT)).lag())
                .isEqualTo(Lag.unknown(ErrorCode.REQUEST_TIMED_OUT));
    }

    private static Lag log(long start, long end) {
        return new Lag(ErrorCode.NONE, start, end, end - start, 900);
    }

    private static QueueLag lag(ShareState state, Lag measured) {
        QueueProgress progress =
                new QueueProgress(new TopicPartition("orders", 0), new TopicId(1, 1), ShareTotals.of(state));
        return QueueLag.of(progress, Map.of(progress.position(), measured));
    }
}
