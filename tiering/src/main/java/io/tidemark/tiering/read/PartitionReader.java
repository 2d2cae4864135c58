package io.tidemark.tiering.read;

import io.tidemark.replication.internal.tier.TierReader;

/** A {@link TierReader} as its owner sees it. */
public interface PartitionReader extends TierReader, AutoCloseable {
    /** The source has a new manifest: reads that waited for it go on. */
    void onManifest();

    /** The role has ended. Idempotent. */
    @Override
    void close();
}
