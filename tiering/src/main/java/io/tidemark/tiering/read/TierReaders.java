package io.tidemark.tiering.read;

import io.tidemark.tiering.format.TierKeys;

/** Makes the readers of one broker, which share its cache. Thread-safe. */
public interface TierReaders {
    /**
     * For a leader, which reads by its confirmed manifest.
     *
     * @param wakeConsumers to be called with no lock held
     */
    PartitionReader ofLeader(TierKeys keys, ManifestSource manifests, Runnable wakeConsumers);

    /** For a follower, which reads the head from the store when a consumer first needs it, and again when it is too old. */
    PartitionReader ofFollower(TierKeys keys, Runnable wakeConsumers);
}
