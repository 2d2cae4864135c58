package io.tidemark.cli.console.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.Clusters;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.view.Status;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NoticeTest {
    private static final long NOW_MS = 100_000;
    private static final Sample<String> LIVE = read("brokers", 0);

    private static Sample<String> read(String what, int secondsAgo) {
        return Sample.of(what, "value", NOW_MS - secondsAgo * 1_000L);
    }

    private static Sample<String> failed(String what, ErrorCode error, String message) {
        return new Sample<>(what, "value", NOW_MS - 8_000, Clusters.failure(error, message), false);
    }

    private static Sample<String> refused(String what) {
        return new Sample<>(what, null, 0, Clusters.failure(ErrorCode.AUTHORIZATION_FAILED, "no right"), true);
    }

    private static List<Notice> notices(Sample<?> live, Sample<?>... basis) {
        return Notice.of(live, List.of(basis), NOW_MS);
    }

    @Test
    void shouldSayNothingOfSamplesWithinTheirPause() {
        assertThat(notices(read("brokers", 4), read("sizes", 15))).isEmpty();
    }

    @Test
    void shouldTellOnceOfAnUnreachableClusterWithTheAgeOfTheOldestSample() {
        assertThat(notices(
                        read("brokers", 5),
                        read("sizes", 65),
                        failed("lag", ErrorCode.REQUEST_TIMED_OUT, "late"),
                        Sample.none("more")))
                .singleElement()
                .extracting(Notice::status, Notice::age)
                .containsExactly(
                        Status.bad("The cluster is unreachable"), "This page shows what was known 1 min 5 s ago.");
    }

    @Test
    void shouldGiveTheCauseAndTheAgeOfAFailedRead() {
        assertThat(notices(LIVE, failed("lag", ErrorCode.REQUEST_TIMED_OUT, "late")))
                .singleElement()
                .satisfies(notice -> {
                    assertThat(notice.status()).isEqualTo(Status.warning("Cannot read lag"));
                    assertThat(notice.age()).contains("8 s ago");
                    assertThat(notice.detail()).contains("late", "Next: check the brokers");
                });
    }

    @Test
    void shouldTellOfWhatIsAwaitedOrOverdue() {
        assertThat(notices(LIVE, Sample.none("lag"), read("sizes", 21)))
                .extracting(Notice::status)
                .containsExactly(Status.busy("Reading lag"), Status.busy("Reading sizes"));
    }

    @Test
    void shouldNotWarnOfMissingRightsOrOfAnOlderVersion() {
        assertThat(notices(
                        LIVE,
                        refused("sizes"),
                        refused("lag"),
                        failed("usage", ErrorCode.INVALID_REQUEST, "UNIMPLEMENTED, no such method")))
                .extracting(Notice::status)
                .containsExactly(
                        Status.neutral("You lack the right to see sizes, or lag"),
                        Status.neutral("The brokers' version does not report usage"));
    }

    @Test
    void shouldNameLostBrokersInAFewWords() {
        assertThat(Notice.headline(List.of())).isEmpty();
        assertThat(Notice.headline(List.of(new Outage(1, true), new Outage(2, false))))
                .isEqualTo("Broker 2 is down. Broker 1 does not respond.");
        assertThat(Notice.headline(IntStream.rangeClosed(1, 40)
                        .mapToObj(id -> new Outage(id, id > 38))
                        .toList()))
                .isEqualTo(
                        "Brokers 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 28 more are down. Brokers 39, 40 do not respond.");
    }
}
