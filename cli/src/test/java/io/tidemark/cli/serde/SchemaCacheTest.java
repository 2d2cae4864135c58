package io.tidemark.cli.serde;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.client.tls.IssuerClient;
import io.tidemark.core.testkit.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SchemaCacheTest {
    private static final int MAX_KNOWN_ID = 5_000;

    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private final SchemaCache cache = new SchemaCache(this::fetch, lookups::add, clock);
    private boolean isDown;
    private int fetches;

    private SchemaSource fetch(SchemaId id) throws IOException, SchemaException {
        fetches++;
        if (isDown) {
            throw new IOException("down");
        } else if (id.number() > MAX_KNOWN_ID) {
            throw new SchemaException("missing");
        }
        return new SchemaSource(SchemaKind.AVRO, new SchemaText("s", "\"int\""), List.of());
    }

    private boolean waits(int id) {
        return !cache.isReady(SchemaId.of(id));
    }

    private void respond() {
        while (!lookups.isEmpty()) {
            lookups.remove().run();
        }
    }

    private boolean finds(int id) {
        waits(id);
        respond();
        return cache.get(SchemaId.of(id)) instanceof SchemaCache.Found;
    }

    @Test
    void shouldShareOneLookup() {
        assertThat(List.of(waits(1), waits(1), finds(1), finds(1))).containsOnly(true);
        assertThat(fetches).isOne();
    }

    @Test
    void shouldWaitOnceForAStalledRegistryAndKeepItsLateResponse() {
        assertThat(waits(1)).isTrue();
        clock.advance(SchemaCache.MAX_WAIT);

        assertThat(IntStream.range(1, 1_000).filter(this::waits)).isEmpty();
        assertThat(lookups).hasSize(32);
        assertThat(finds(1)).isTrue();
    }

    @Test
    void shouldNotWaitAgainWhileRequestsTimeOutAndThenRecover() {
        isDown = true;
        for (int id = 1; id < 100; id++) {
            assertThat(waits(id)).isEqualTo(id == 1);
            clock.advance(lookups.isEmpty() ? Duration.ofSeconds(1) : IssuerClient.TIMEOUT);
            respond();
        }
        isDown = false;
        clock.advance(SchemaCache.RETRY_UNAVAILABLE);

        assertThat(waits(1)).isFalse();
        assertThat(finds(1)).isTrue();
        assertThat(waits(200)).isTrue();
    }

    @Test
    void shouldFindARealIdAmidThousandsOfFalseOnes() {
        assertThat(IntStream.range(0, 10_000).filter(i -> finds(Integer.MAX_VALUE - i)))
                .isEmpty();

        assertThat(fetches).isEqualTo(31);
        assertThat(waits(1)).isTrue();
        assertThat(finds(1)).isTrue();
    }

    @Test
    void shouldAskForAMissingIdAgainLater() {
        finds(MAX_KNOWN_ID + 1);
        finds(MAX_KNOWN_ID + 1);
        assertThat(fetches).isOne();

        clock.advance(SchemaCache.RETRY_MISSING);
        finds(MAX_KNOWN_ID + 1);

        assertThat(fetches).isEqualTo(2);
    }

    @Test
    void shouldForgetTheLeastRecentlyUsed() {
        assertThat(IntStream.rangeClosed(2, SchemaCache.MAX_ENTRIES + 1)).allMatch(id -> finds(id) && finds(1));

        assertThat(waits(1)).isFalse();
        assertThat(waits(2)).isTrue();
    }
}
