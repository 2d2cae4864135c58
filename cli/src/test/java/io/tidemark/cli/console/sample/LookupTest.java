package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.Clusters;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LookupTest {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final ManualClock clock = new ManualClock();
    private final AtomicInteger reads = new AtomicInteger();
    private Runnable whileReading = () -> {};

    /** Each value is the number of its read. */
    private Lookup<Integer, Integer> lookup(Executor threads) {
        return new Lookup<>(clock, threads, PERIOD, Sample.none("it"), (key, last) -> {
            whileReading.run();
            return Sample.of("it", reads.incrementAndGet(), clock.wallMs());
        });
    }

    @Test
    void shouldReadOnceInAPeriodAndOnlyWhenAsked() {
        Lookup<Integer, Integer> lookup = lookup(Runnable::run);

        assertThat(lookup.get(0).value()).isEqualTo(1);
        clock.advance(PERIOD.minusMillis(1));
        assertThat(lookup.get(0).value()).isEqualTo(1);
        clock.advance(Duration.ofHours(1));
        assertThat(lookup.get(0).value()).isEqualTo(2);
    }

    @Test
    void shouldNeitherWaitForASlowReadNorStartAnother() {
        List<Runnable> started = new ArrayList<>();
        Lookup<Integer, Integer> lookup = lookup(started::add);

        assertThat(lookup.get(0).value()).isNull();
        clock.advance(Duration.ofHours(1));
        assertThat(lookup.get(0).value()).isNull();

        assertThat(started).hasSize(1);
        started.get(0).run();
        assertThat(lookup.get(0).value()).isEqualTo(1);
    }

    @Test
    void shouldReadAgainIfTheClusterChangedDuringARead() {
        Lookup<Integer, Integer> lookup = lookup(Runnable::run);
        whileReading = lookup::refresh;
        lookup.get(0);
        whileReading = () -> {};

        assertThat(lookup.get(0).value()).isEqualTo(2);
        assertThat(lookup.get(0).value()).isEqualTo(2);
    }

    @Test
    void shouldForgetWhatWasNotShownForLongest() {
        Lookup<Integer, Integer> lookup = lookup(Runnable::run);
        IntStream.range(0, Lookup.MAX_KEYS).forEach(lookup::get);
        lookup.get(0);

        lookup.get(Lookup.MAX_KEYS);

        assertThat(lookup.get(0).value()).isEqualTo(1);
        assertThat(lookup.get(1).value()).isEqualTo(Lookup.MAX_KEYS + 2);
    }

    @Test
    void shouldKeepAValueAfterAFailureButNotAfterARefusal() {
        Sample<String> read = Sample.of("it", "value", 7);

        assertThat(read.failed(Clusters.failure(ErrorCode.REQUEST_TIMED_OUT, "late")))
                .extracting(Sample::value, Sample::atMs, Sample::isRefused)
                .containsExactly("value", 7L, false);
        assertThat(read.failed(Clusters.failure(ErrorCode.AUTHORIZATION_FAILED, "no")))
                .extracting(Sample::value, Sample::isRefused)
                .containsExactly(null, true);
    }
}
