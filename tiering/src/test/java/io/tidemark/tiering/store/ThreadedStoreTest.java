package io.tidemark.tiering.store;

import static io.tidemark.tiering.store.Calls.fails;
import static io.tidemark.tiering.store.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ThreadedStoreTest {
    private final ManualScheduler deadlines = new ManualScheduler(new ManualClock());
    private final CompletableFuture<Void> hanging = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final BlockingQueue<Progress> running = new LinkedBlockingQueue<>();
    private final List<String> deleted = new CopyOnWriteArrayList<>();
    private final StoreThreads threads =
            new StoreThreads(new Hanging(), new StoreThreads.Counts(1, 1, 2), deadlines, deadlines.clock());
    private final Bucket bucket = threads.bucket();

    /** Puts, ranged gets and listings hang until they are released. */
    private final class Hanging implements BlockingStore {
        private void hangIf(boolean condition) {
            if (condition) {
                hanging.complete(null);
                released.join();
            }
        }

        @Override
        public void put(Call call, String key, Content content) {
            running.add(call.progress());
            hangIf(true);
        }

        @Override
        public ByteBuffer get(Call call, String key, int maxBytes) {
            throw new IllegalStateException("a bug");
        }

        @Override
        public void get(Call call, String key, long position, List<ByteBuffer> into) {
            hangIf(key.equals("before"));
            try {
                call.fill(() -> {
                    hangIf(key.equals("during"));
                    into.get(0).put((byte) 7);
                });
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public List<String> list(Call call, String prefix, String after, int limit) {
            running.add(call.progress());
            CompletableFuture<Void> aborted = new CompletableFuture<>();
            call.abortBy(() -> aborted.complete(null));
            CompletableFuture.anyOf(aborted, released).join();
            return List.of();
        }

        @Override
        public void delete(Call call, String key) {
            deleted.add(key);
        }
    }

    @AfterEach
    void close() {
        released.complete(null);
        threads.close();
    }

    @Test
    void shouldEndAHungCallAndThoseBehindIt() {
        CompletableFuture<Void> hung = bucket.uploads().put("a", text("x"));
        hanging.join();
        CompletableFuture<Void> queued = bucket.uploads().delete("never");
        bucket.manifests().delete("other set").join();

        deadlines.advance(ThreadedStore.PATIENCE.minusMillis(1));
        assertThat(hung).isNotDone();
        deadlines.advance(Duration.ofMillis(1));

        assertThat(fails(Kind.SLOW, hung)).isEqualTo("the put of a stood still for 30 s");
        assertThat(fails(Kind.SLOW, queued)).contains("no free thread");
        released.complete(null);
        bucket.uploads().delete("later").join();
        assertThat(deleted).containsExactly("other set", "later");
    }

    private void moveFor(Duration time, Progress progress) {
        for (long seconds = 0; seconds < time.toSeconds(); seconds += 20) {
            deadlines.advance(Duration.ofSeconds(20));
            progress.onMoved();
        }
    }

    @Test
    void shouldKeepACallThatMovesAndThoseBehindItUntilItStandsStill() throws InterruptedException {
        CompletableFuture<Void> put = bucket.uploads().put("a", text("x"));
        CompletableFuture<Void> queued = bucket.uploads().delete("b");

        moveFor(Duration.ofHours(2), running.take());
        deadlines.advance(ThreadedStore.PATIENCE.minusMillis(1));
        assertThat(List.of(put, queued)).noneMatch(CompletableFuture::isDone);
        deadlines.advance(Duration.ofMillis(1));

        fails(Kind.SLOW, put);
        fails(Kind.SLOW, queued);
        assertThat(deadlines.size()).isZero();
    }

    @Test
    void shouldEndAHungCallWhileAnotherMoves() throws InterruptedException {
        CompletableFuture<Void> moving = bucket.manifests().put("a", text("x"));
        Progress progress = running.take();
        CompletableFuture<Void> hung = bucket.manifests().put("b", text("x"));
        running.take();

        moveFor(Duration.ofSeconds(40), progress);

        assertThat(hung).isCompletedExceptionally();
        assertThat(moving).isNotDone();
    }

    @ParameterizedTest
    @CsvSource({"1000, 30", "1048576, 62", "67108864, 158"})
    void shouldWaitForTheBytesThatABufferMayHold(int sentBytes, int seconds) throws InterruptedException {
        CompletableFuture<Void> put = bucket.uploads().put("a", text("x"));
        running.take().onSending(sentBytes);

        deadlines.advance(Duration.ofSeconds(seconds - 1));
        assertThat(put).isNotDone();
        deadlines.advance(Duration.ofSeconds(1));

        assertThat(put).isDone();
        assertThat(fails(Kind.SLOW, put)).endsWith("stood still for " + seconds + " s");
    }

    @Test
    void shouldEndAListingLongBeforeAClaimIsDeletedEvenIfItMoves() throws InterruptedException {
        CompletableFuture<List<String>> listing = bucket.manifests().list("a/", "", 1);
        Progress progress = running.take();

        moveFor(ThreadedStore.LONGEST_LISTING.minusMinutes(1), progress);
        assertThat(listing).isNotDone();
        moveFor(Duration.ofMinutes(2), progress);

        assertThat(listing).isCompletedExceptionally();
        assertThat(ThreadedStore.LONGEST_LISTING.multipliedBy(4))
                .isLessThanOrEqualTo(TierSettings.DEFAULTS.claimLifetime());
    }

    private int secondsOfASilentListing(boolean servesOthers) throws InterruptedException {
        CompletableFuture<List<String>> listing = bucket.manifests().list("a/", "", 1);
        running.take();
        int seconds = 0;
        for (; seconds < 1_000 && !listing.isDone(); seconds += 10) {
            if (servesOthers) {
                bucket.manifests().delete("b").join();
            }
            deadlines.advance(Duration.ofSeconds(10));
        }
        return seconds;
    }

    @Test
    void shouldWaitLongerForAListingThatIsRepeatedOnlyWhileTheStoreServesOtherCalls() throws InterruptedException {
        assertThat(secondsOfASilentListing(false)).isEqualTo(30);
        assertThat(secondsOfASilentListing(true)).isEqualTo(30);
        assertThat(secondsOfASilentListing(true)).isEqualTo(300);
        assertThat(secondsOfASilentListing(false)).isEqualTo(30);

        deadlines.advance(ThreadedStore.SLOW_LISTINGS_LAST);
        assertThat(secondsOfASilentListing(true)).isEqualTo(30);
    }

    @Test
    void shouldRefuseCallsBeyondTheQueueUntilItsCallsHaveExpired() {
        bucket.uploads().put("a", text("x"));
        hanging.join();
        IntStream.range(0, ThreadedStore.MAX_QUEUED)
                .forEach(i -> bucket.uploads().delete("b"));

        assertThat(fails(Kind.SLOW, bucket.uploads().delete("c"))).contains("already wait");
        deadlines.advance(ThreadedStore.PATIENCE);
        assertThat(bucket.uploads().delete("c")).isNotDone();
    }

    @Test
    void shouldNotWriteToTheBufferOfAnExpiredGet() {
        ByteBuffer into = ByteBuffer.allocate(1);
        CompletableFuture<Void> get = bucket.reads().get("before", 0, into);
        hanging.join();

        deadlines.advance(ThreadedStore.PATIENCE);
        fails(Kind.SLOW, get);
        released.complete(null);
        bucket.reads().delete("next").join();

        assertThat(into.get(0)).isZero();
    }

    @Test
    void shouldCompleteAnExpiredGetOnlyAfterTheWriteThatHasBegun() {
        CompletableFuture<Void> get = bucket.reads().get("during", 0, ByteBuffer.allocate(1));
        hanging.join();

        deadlines.advance(ThreadedStore.PATIENCE);
        assertThat(get).isNotDone();
        released.complete(null);

        fails(Kind.SLOW, get);
    }

    @Test
    void shouldFailOpenAndLaterCallsAtItsClose() {
        CompletableFuture<Void> hung = bucket.uploads().put("a", text("x"));
        hanging.join();
        CompletableFuture<Void> queued = bucket.uploads().delete("b");

        threads.close();

        List.of(hung, queued, bucket.reads().delete("c")).forEach(call -> fails(Kind.DOWN, call));
        assertThat(deadlines.size()).isZero();
    }

    @Test
    void shouldPassABugOnAsItIs() {
        assertThat(bucket.reads()
                        .get("a", 1)
                        .handle((bytes, failure) -> failure)
                        .join())
                .isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"../a", "a/../../b", "/a", "a//b", "", ".tmp/a", "a\\b", "a\0b"})
    void shouldRefuseAKeyThatLeavesTheStore(String key) {
        fails(Kind.DENIED, bucket.manifests().put(key, text("x")));
        fails(Kind.DENIED, bucket.manifests().get(key, 1));
        fails(Kind.DENIED, bucket.manifests().get(key, 0, ByteBuffer.allocate(1)));
        fails(Kind.DENIED, bucket.manifests().list(key + "/", "", 1));
        fails(Kind.DENIED, bucket.manifests().delete(key));
    }
}
