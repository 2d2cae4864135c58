package io.tidemark.tiering.read;

import io.tidemark.tiering.format.Page;
import io.tidemark.tiering.format.Trailer;
import io.tidemark.tiering.store.StoreException;

/** What the load of an {@link Item} came to. */
sealed interface Loaded {
    /** A block that matches its checksum. */
    record OfBlock(BlockMemory.Piece memory) implements Loaded {}

    /** Without the producer states, which no read needs. */
    record OfTrailer(Trailer trailer) implements Loaded {}

    record OfPage(Page page) implements Loaded {}

    record Failed(StoreException.Kind kind, String message) implements Loaded {
        boolean isAboutTheObject() {
            return kind.isAboutOneObject();
        }
    }
}
