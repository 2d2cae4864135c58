package io.tidemark.chaos.model;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.Page;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One partition's objects, read from the store's own files, so without any broker or client of S3. The store must not be writing.
 *
 * @param parts those that the head names, also through pages, in the order of offsets
 * @param orphans the keys of all objects that are not the head, named by it, or a claim
 * @param damage what is missing or does not decode
 */
public record StoredTier(
        TierKeys keys, Optional<Manifest> head, List<Extent> parts, List<String> orphans, List<String> damage) {
    private static final Pattern KEY = Pattern.compile("(\\p{XDigit}{32})/(\\d{1,9})/");

    /** All partitions that have objects, deleted ones too. */
    public static List<StoredTier> allIn(Path bucket) {
        SortedMap<String, List<String>> byPartition = new TreeMap<>();
        try (Stream<Path> files = Files.walk(bucket)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String key = bucket.relativize(file).toString();
                Matcher partition = KEY.matcher(key);
                if (partition.lookingAt()) {
                    byPartition
                            .computeIfAbsent(partition.group(), any -> new ArrayList<>())
                            .add(key);
                }
            }
            List<StoredTier> all = new ArrayList<>();
            for (var entry : byPartition.entrySet()) {
                String[] names = entry.getKey().split("/", -1);
                all.add(read(
                        bucket, new TierKeys(TopicId.parse(names[0]), Integer.parseInt(names[1])), entry.getValue()));
            }
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + bucket, e);
        }
    }

    /** Empty if it was purged, or has no manifest. */
    public Optional<TopicPartition> partition() {
        return head.filter(manifest -> !manifest.closed())
                .map(manifest -> new TopicPartition(manifest.source().topic(), keys.partition()));
    }

    /** Whether nothing is left to sweep or to purge, in a cluster that tiers just these partitions. */
    public boolean isTidy(List<TopicPartition> tiered) {
        return orphans.isEmpty() && partition().map(tiered::contains).orElse(true);
    }

    private static StoredTier read(Path bucket, TierKeys keys, List<String> listed) throws IOException {
        List<MetaName> metaNames = keys.metaNames(
                listed.stream().filter(key -> key.startsWith(keys.metaPrefix())).toList());
        Set<String> unnamed = new TreeSet<>(listed);
        metaNames.stream().filter(MetaName::isClaim).map(keys::of).forEach(unnamed::remove);
        Optional<MetaName> name = TierObjects.headOf(metaNames);
        if (name.isEmpty()) {
            return new StoredTier(keys, Optional.empty(), List.of(), List.copyOf(unnamed), List.of());
        }
        try {
            Manifest head = Manifest.decode(keys, name.get(), take(bucket, keys.of(name.get()), unnamed));
            List<Extent> parts = new ArrayList<>();
            for (Extent extent : head.extents()) {
                parts.addAll(
                        extent.isPage()
                                ? Page.decode(extent, take(bucket, keys.of(extent.name()), unnamed))
                                        .parts()
                                : List.of(extent));
            }
            List<String> missing = new ArrayList<>();
            for (Extent part : parts) {
                // A page stays as it is while the log start passes through it.
                if (!unnamed.remove(keys.of(part.name())) && part.endOffset() > head.startOffset()) {
                    missing.add(keys.of(part.name()) + " is missing");
                }
            }
            parts.removeIf(part -> part.endOffset() <= head.startOffset());
            return new StoredTier(keys, Optional.of(head), parts, List.copyOf(unnamed), missing);
        } catch (StoreException | NoSuchFileException unreadable) {
            return new StoredTier(keys, Optional.empty(), List.of(), List.of(), List.of(unreadable.toString()));
        }
    }

    private static ByteBuffer take(Path bucket, String key, Set<String> unnamed) throws IOException {
        unnamed.remove(key);
        return ByteBuffer.wrap(Files.readAllBytes(bucket.resolve(key)));
    }
}
