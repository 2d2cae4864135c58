package io.tidemark.server.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StepsTest {
    private final Steps steps = new Steps();
    private final List<String> stopped = new ArrayList<>();
    private final List<List<RuntimeException>> results = new ArrayList<>();

    @Test
    void shouldStopInReverseOrderAndWaitForAStepThatTakesTime() throws Exception {
        List<Runnable> pending = new ArrayList<>();
        steps.start("first", () -> "first", stopped::add);
        steps.startAsync("slow", () -> "slow", (name, done) -> pending.add(done));
        steps.start("last", () -> "last", stopped::add);

        steps.stop(results::add);
        assertThat(stopped).containsExactly("last");
        assertThat(results).isEmpty();

        pending.get(0).run();
        assertThat(stopped).containsExactly("last", "first");
        assertThat(results).containsExactly(List.of());
    }

    @Test
    void shouldGoOnAfterAFailedStopAndSkipWhatNeverStarted() throws Exception {
        RuntimeException failure = new IllegalStateException("cannot stop");
        steps.start("first", () -> "first", stopped::add);
        steps.start("broken", () -> "broken", name -> {
            throw failure;
        });
        Steps.Start<String> refused = () -> {
            throw new StartFailure(ExitStatus.FAILED, "refused");
        };
        assertThatThrownBy(() -> steps.start("refused", refused, stopped::add)).hasMessage("refused");

        steps.stop(results::add);

        assertThat(stopped).containsExactly("first");
        assertThat(results).containsExactly(List.of(failure));
    }
}
