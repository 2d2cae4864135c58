package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SearchTest {
    private final MemoryTopic topic = new MemoryTopic();
    private final ManualClock clock = new ManualClock();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Search search = search();

    private Search search() {
        Query query = MemoryTopic.query("text=absent");
        return new Search(query, null, () -> topic.open(query), clock, tasks::add);
    }

    @BeforeEach
    void fill() {
        topic.partition(0).add(1_000);
    }

    private Search.State askAndRun() {
        search.ask();
        tasks.remove().run();
        return search.ask();
    }

    @Test
    void shouldHaveOneTaskHoweverOftenItIsAsked() {
        search.ask();

        assertThat(askAndRun().phase()).isEqualTo(Search.Phase.DONE);
        assertThat(tasks).isEmpty();
        assertThat(topic.openSources).isZero();
    }

    @Test
    void shouldStopReadingWhileNobodyAsksAndThenContinue() {
        topic.beforeEachCall = () -> clock.advance(Search.IDLE_AFTER.dividedBy(5));

        Findings paused = askAndRun().findings();
        assertThat(paused.records()).isBetween(1L, 100L);
        assertThat(paused.share()).isEqualTo(paused.records() / 1_000.0);
        assertThat(topic.openSources).isZero();

        topic.beforeEachCall = () -> {};
        assertThat(askAndRun().findings().records()).isEqualTo(1_000);
    }

    @Test
    void shouldStopAndResume() {
        topic.beforeEachCall = search::stop;
        assertThat(askAndRun().phase()).isEqualTo(Search.Phase.STOPPED);
        assertThat(tasks).isEmpty();

        topic.beforeEachCall = () -> {};
        search.resume();
        assertThat(askAndRun().phase()).isEqualTo(Search.Phase.DONE);
    }

    @Test
    void shouldRetryOnlyWhatMayPass() {
        topic.beforeEachCall = () -> {
            search.stop();
            throw new CommandFailure(ExitCode.CANNOT_CONNECT, "no broker responded");
        };
        askAndRun();
        search.resume();
        assertThat(search.ask().phase()).isEqualTo(Search.Phase.RETRYING);

        topic.beforeEachCall = () -> {
            throw new CommandFailure(ExitCode.FAILED, "there is no topic orders");
        };
        Search.State state = askAndRun();
        assertThat(state.phase()).isEqualTo(Search.Phase.FAILED);
        assertThat(state.failure()).hasMessage("there is no topic orders");
        assertThat(tasks).isEmpty();
    }

    @Test
    void shouldRetryWithANewSource() {
        Query query = MemoryTopic.query("text=absent");
        MemoryTopic unreachable = new MemoryTopic();
        unreachable.beforeEachCall = () -> {
            throw new CommandFailure(ExitCode.TIMED_OUT, "no response");
        };
        Deque<MemoryTopic> sources = new ArrayDeque<>(List.of(unreachable, topic));
        // The pause between the two sources passes at once.
        Clock hasty = new Clock() {
            @Override
            public long monotonicNs() {
                clock.advance(unreachable.openSources == 0 && sources.size() == 1 ? Search.RETRY_PAUSE : Duration.ZERO);
                return clock.monotonicNs();
            }

            @Override
            public long wallMs() {
                return clock.wallMs();
            }
        };
        Search retrying = new Search(query, null, () -> sources.remove().open(query), hasty, tasks::add);

        retrying.ask();
        tasks.remove().run();

        assertThat(retrying.ask().findings().records()).isEqualTo(1_000);
        assertThat(unreachable.openSources).isZero();
    }

    @Test
    void shouldJoinAnEqualSearchOnlyWhileItIsUnderWay() {
        Searches searches = new Searches();
        long id = searches.add(Map.of("key", "a"), search);

        assertThat(searches.add(Map.of("key", "a"), search())).isEqualTo(id);
        assertThat(searches.add(Map.of("key", "b"), search())).isNotEqualTo(id);
        askAndRun();
        assertThat(searches.add(Map.of("key", "a"), search())).isNotEqualTo(id);
    }

    @Test
    void shouldEvictAndStopTheIdlestSearch() {
        Searches searches = new Searches();
        long watched = searches.add(Map.of("key", "watched"), search());
        long idle = searches.add(Map.of("key", "idle"), search);

        for (int i = 1; i < Searches.MAX_KEPT; i++) {
            assertThat(searches.find(watched, any -> true)).isPresent();
            searches.add(Map.of("key", "other-" + i), search());
        }

        assertThat(searches.find(watched, any -> true)).isPresent();
        assertThat(searches.find(idle, any -> true)).isEmpty();
        assertThat(search.isUnderWay()).isFalse();
    }
}
