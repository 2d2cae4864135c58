package io.tidemark.server.bounds;

import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import java.io.File;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/**
 * What this process holds, after a collection.
 *
 * @param transportBytes direct memory of gRPC's pool, which grows by chunks of {@link #CHUNK_BYTES} and keeps them
 * @param otherDirectBytes all other direct buffers, such as the blocks that fetches read into
 * @param descriptors open ones
 */
record Footprint(long heapBytes, long transportBytes, long otherDirectBytes, int descriptors) {
    static final long CHUNK_BYTES = 2 << 20;

    /** The serial collector leaves some garbage where it lies, but not in every fourth collection. */
    private static final int COLLECTIONS = 4;

    static Footprint now() {
        for (int i = 0; i < COLLECTIONS; i++) {
            System.gc();
        }
        // Netty allocates its chunks as direct buffers of the JDK, so the JDK's figure includes them.
        long transportBytes = PlatformDependent.usedDirectMemory();
        return new Footprint(heap(), transportBytes, direct() - transportBytes, descriptorsNow());
    }

    /** What was there at the end of the last collection: the buffers that threads have taken since are a megabyte each. */
    private static long heap() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    private static long direct() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }

    static int descriptorsNow() {
        String[] open = new File("/proc/self/fd").list();
        return open == null ? 0 : open.length;
    }
}
