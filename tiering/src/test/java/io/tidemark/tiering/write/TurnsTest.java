package io.tidemark.tiering.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TurnsTest {
    private final Deque<Runnable> loop = new ArrayDeque<>();
    private final Turns turns = new Turns(loop::add, 2);
    private final Map<String, CompletableFuture<Void>> started = new LinkedHashMap<>();

    @Test
    void shouldStartTheHurriedFirstAndTheOthersInOrder() {
        Stream.of("a", "b", "c", "d", "e").forEach(this::ask);
        turns.hurry("e");
        assertThat(started.keySet()).containsExactly("a", "b");

        started.get("a").complete(null);
        started.get("b").completeExceptionally(new IllegalStateException());
        runLoop();
        assertThat(started.keySet()).containsExactly("a", "b", "e", "c");
    }

    @Test
    void shouldFreeTheSlotOfWorkThatThrows() {
        for (int i = 0; i < 3; i++) {
            assertThat(turns.run(i, slot -> {
                        throw new IllegalStateException();
                    }))
                    .isCompletedExceptionally();
        }
        runLoop();
        Stream.of("a", "b").forEach(this::ask);

        assertThat(started.keySet()).containsExactly("a", "b");
    }

    private void ask(String owner) {
        turns.run(owner, slot -> started.computeIfAbsent(owner, same -> new CompletableFuture<>()));
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }
}
