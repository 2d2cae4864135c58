package io.tidemark.bench.groups;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupTableTest {
    @ParameterizedTest
    @CsvSource({
        "CLASSIC_FAILOVER, 1000, 200, yes",
        "CONSUMER_FAILOVER, 1000, 201, NO",
        "CLASSIC_REBALANCES, 0, 0, yes",
        "ONE_COMMITTER, 100, 100, yes",
        "MANY_COMMITTERS, 100, 99, NO",
        "ONE_TXN_P50, 100, 100, yes",
        "MANY_TXN_P99, 100, 101, NO",
        "LOAD_TIMER, 10, 100, yes",
        "LOAD_CLIENT, 10, 101, NO"
    })
    void shouldJudgeEachRowByItsTarget(GroupRow row, double base, double ours, String verdict) {
        assertThat(lines(figures(row, "a", base), figures(row, "b", ours)))
                .singleElement()
                .asString()
                .endsWith("| " + verdict + " |");
    }

    @Test
    void shouldShowMediansSpreadsAndTheirRatio() {
        GroupRow row = GroupRow.CLASSIC_FAILOVER;
        assertThat(lines(figures(row, "a", 13_000, 8000, 9000), figures(row, "b", 450, 300, 2000)))
                .containsExactly(
                        "| " + row.title + " | 9,000 (8,000-13,000) | 450 (300-2,000) | 0.05x | at most 0.2x | yes |");
    }

    @Test
    void shouldNotHideOneRebalanceBehindTheMedian() {
        GroupRow row = GroupRow.CONSUMER_REBALANCES;
        assertThat(lines(figures(row, "a", 0), figures(row, "b", 0, 1, 0)))
                .containsExactly("| " + row.title + " | 0 (0-0) | 0 (0-1) | - | always 0 | NO |");
    }

    @Test
    void shouldGiveNoVerdictWithoutABaselineAndOmitOtherSeries() {
        GroupRow row = GroupRow.ONE_COMMITTER;
        assertThat(lines(figures(GroupRow.LOAD_TIMER, "c", 1), figures(row, "b", 5)))
                .containsExactly("| " + row.title + " | - | 5 (5-5) | - | at least 1x | - |");
    }

    /** Through their lines, as they come from the process that measured them. */
    private static Stream<Figure> figures(GroupRow row, String series, double... values) {
        return Arrays.stream(values).mapToObj(value -> Figure.parse(new Figure(row, series, value).line()));
    }

    private static List<String> lines(Stream<Figure> some, Stream<Figure> more) {
        return GroupTable.of(Stream.concat(some, more).toList(), "a", "b")
                .markdown()
                .lines()
                .skip(2)
                .toList();
    }
}
