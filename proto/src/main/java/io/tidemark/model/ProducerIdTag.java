package io.tidemark.model;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Bits 51 to 62 of the producer ids that a cluster gives out from storage format 3 on. They keep its ids apart from those in batches that
 * it copied: a new producer with a copied id would have its first batches taken for retries. The lower bits count, and only they are in
 * ZooKeeper. Kafka's ids, and those of earlier formats, have the tag 0.
 */
public final class ProducerIdTag {
    private static final int COUNTER_BITS = 51;
    private static final int HIGHEST = (1 << 12) - 1;

    private ProducerIdTag() {}

    /** From 1 to 4,095. It must be the same in every release, since clusters compare theirs. */
    public static int of(String clusterId) {
        CRC32C crc = new CRC32C();
        crc.update(clusterId.getBytes(StandardCharsets.UTF_8));
        return 1 + (int) (crc.getValue() % HIGHEST);
    }

    /** What a cluster of that {@link StorageFormat} adds to its counter. */
    public static long bits(String clusterId, int format) {
        return format >= StorageFormat.MIRRORS ? (long) of(clusterId) << COUNTER_BITS : 0;
    }
}
