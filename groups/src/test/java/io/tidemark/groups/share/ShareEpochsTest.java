package io.tidemark.groups.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.share.SharePartition.Batch;
import io.tidemark.groups.share.SharePartition.Holder;
import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log is a text here, with a character for each record that is its leader epoch. */
final class ShareEpochsTest {
    @ParameterizedTest
    @CsvSource({
        "aabb, aabbbcc, 4",
        "aabb, aabb, 4",
        "aabb, aabccc, 3",
        "aabb, aaaacc, 2",
        "aabb, a, 1",
        "aaaccee, aabbbdddff, 2",
        "accee, aaabbdddff, 1",
        "bbb, aaaac, 0",
        "aaa, bbbb, 0"
    })
    void shouldContinueWhereTheLogsDiffer(String read, String log, long common) {
        ShareState state = reconcile(afterReading(read), log, SafetyRules.ALL);

        assertThat(state.next()).isEqualTo(common);
        assertThat(state.runs().stream().mapToLong(Run::size).sum()).isEqualTo(common);
        assertThat(state.epochs())
                .isEqualTo(afterReading(read.substring(0, (int) common)).epochs());
    }

    /** The old leader had "aabbbb", and removed its first five records. The new one has removed none. */
    @ParameterizedTest
    @CsvSource({"aa, aabbbbc, 5", "aa, aabcccc, 3", "aa, aaccccc, 2", "'', aabbbbc, 5", "'', aabcccc, 3"})
    void shouldGoBackOverRemovedRecordsOnlyIfOthersHaveReplacedThem(String read, String log, long next) {
        SharePartition partition =
                new SharePartition(afterReading(read), ShareSettings.DEFAULTS, null, SafetyRules.ALL, 0);

        partition.onLogStart(5, 'b');

        assertThat(reconcile(partition.state(0), log, SafetyRules.ALL).next()).isEqualTo(next);
    }

    @Test
    void shouldOnlyClampAPositionWithoutAnEpoch() {
        assertThat(reconcile(ShareState.startingAt(2), "abc", SafetyRules.ALL).next())
                .isEqualTo(2);
        assertThat(reconcile(ShareState.startingAt(9), "abc", SafetyRules.ALL).next())
                .isEqualTo(3);
    }

    @Test
    void shouldKeepTheLatestEpochs() {
        assertThat(afterReading("abcdefghijklmnopqrst").epochs())
                .hasSize(ShareEpochs.KEPT)
                .startsWith(new EpochStart('e', 4))
                .endsWith(new EpochStart('t', 19));
    }

    @Test
    void shouldSkipNewRecordsWithThePlantedFault() {
        assertThat(reconcile(afterReading("aaa"), "abbb", SafetyRules.without(SafetyRule.CLAIM_CHECKS_EPOCH))
                        .next())
                .isEqualTo(3);
    }

    private static ShareState afterReading(String log) {
        SharePartition partition =
                new SharePartition(ShareState.startingAt(0), ShareSettings.DEFAULTS, null, SafetyRules.ALL, 0);
        List<Batch> batches = IntStream.range(0, log.length())
                .mapToObj(offset -> new Batch(offset, offset, log.charAt(offset), true))
                .toList();
        partition.acquire(new Holder("a", false), 0, batches, 100, true);
        return partition.state(0);
    }

    private static ShareState reconcile(ShareState state, String log, SafetyRules rules) {
        return ShareEpochs.reconcile(state, epoch -> Optional.of(endOf(log, epoch)), log.length(), rules);
    }

    private static ShareEpochs.End endOf(String log, int epoch) {
        int end = (int) log.chars().filter(each -> each <= epoch).count();
        return new ShareEpochs.End(end == 0 ? epoch : log.charAt(end - 1), end);
    }
}
