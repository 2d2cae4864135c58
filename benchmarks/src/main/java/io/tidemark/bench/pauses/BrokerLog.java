package io.tidemark.bench.pauses;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A log that is led, whoever's it is, with the threads that its broker has for it and without a delay between the rename of a deleted
 * file and its unlink. One thread appends; one other may delete or clean meanwhile.
 */
interface BrokerLog {
    /** The leader epoch in which it is written. */
    int EPOCH = 1;

    /** Checks a batch as a client's, appends it and commits it. */
    void append(ByteBuffer batch);

    /** Has all of it on the disk. */
    void force();

    /** Of all its segments. */
    long sizeBytes();

    /** Where its files are. */
    Path directory();

    /**
     * Has retention take all segments but the active one. Their unlinks may follow.
     *
     * @return whether there were any
     */
    boolean deleteSealed();

    /** One pass of one thread of the cleaner, without a throttle. */
    void clean();
}
