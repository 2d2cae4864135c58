package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The simulated store does what its contract allows, and nothing that it forbids. */
final class SimStoreTest {
    private final SimWorld world = new SimWorld(1, Trace.OFF);
    private final SimBucket bucket = new SimBucket();
    private final SimStore store = new SimStore(world, bucket, TierSettings.DEFAULTS);
    private final ProcessThreads process = new ProcessThreads(world, 1, "one");
    private final ObjectStore client = store.of(process);

    // Fails if: a fate is never drawn; a call outlasts the deadline
    @Test
    void shouldEndEachFlakyCallInTimeAndLetSomeFailedOnesTakeEffectLater() {
        store.flaky(1_000);
        SortedMap<String, CompletableFuture<Void>> puts = new TreeMap<>();
        IntStream.range(0, 100).forEach(i -> puts.put("k" + i, put(client, "k" + i)));

        world.run(SimStore.DEADLINE.plusMillis(3));
        List<String> atDeadline = bucket.keys("k");
        assertThat(puts.values()).allMatch(CompletableFuture::isDone);
        List<String> failed = puts.keySet().stream()
                .filter(key -> Objects.requireNonNull(puts.get(key)).isCompletedExceptionally())
                .toList();
        List<String> succeeded =
                puts.keySet().stream().filter(key -> !failed.contains(key)).toList();
        assertThat(atDeadline).containsAll(succeeded).containsAnyElementsOf(failed);

        atDeadline.forEach(bucket::delete);
        world.run(Duration.ofSeconds(1));
        assertThat(store.hasPendingChanges()).isFalse();
        assertThat(bucket.keys("k"))
                .as("late and repeated puts")
                .containsAnyElementsOf(failed)
                .containsAnyElementsOf(succeeded);
    }

    // Fails if: a listing is atomic, or omits a key that stays
    @Test
    void shouldListEveryKeyThatStaysAndAnyOfTheOthers() {
        Set<List<String>> listings = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            bucket.put("k/old", new byte[0]);
            bucket.put("k/stays", new byte[0]);
            CompletableFuture<List<String>> listing = client.list("k/", "", 10);
            bucket.put("k/new", new byte[0]);
            bucket.delete("k/old");
            world.run(SimStore.DEADLINE);
            listings.add(listing.join());
            bucket.delete("k/new");
        }

        assertThat(listings).hasSize(4).allMatch(keys -> keys.contains("k/stays"));
    }

    // Fails if: a call ends with its process; an outage of one broker strikes all
    @Test
    void shouldLandThePutsOfADeadProcessAndFailOnlyTheNamedBroker() {
        var unused = store.fail(SimStore.Outage.DENIED, OptionalInt.of(2));
        CompletableFuture<Void> denied = put(store.of(new ProcessThreads(world, 2, "two")), "k/denied");
        store.fail(SimStore.Outage.DOWN, OptionalInt.empty()).run();
        List<CompletableFuture<Void>> puts =
                IntStream.range(0, 10).mapToObj(i -> put(client, "k/" + i)).toList();
        process.die();
        world.run(SimStore.DEADLINE);

        assertThatThrownBy(denied::join)
                .cause()
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.DENIED));
        assertThat(bucket.keys("k/")).isNotEmpty().doesNotContain("k/denied");
        assertThat(puts).noneMatch(CompletableFuture::isDone);
    }

    private static CompletableFuture<Void> put(ObjectStore store, String key) {
        return store.put(key, Content.of(ByteBuffer.allocate(1)));
    }
}
