package io.tidemark.coordination.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.SafetyRules;
import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.model.internal.LogHistory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader of epoch 5 has committed a log that ends at offset 10 in epoch 1. */
final class LogRankTest {
    private static final Optional<InheritedCommit> COMMIT = Optional.of(new InheritedCommit(5, 1, 10));
    private static final LogEnd COMMITTER = log(1, 10, 10, 1, COMMIT);

    // I23
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a deposed leader's batches in its place, 3, 20, 8, 1, false",
        "a shorter log, 1, 8, 8, 1, false",
        "more batches of its epoch, 1, 12, 12, 1, true",
        "later batches behind it, 3, 20, 10, 1, true",
        "committed batches in its place, 3, 9, 8, 3, true",
        "batches of a later leader, 6, 9, 8, 1, true"
    })
    void shouldOverruleOnlyUncommittedBatchesInItsPlace(
            String what, int lastEpoch, long end, long endOfFirstEpoch, int committedEpoch, boolean wins) {
        LogEnd rival = log(lastEpoch, end, endOfFirstEpoch, committedEpoch, Optional.empty());

        assertThat(best(COMMITTER, rival)).as(what).isEqualTo(wins ? rival : COMMITTER);
    }

    @Test
    void shouldTakeTheLogOfAnOlderBrokerForCommitted() {
        assertThat(best(COMMITTER, new LogEnd(3, 9))).isEqualTo(new LogEnd(3, 9));
    }

    @Test
    void shouldCountForAnotherCopyWhenItsOwnHasMovedAway() {
        LogEnd emptied = new LogEnd(-1, 0, -1, Optional.of(new LogHistory(0, -1, new TreeMap<>(), COMMIT)));

        assertThat(best(emptied, new LogEnd(1, 10), log(3, 20, 8, 1, Optional.empty())))
                .isEqualTo(new LogEnd(1, 10));
    }

    // I23
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "only deleted records, 3, 99, -1, false",
        "only deleted records of the same epoch, 7, 99, -1, false",
        "an earlier restart, 3, 99, 6, false",
        "records from the log start on, 3, 101, -1, true",
        "written after an unclean election, 8, 20, -1, true",
        "copied again after a reset, 0, 20, 8, true"
    })
    void shouldRankALogThatRestartedEmptyByTheEpochOfThat(
            String what, int lastEpoch, long end, int restartEpoch, boolean wins) {
        LogEnd empty = committed(-1, 100, 7, false);
        LogEnd rival = committed(lastEpoch, end, restartEpoch, false);

        assertThat(best(empty, rival)).as(what).isEqualTo(wins ? rival : empty);
    }

    @Test
    void shouldLetOneRecordOfAResetCountForAllLogs() {
        assertThat(best(committed(-1, 100, 7, false), committed(0, 20, 8, false), new LogEnd(0, 30)))
                .isEqualTo(new LogEnd(0, 30));
    }

    @Test
    void shouldNotTrustAnEmptyLogOfUnknownAge() {
        assertThat(best(new LogEnd(-1, 100), new LogEnd(0, 30))).isEqualTo(new LogEnd(0, 30));
    }

    @Test
    void shouldNotLetAStaleLeadersCommitUndoARestart() {
        LogEnd empty = committed(-1, 100, 3, false);

        assertThat(best(COMMITTER, empty)).isEqualTo(empty);
    }

    @Test
    void shouldPreferASoundLogUnlessItIsShorter() {
        LogEnd damaged = committed(3, 20, -1, true);

        assertThat(best(damaged, new LogEnd(3, 20))).isEqualTo(new LogEnd(3, 20));
        assertThat(best(new LogEnd(3, 19), damaged)).isEqualTo(damaged);
    }

    static LogEnd committed(int lastEpoch, long end, int restartEpoch, boolean isDamaged) {
        LogHistory history = new LogHistory(end, lastEpoch, new TreeMap<>(), Optional.empty(), restartEpoch, isDamaged);
        return new LogEnd(lastEpoch, end, -1, Optional.of(history));
    }

    private static LogEnd best(LogEnd... logs) {
        return Collections.max(List.of(logs), LogRank.among(List.of(logs), SafetyRules.ALL));
    }

    private static LogEnd log(
            int lastEpoch, long end, long endOfFirstEpoch, int committedEpoch, Optional<InheritedCommit> commit) {
        SortedMap<Integer, Long> ends = new TreeMap<>(Map.of(1, endOfFirstEpoch));
        ends.put(lastEpoch, end);
        long highWatermark = committedEpoch == 1 ? 4 : end;
        return new LogEnd(lastEpoch, end, -1, Optional.of(new LogHistory(highWatermark, committedEpoch, ends, commit)));
    }
}
