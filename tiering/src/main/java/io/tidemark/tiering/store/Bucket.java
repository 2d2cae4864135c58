package io.tidemark.tiering.store;

/**
 * One bucket through three sets of threads, so that no kind of call waits behind another.
 *
 * @param reads for consumers
 * @param uploads for the puts of parts
 * @param manifests for everything else
 */
public record Bucket(ObjectStore reads, ObjectStore uploads, ObjectStore manifests) {
    /** The prefix of the clusters' markers. A bucket without one is not in use, or is the wrong one. */
    public static final String MARKERS = "clusters/";

    /** For a store that has no threads. */
    public static Bucket of(ObjectStore store) {
        return new Bucket(store, store, store);
    }
}
