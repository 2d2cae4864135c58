package io.tidemark.sim.tier;

import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimBucket;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.Page;
import io.tidemark.tiering.format.TierKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One partition's objects, checked after each change (R1 to R3, R5). A manifest is <em>binding</em> if it is the highest name below
 * {@code meta/} when it arrives: every later writer must see it, and only such a one can be confirmed.
 */
final class StoredTier {
    private final TopicPartition partition;
    private final TierKeys keys;
    private final String prefix;
    private final SimBucket bucket;
    private final LogOracle oracle;
    private final Counts counts;
    private final Excuses excuses;
    private final LostObjects lost;
    private final SortedMap<Integer, Long> lostEndOfPurged = new TreeMap<>();

    /** By key, so that lost parts are checked too. */
    private final SortedMap<String, ByteBuffer> everPut = new TreeMap<>();

    // The three hash sets are only looked up, never walked.
    private final Set<DataName> checkedParts = new HashSet<>();
    private final Set<DataName> boundParts = new HashSet<>();
    private final Set<Integer> claimedByPurge = new HashSet<>();

    private final NavigableMap<Long, BatchMark> bound = new TreeMap<>();
    private final SortedMap<Integer, Long> endByGeneration = new TreeMap<>();
    private List<String> named = List.of();
    private @Nullable Manifest head;
    private @Nullable Manifest binding;
    private long highestStart;
    private boolean isRestored;
    private boolean isReattached;
    private boolean isAbandoned;
    private boolean isLost;
    private long lostEnd;
    private long unsoundEnd;

    /** Whether the binding manifest names a lost object, so that a later one may end earlier to have it uploaded again. */
    private boolean mayBeCutBack;

    StoredTier(
            TopicPartition partition,
            TierKeys keys,
            SimBucket bucket,
            LogOracle oracle,
            Counts counts,
            Excuses excuses) {
        this.excuses = excuses;
        this.partition = partition;
        this.keys = keys;
        this.prefix = keys + "/";
        this.bucket = bucket;
        this.oracle = oracle;
        this.counts = counts;
        this.lost = new LostObjects(keys);
    }

    TierKeys keys() {
        return keys;
    }

    /** Of all its keys. */
    String prefix() {
        return prefix;
    }

    @Nullable
    Manifest head() {
        return head;
    }

    /** The last binding manifest. */
    @Nullable
    Manifest binding() {
        return binding;
    }

    /** The same, if it is of that generation and no tombstone. */
    @Nullable
    Manifest binding(int generation) {
        return binding != null && !binding.closed() && generationOf(binding) == generation ? binding : null;
    }

    /** Whether the purge of that generation has begun. A leader that sees its claim goes on without a tier, also before the tombstone. */
    boolean isClaimedByPurge(int generation) {
        return claimedByPurge.contains(generation);
    }

    /** By base offset, the batches that binding manifests of the last generation have named. */
    NavigableMap<Long, BatchMark> bound() {
        return bound;
    }

    /** By generation, the highest end of a binding manifest. */
    SortedMap<Integer, Long> ends() {
        return endByGeneration;
    }

    /** Of any manifest so far. */
    long highestStart() {
        return highestStart;
    }

    /** Another cluster takes the tier over. Its records are not known here, and what goes wrong from now on breaks R9. */
    void restoring() {
        isRestored = true;
    }

    /** An operator attaches the topic again, so the next generation continues these objects. */
    void reattaching() {
        isReattached = true;
    }

    /** Whether that has happened since the last purge. */
    boolean isReattached() {
        return isReattached;
    }

    /** The topic is deleted, so its replicas are no longer observed, and nothing can be said of what they upload. */
    void abandon() {
        isAbandoned = true;
    }

    /** Removes all objects. What is put from now on is checked as ever, but for what {@link LostObjects} excuses. */
    void lose() {
        bucket.lose(prefix);
        excuses.use(Excuse.LOST_OBJECTS);
        lost.add(everPut.keySet());
        isLost = true;
        lostEnd = coveredEnd();
        unsoundEnd = lostEnd;
        head = null;
        binding = null;
        named = List.of();
    }

    /** Whether {@link #lose} has struck this generation. */
    boolean isLost() {
        return isLost;
    }

    /** The end of the lost objects that manifests of this generation have named; 0 if there are none. */
    long lostEnd() {
        return lostEnd;
    }

    /** The same for a replica in that generation, which may not have heard of a purge. */
    long lostEnd(int generation) {
        return Math.max(lostEnd, lostEndOfPurged.getOrDefault(generation, 0L));
    }

    /** The highest end of those manifests. Up to there replicas may have evicted before anybody could notice the loss. */
    long unsoundEnd() {
        return unsoundEnd;
    }

    /** No replica may have evicted above it. */
    long coveredEnd() {
        return Math.max(unsoundEnd, binding == null ? 0 : binding.endOffset());
    }

    /** The parts, pages and manifests that the head does not need. */
    List<String> orphans() {
        Stream<String> manifests = keys.metaNames(bucket.keys(keys.metaPrefix())).stream()
                .filter(name -> !name.isClaim() && (head == null || !name.equals(head.name())))
                .map(keys::of);
        return Stream.concat(manifests, bucket.keys(keys.dataPrefix()).stream().filter(key -> !named.contains(key)))
                .toList();
    }

    void onDeleted(String key) {
        if (head == null) {
            return;
        }
        boolean isHead = key.equals(keys.of(head.name()));
        if (isHead && lost.outranks(head.name())) {
            head = null;
            named = List.of();
        } else if (isHead
                || (named.contains(key)
                        && !lost.mayLack(keys.dataNames(List.of(key)).getFirst()))) {
            throw violation(TierRule.R3, key + " is deleted, which the head " + head.name() + " needs");
        }
    }

    /** @param isPurged whether an operator has given up a generation */
    void onCreated(String key, IntPredicate isPurged) {
        everPut.put(key, bucket.get(key));
        if (!key.startsWith(keys.metaPrefix())) {
            return;
        }
        MetaName name = keys.metaNames(List.of(key)).getFirst();
        if (name.isClaim()) {
            if (name.writer().isPurging() && isPurged.test(name.writer().generation())) {
                claimedByPurge.add(name.writer().generation());
            }
            return;
        }
        Manifest manifest = Manifest.decode(keys, name, bucket.get(key));
        boolean isBinding = Collections.max(bucket.keys(keys.metaPrefix())).equals(key);
        counts.addIf(
                !isBinding && (head == null || !head.name().writer().equals(name.writer())),
                TierCoverage.FENCED_WRITERS);
        if (manifest.closed() && !isPurged.test(generationOf(manifest))) {
            throw violation(TierRule.R5, "generation " + generationOf(manifest) + " is purged while the topic uses it");
        }
        if (head == null || name.compareTo(head.name()) > 0) {
            if (manifest.closed() && !lost.outranks(name)) {
                lostEndOfPurged.merge(generationOf(manifest), lostEnd, Math::max);
                isLost = false;
                isReattached = false;
                lostEnd = 0;
                unsoundEnd = 0;
            }
            onHead(manifest, isBinding);
        }
    }

    private void onHead(Manifest manifest, boolean isBinding) {
        Manifest before = binding;
        boolean continues = before != null
                && !before.closed()
                && (isRestored
                        || (!manifest.closed() && (isReattached || generationOf(before) == generationOf(manifest))));
        if (before != null && continues) {
            checkExtends(manifest, before);
        }
        boolean isNewStart = manifest.startOffset() > oracle.released();
        if (!oracle.mayStartAt(manifest.startOffset())
                && (isRestored || !excuses.useIf(Excuse.DELETED_TIER, isAbandoned))) {
            throw violation(
                    TierRule.R5,
                    manifest.name() + " starts at " + manifest.startOffset()
                            + ", which neither retention nor a trim allows");
        }
        counts.addIf(isNewStart, TierCoverage.EXPIRATIONS);
        counts.addIf(manifest.closed(), TierCoverage.PURGES);
        counts.addIf(isBinding && before != null && before.closed(), TierCoverage.NEW_GENERATIONS);
        highestStart = Math.max(highestStart, manifest.startOffset());
        List<Extent> parts = adopt(manifest);
        parts.stream().filter(part -> checkedParts.add(part.name())).forEach(this::checkPart);
        if (isBinding) {
            boolean isExtension = before != null && continues && manifest.endOffset() >= before.endOffset();
            onBinding(manifest, parts, isExtension ? before : null);
        }
    }

    private void onBinding(Manifest manifest, List<Extent> parts, @Nullable Manifest extended) {
        endByGeneration.merge(generationOf(manifest), manifest.endOffset(), Math::max);
        long lacksBelow = Stream.concat(manifest.extents().stream(), parts.stream())
                .filter(extent -> lost.mayLack(extent.name()))
                .mapToLong(Extent::endOffset)
                .max()
                .orElse(0);
        if (lacksBelow > 0) {
            lostEnd = Math.max(lostEnd, lacksBelow);
            unsoundEnd = Math.max(unsoundEnd, manifest.endOffset());
        }
        // Its writer may confirm it, but the higher one, whose claim is lost, will not look for it.
        if (lost.outranks(manifest.name())) {
            return;
        }
        if (extended == null) {
            bound.clear();
            boundParts.clear();
        }
        bind(parts, extended == null ? 0 : extended.endOffset());
        binding = manifest;
        mayBeCutBack = lacksBelow > 0;
    }

    private void checkExtends(Manifest manifest, Manifest before) {
        if (manifest.endOffset() < before.endOffset() && !mayBeCutBack) {
            throw violation(
                    TierRule.R2,
                    "the head " + manifest.name() + " ends at " + manifest.endOffset() + ", below the end "
                            + before.endOffset() + " of " + before.name());
        }
        if (manifest.startOffset() < before.startOffset()) {
            throw violation(
                    TierRule.R5,
                    "the log start falls from " + before.startOffset() + " to " + manifest.startOffset() + " in "
                            + manifest.name());
        }
    }

    /** Makes it the head, and returns its parts. */
    private List<Extent> adopt(Manifest manifest) {
        head = manifest;
        List<String> all = new ArrayList<>();
        List<Extent> parts = new ArrayList<>();
        for (Extent extent : manifest.extents()) {
            if (extent.isPage()) {
                all.add(existing(extent));
                counts.addIf(checkedParts.add(extent.name()), TierCoverage.PAGES);
                // A page outlives those of its parts that are below the log start.
                Page.decode(extent, bytesOf(extent)).parts().stream()
                        .filter(part -> part.endOffset() > manifest.startOffset())
                        .forEach(parts::add);
            } else {
                parts.add(extent);
            }
        }
        parts.forEach(part -> all.add(existing(part)));
        named = all;
        return parts;
    }

    private String existing(Extent extent) {
        String key = keys.of(extent.name());
        if (!bucket.has(key) && !(everPut.containsKey(key) && lost.mayLack(extent.name()))) {
            throw violation(TierRule.R3, "the head names " + key + ", which does not exist");
        }
        return key;
    }

    private void checkPart(Extent part) {
        counts.add(TierCoverage.PARTS, 1);
        if (excuses.useIf(Excuse.TIER_TAKEN_OVER, isRestored) || excuses.useIf(Excuse.DELETED_TIER, isAbandoned)) {
            return;
        }
        long next = part.baseOffset();
        for (BatchMark batch : batchesOf(part)) {
            if (batch.baseOffset() > next || batch.lastOffset() < next || !oracle.wasWritten(batch)) {
                throw violation(
                        TierRule.R1,
                        part.name() + " has " + batch.text() + " of epoch " + batch.epoch()
                                + ", which no leader had at " + next);
            }
            next = batch.lastOffset() + 1;
        }
        int epoch = part.name().writer().leaderEpoch();
        if (next != part.endOffset() || next > oracle.stableIn(epoch)) {
            throw violation(
                    TierRule.R1,
                    part.name() + " ends at " + next + ", and its leader's last stable offset was "
                            + oracle.stableIn(epoch));
        }
        if (next > oracle.stableWithMinIsrIn(epoch)) {
            throw violation(
                    TierRule.R4, part.name() + " ends at " + next + ", which its leader reached only below min ISR");
        }
    }

    /** Remembers the batches that are new; a part that was there before has its bytes still. */
    private void bind(List<Extent> parts, long endBefore) {
        for (Extent part : parts) {
            if (!boundParts.add(part.name())) {
                continue;
            }
            if (part.baseOffset() < endBefore) {
                throw violation(TierRule.R1, part.name() + " replaces records below " + endBefore);
            }
            batchesOf(part).forEach(batch -> bound.put(batch.baseOffset(), batch));
        }
    }

    private List<BatchMark> batchesOf(Extent part) {
        return LogContents.marks(bytesOf(part).limit((int) part.sizeBytes()));
    }

    private ByteBuffer bytesOf(Extent extent) {
        return Objects.requireNonNull(everPut.get(keys.of(extent.name()))).duplicate();
    }

    private static int generationOf(Manifest manifest) {
        return manifest.name().writer().generation();
    }

    private Violation violation(TierRule rule, String what) {
        return (isRestored ? TierRule.R9 : rule).violation(partition + ": " + what);
    }
}
