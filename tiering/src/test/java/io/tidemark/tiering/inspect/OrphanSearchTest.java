package io.tidemark.tiering.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.TopicId;
import io.tidemark.model.tier.KeyPage;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.testkit.MemoryStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which objects are orphans. */
final class OrphanSearchTest {
    private final MemoryStore store = new MemoryStore();
    private final StoredTier tier = new StoredTier(store, new TopicId(1, 2), 0, "t");

    private KeyPage<String> page(String after) {
        return OrphanSearch.page(
                new ObservedStore(store, key -> {}),
                tier.keys,
                after,
                new TimeBudget(new ManualClock(), Duration.ofSeconds(15)));
    }

    private List<String> orphans() {
        return page("").items();
    }

    @Test
    void shouldFindNoneAmongNamedObjectsClaimsAndForeignFiles() {
        tier.upload(5).page(3).commit().claim(1, 4).commit();
        store.objects().put(tier.keys.dataPrefix() + "notes.txt", new byte[1]);

        assertThat(page("")).isEqualTo(new KeyPage<>(List.of(), ""));
    }

    @Test
    void shouldTakeAnUploadForAnOrphanOnlyOnceItsWriterIsReplaced() {
        List<Extent> committed = List.copyOf(tier.upload(3).commit().extents);
        byte[] head = store.objects().get(tier.headKey());
        String headKey = tier.headKey();
        String part = tier.key(tier.upload(1).extents.get(3));
        String page = tier.key(tier.page(2).extents.get(0));
        assertThat(orphans()).isEmpty();

        // The successor continues from the old head, and has swept nothing yet.
        tier.continueFrom(committed).claim(1, 4).commit().upload(1);
        store.objects().put(headKey, head);

        assertThat(orphans()).containsExactly(headKey, page, part);
    }

    @Test
    void shouldSpareTheUploadOfAWriterAboveTheHead() {
        tier.upload(1).commit().claim(2, 0).upload(1);

        assertThat(orphans()).isEmpty();
    }

    @Test
    void shouldFindWhatRetentionOrAPurgeHasLeft() {
        List<String> parts =
                tier.upload(3).commit().extents.stream().map(tier::key).toList();

        tier.retain(15);
        assertThat(orphans()).containsExactly(parts.get(0));

        tier.close();
        assertThat(orphans()).isEqualTo(parts);
    }

    @Test
    void shouldNotOfferThePartsOfAnUnreadablePageOrHeadForDeletion() {
        tier.upload(3).page(2).commit();

        store.objects().remove(tier.key(tier.extents.get(0)));
        assertThat(orphans()).isEmpty();

        store.objects().put(tier.headKey(), new byte[9]);
        assertThat(orphans()).isEmpty();
    }

    @Test
    void shouldContinueInALongHistory() {
        tier.upload(1_100).retain(1_050 * StoredTier.PART_OFFSETS);

        KeyPage<String> first = page("");
        KeyPage<String> second = page(first.next());

        assertThat(first.items()).hasSize(1_000);
        assertThat(second.items()).hasSize(50);
        assertThat(second.next()).isEmpty();
    }
}
