package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CoordinatorReadsTest {
    private static final List<Integer> KEYS = IntStream.range(0, 100).boxed().toList();

    private final List<Integer> begun = new ArrayList<>();
    private final List<Integer> read = new ArrayList<>();
    private final List<Integer> failed = new ArrayList<>();

    @Test
    void shouldReadAllOthersWhileOneIsSilent() {
        CompletableFuture<Integer> silent = new CompletableFuture<>();

        CoordinatorReads.each(
                KEYS,
                () -> true,
                key -> key == 0 ? silent : CompletableFuture.completedFuture(key),
                (key, value) -> {
                    read.add(value);
                    if (key == 99) {
                        silent.completeExceptionally(new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, "silent"));
                    }
                },
                (key, failure) -> failed.add(key));

        assertThat(read).isEqualTo(KEYS.subList(1, 100));
        assertThat(failed).containsExactly(0);
    }

    @Test
    void shouldBoundWhatIsInFlightAndEndWhatItHasBegunWhenTimeIsUp() {
        CoordinatorReads.each(
                KEYS,
                () -> begun.size() < 20,
                key -> {
                    begun.add(key);
                    assertThat(begun.size() - read.size()).isLessThanOrEqualTo(CoordinatorReads.MAX_IN_FLIGHT);
                    return CompletableFuture.completedFuture(key);
                },
                (key, value) -> read.add(value),
                (key, failure) -> failed.add(key));

        assertThat(read).isEqualTo(KEYS.subList(0, 20));
    }
}
