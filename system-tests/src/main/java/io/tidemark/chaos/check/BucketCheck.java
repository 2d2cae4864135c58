package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.StoredTier;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.ReplicaComparison;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Judges the files that the store left. */
final class BucketCheck {
    /** What the tier is called in a comparison with replicas. */
    private static final int BROKER_ID = 0;

    private final Path bucket;
    private final List<Example> orphans = new ArrayList<>();
    private final List<Example> damages = new ArrayList<>();
    private final Map<TopicPartition, ReplicaComparison.Replica> tiers = new HashMap<>();
    private long parts;
    private long purged;

    /** @param tiered the partitions that the cluster still tiers */
    BucketCheck(Path bucket, List<TopicPartition> tiered) {
        this.bucket = bucket;
        for (StoredTier tier : StoredTier.allIn(bucket)) {
            tier.orphans().forEach(key -> orphans.add(Example.of(Example.NO_TIME, key)));
            tier.damage().forEach(this::damaged);
            parts += tier.parts().size();
            purged += tier.head().filter(Manifest::closed).stream().count();
            tier.partition().ifPresent(partition -> {
                if (tiered.contains(partition)) {
                    tiers.put(partition, read(partition, tier));
                } else {
                    orphans.add(Example.of(Example.NO_TIME, tier.keys() + " of the deleted " + partition));
                }
            });
        }
        tiered.stream()
                .filter(partition -> !tiers.containsKey(partition))
                .forEach(partition -> damaged(partition + " has no manifest"));
    }

    List<Finding> findings() {
        return List.of(
                Finding.of("tier-orphan", "the bucket holds an object that nothing needs", orphans),
                Finding.of("tier-damaged", "the bucket lacks records, or holds damaged ones", damages));
    }

    /** The batches of each partition's tier; its high watermark is the tier end. */
    Map<TopicPartition, ReplicaComparison.Replica> tiers() {
        return tiers;
    }

    Map<String, Long> counts() {
        return new TreeMap<>(Map.of("parts", parts, "purged partitions", purged));
    }

    private ReplicaComparison.Replica read(TopicPartition partition, StoredTier tier) {
        Manifest head = tier.head().orElseThrow();
        if (head.startOffset() > 0 && !partition.equals(TierPlan.TRIMMED)) {
            damaged(partition + " starts at offset " + head.startOffset());
        }
        List<BatchMark> marks = new ArrayList<>();
        if (tier.damage().isEmpty()) {
            tier.parts().forEach(part -> readPart(tier.keys().of(part.name()), part, marks));
        }
        return new ReplicaComparison.Replica(BROKER_ID, head.startOffset(), head.endOffset(), marks);
    }

    private void readPart(String key, Extent part, List<BatchMark> marks) {
        long next = part.baseOffset();
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(bucket.resolve(key)));
            for (int at = 0; at < part.sizeBytes(); ) {
                RecordBatch batch = RecordBatch.at(bytes, at);
                // A part's first batch may begin below a trim.
                if (!batch.isCrcValid() || (at == 0 ? batch.baseOffset() > next : batch.baseOffset() != next)) {
                    break;
                }
                marks.add(new BatchMark(
                        batch.baseOffset(), batch.lastOffset(), batch.partitionLeaderEpoch(), batch.crc(), List.of()));
                next = batch.nextOffset();
                at += batch.sizeBytes();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + key + " in " + bucket, e);
        } catch (InvalidBatchException torn) {
            damaged(key + ": " + torn.getMessage());
            return;
        }
        if (next != part.endOffset()) {
            damaged(key + " has intact batches up to offset " + next + " instead of " + part.endOffset());
        }
    }

    private void damaged(String text) {
        damages.add(Example.of(Example.NO_TIME, text));
    }
}
