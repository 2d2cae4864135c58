package io.tidemark.bench.pauses;

import io.tidemark.core.config.CleanupPolicy;

/** The logs of one system in one directory. */
interface BrokerLogs extends AutoCloseable {
    /** Makes the only log of that policy. */
    BrokerLog create(CleanupPolicy policy);

    /**
     * Lets go of the logs and ends their threads.
     *
     * @throws IllegalStateException if a disk has failed a thread in the background
     */
    @Override
    void close();
}
