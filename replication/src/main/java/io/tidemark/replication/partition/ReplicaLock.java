package io.tidemark.replication.partition;

import java.util.function.Supplier;

/** A {@link Partition}'s lock. */
interface ReplicaLock {
    <T> T call(Supplier<T> step);
}
