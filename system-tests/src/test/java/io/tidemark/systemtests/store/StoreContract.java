package io.tidemark.systemtests.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What every {@link ObjectStore} promises. */
abstract class StoreContract {
    /** The same throughout a test, and empty at its start but for markers. */
    abstract ObjectStore store();

    static Kind kindOf(CompletableFuture<?> call) {
        Throwable thrown = catchThrowable(call::join);
        assertThat(thrown).as("the call's failure").isNotNull();
        return StoreException.in(thrown)
                .orElseThrow(() -> new AssertionError(thrown))
                .kind();
    }

    static ByteBuffer bytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static Content chunks(long sizeBytes, List<ByteBuffer> chunks) {
        return new Content() {
            @Override
            public long sizeBytes() {
                return sizeBytes;
            }

            @Override
            public Chunks open() {
                Iterator<ByteBuffer> rest = chunks.iterator();
                ByteBuffer reused = ByteBuffer.allocateDirect(1 << 20);
                return new Chunks() {
                    private long sent;

                    @Override
                    public ByteBuffer next() throws IOException {
                        if (rest.hasNext()) {
                            reused.clear().put(rest.next().duplicate()).flip();
                            sent += reused.remaining();
                            return reused;
                        }
                        if (sent < sizeBytes) {
                            throw new IOException("truncated");
                        }
                        return null;
                    }
                };
            }
        };
    }

    @Test
    void shouldReturnWhatWasPutLast() {
        for (int size : List.of(200_000, 0, 7)) {
            store().put("t/0/a", Content.of(bytes(size))).join();

            assertThat(store().get("t/0/a", size).join()).isEqualTo(bytes(size));
        }
        assertThat(kindOf(store().get("t/0/a", 6))).isEqualTo(Kind.DAMAGED);
    }

    @Test
    void shouldFillOnlyTheRemainingBytesWithARange() {
        ByteBuffer all = bytes(1_500_000);
        List<ByteBuffer> pieces = List.of(all.slice(0, 1_000_000), all.slice(0, 0), all.slice(1_000_000, 500_000));
        store().put("t/0/a", chunks(1_500_000, pieces)).join();

        for (ByteBuffer buffer : List.of(ByteBuffer.allocate(700_002), ByteBuffer.allocateDirect(700_002))) {
            store().get("t/0/a", 800_000, buffer.position(1).limit(700_001)).join();

            assertThat(buffer).isEqualTo(all.slice(800_000, 700_000));
            assertThat(List.of(buffer.clear().get(0), buffer.get(700_001))).containsOnly((byte) 0);
        }
        for (long position : List.of(1_499_999L, 1_500_000L, 1L << 32)) {
            assertThat(kindOf(store().get("t/0/a", position, ByteBuffer.allocate(2))))
                    .isEqualTo(Kind.DAMAGED);
        }
    }

    @Test
    void shouldKeepTheOldObjectIfTheContentOfAPutIsGone() {
        store().put("t/0/a", Content.of(bytes(7))).join();

        assertThat(kindOf(store().put("t/0/a", chunks(20, List.of(bytes(10)))))).isEqualTo(Kind.CONTENT_GONE);

        assertThat(store().get("t/0/a", 20).join()).isEqualTo(bytes(7));
    }

    @Test
    void shouldDeleteAlsoWhatIsNotThere() {
        store().put("t/0/a", Content.of(bytes(1))).join();

        List.of("t/0/a", "t/0/a", "u/0/a").forEach(key -> store().delete(key).join());

        assertThat(kindOf(store().get("t/0/a", 1))).isEqualTo(Kind.NOT_FOUND);
        assertThat(kindOf(store().get("t/0/a", 0, ByteBuffer.allocate(1)))).isEqualTo(Kind.NOT_FOUND);
        assertThat(store().list("t", "", 10).join()).isEmpty();
    }

    @Test
    void shouldListInTheOrderOfWholeKeys() {
        List<String> keys = List.of("t-1/a", "t.page", "t/1/a", "t/1/a.page", "t/1/b", "t/10/a", "t/2/a", "t0", "u/a");
        keys.forEach(key -> store().put(key, Content.of(bytes(1))).join());

        for (String prefix : List.of("t", "t/", "t/1", "t/1/", "t/1/a", "t/3/", "u/")) {
            for (String after : List.of("", "t/", "t/1/a", "t/1/aa", "t/10", "z")) {
                List<String> expected = keys.stream()
                        .filter(key -> key.startsWith(prefix) && key.compareTo(after) > 0)
                        .limit(4)
                        .toList();
                assertThat(store().list(prefix, after, 4).join())
                        .as("%s after %s", prefix, after)
                        .isEqualTo(expected);
            }
        }
        assertThat(store().list("", "s", 100).join()).isEqualTo(keys);
    }
}
