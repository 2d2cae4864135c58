package io.tidemark.cli.console.groups;

import static io.tidemark.cli.console.groups.TestGroups.group;
import static io.tidemark.cli.console.groups.TestGroups.lag;
import static io.tidemark.cli.console.groups.TestGroups.member;
import static io.tidemark.cli.console.groups.TestGroups.offline;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LagTest {
    @Test
    void shouldSumRecordsAndTakeTheOldestAge() {
        assertThat(shown(group("g", lag("orders", 0, 1_000, 1_500), lag("orders", 1, 234, 65_000))))
                .containsExactly("1,234", "1 min 5 s", "");
        assertThat(shown(group("g", lag("orders", 0, 0, 0)))).containsExactly("0", "0 s", "");
    }

    @Test
    void shouldNeverShowAnUnknownLagAsZero() {
        assertThat(shown(group("g"))).containsExactly("–", "–", "no committed offsets");
        assertThat(shown(group("g", List.of(member("a", 0)), List.of())))
                .containsExactly("unknown", "unknown", "nothing is committed yet");
        assertThat(shown(group("g", lag("orders", 0, 0, 0), offline(1))))
                .containsExactly("unknown", "unknown", "no figures for 1 partition");
        assertThat(shown(group("g", lag("orders", 0, 7, -1)))).containsExactly("7", "unknown", "");
    }

    @Test
    void shouldMarkWhatIsOnlyALowerBound() {
        assertThat(shown(group("g", lag("orders", 0, 7, 1_500), offline(1))))
                .containsExactly("≥ 7", "≥ 1.5 s", "excludes 1 of 2 partitions");
        assertThat(shown(group("g", List.of(member("a", 0, 1)), List.of(lag("orders", 0, 0, 0)))))
                .containsExactly("≥ 0", "≥ 0 s", "excludes 1 of 2 partitions");
        assertThat(shown(group("g", lag("orders", 0, 7, 1_500), lag("orders", 1, 1, -1))))
                .containsExactly("8", "≥ 1.5 s", "");
    }

    private static List<String> shown(Group group) {
        Lag lag = Lag.of(group.partitions());
        return List.of(lag.records().text(), lag.seconds().text(), lag.note());
    }
}
