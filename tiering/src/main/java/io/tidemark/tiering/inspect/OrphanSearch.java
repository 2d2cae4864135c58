package io.tidemark.tiering.inspect;

import io.tidemark.model.tier.KeyPage;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the objects of a partition that nothing needs: replaced manifests, and data that the head does not name and that no writer can
 * still commit. Claims, tombstones and foreign objects are no orphans. Where a manifest or page is unreadable, nothing is one.
 */
public final class OrphanSearch {
    private final TierObjects objects;
    private final Manifest head;
    private final TimeBudget budget;
    private final Map<Extent, Optional<List<Extent>>> pages = new HashMap<>();

    private OrphanSearch(TierObjects objects, Manifest head, TimeBudget budget) {
        this.objects = objects;
        this.head = head;
        this.budget = budget;
    }

    /**
     * The orphans among the next keys, including those that a sweep is about to delete.
     *
     * @param after empty to begin
     */
    public static KeyPage<String> page(ObjectStore store, TierKeys keys, String after, TimeBudget budget) {
        List<String> listed = budget.await(store.list(keys.dataPrefix(), after, TierObjects.LIST_LIMIT));
        // Read second, so that it names what was committed during the listing.
        Head head = budget.await(Head.read(store, keys));
        Manifest manifest = head.manifest().orElse(null);
        if (manifest == null) {
            return new KeyPage<>(List.of(), "");
        }
        List<String> orphans = new ArrayList<>();
        if (after.isEmpty()) {
            head.names().stream()
                    .filter(name -> !name.isClaim() && !name.writer().isPurging() && !name.equals(manifest.name()))
                    .limit(TierObjects.LIST_LIMIT)
                    .forEach(name -> orphans.add(keys.of(name)));
        }
        OrphanSearch search = new OrphanSearch(new TierObjects(store, keys), manifest, budget);
        keys.dataNames(listed).stream()
                .filter(name -> !search.mayBeCommitted(name) && !search.mayBeNamed(name))
                .forEach(name -> orphans.add(keys.of(name)));
        return new KeyPage<>(orphans, listed.size() < TierObjects.LIST_LIMIT ? "" : listed.getLast());
    }

    /** Whether it can belong to an upload in progress. */
    private boolean mayBeCommitted(DataName name) {
        Writer writer = head.name().writer();
        if (!name.writer().equals(writer)) {
            return name.writer().isAbove(writer);
        }
        if (name.baseOffset() >= head.endOffset()) {
            return true;
        }
        // A new page begins where an older object does, which it will replace in the manifest.
        return name.isPage()
                && !head.extents().isEmpty()
                && name.baseOffset() >= head.extents().getFirst().baseOffset()
                && Extent.holding(head.extents(), name.baseOffset())
                        .map(Extent::name)
                        .filter(named -> !named.writer().equals(writer) || named.number() < name.number())
                        .isPresent();
    }

    private boolean mayBeNamed(DataName name) {
        Extent extent = Extent.holding(head.extents(), name.baseOffset()).orElse(null);
        if (extent == null || extent.baseOffset() > name.baseOffset()) {
            return false;
        }
        if (extent.name().equals(name) || !extent.isPage()) {
            return extent.name().equals(name);
        }
        return pages.computeIfAbsent(extent, this::partsOf)
                .map(parts -> parts.stream().anyMatch(part -> part.name().equals(name)))
                .orElse(true);
    }

    /** Empty if the page is gone or damaged, which is for {@link Verification} to report. */
    private Optional<List<Extent>> partsOf(Extent page) {
        try {
            return Optional.of(budget.await(objects.page(page)).parts());
        } catch (StoreException e) {
            if (!e.kind().isAboutOneObject()) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
