package io.tidemark.tiering.read;

import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import org.jspecify.annotations.Nullable;

/** Where a reader gets its partition's manifest. Thread-safe; never blocks. */
public interface ManifestSource {
    /**
     * The manifest by which to read at the offset, though it may end below it; null if there is none yet. The source then hurries to get a
     * later one, and {@link PartitionReader#onManifest} follows.
     */
    @Nullable
    Manifest forOffset(long offset);

    /** An object that this manifest names is missing. Returns whether that is damage; if not, a later manifest will tell. */
    boolean confirmsLoss(Manifest manifest, Extent missing);
}
