package io.tidemark.server.broker;

import io.tidemark.core.log.LogDirectories;

/**
 * What this process can spend on replicas, derived from its limits.
 *
 * @param maxReplicas that the controller may assign to this broker
 * @param maxLogs that it creates, should it be assigned more all the same
 * @param activeFiles active segments whose file stays open; the others are served more slowly
 * @param idleFiles other log files that stay open
 * @param mappings index files that stay mapped
 * @param heapBytes of the process
 */
public record ReplicaBudget(
        int maxReplicas, int maxLogs, int activeFiles, int idleFiles, int mappings, long heapBytes) {
    /** For jars, event loops, checkpoints and files that are open for a moment. */
    private static final int RUNTIME_FILES = 256;

    private static final int MAX_IDLE_FILES = 1_000;
    private static final int MAX_MAPPINGS = 4_000;

    /** An idle replica takes about 5 KiB; the rest is for its indexes, and for requests. */
    private static final int HEAP_BYTES_PER_REPLICA = 32 << 10;

    /** So that a broker is of use under any limit: a replica works without a descriptor of its own. */
    private static final int MIN_REPLICAS = 32;

    /** For a broker with the fewest threads. */
    public static ReplicaBudget of(long openFiles, long memoryMaps, long heapBytes, int configured) {
        return of(openFiles, 0, memoryMaps, heapBytes, configured);
    }

    /**
     * A quarter of the descriptors is left to connections, and three quarters of the memory maps to the runtime.
     *
     * @param loopFiles descriptors of the event loops that a broker on two processors does not have
     * @param configured {@code max.partitions.per.broker}; 0 if it is not set
     */
    public static ReplicaBudget of(long openFiles, int loopFiles, long memoryMaps, long heapBytes, int configured) {
        int idleFiles = within(openFiles / 16, 1, MAX_IDLE_FILES);
        int activeFiles =
                within(openFiles - openFiles / 4 - idleFiles - RUNTIME_FILES - loopFiles, 0, Integer.MAX_VALUE);
        int byHeap = within(heapBytes / HEAP_BYTES_PER_REPLICA, MIN_REPLICAS, Integer.MAX_VALUE / 2);
        int maxReplicas = configured > 0 ? configured : within(activeFiles, MIN_REPLICAS, byHeap);
        return new ReplicaBudget(
                maxReplicas,
                2 * Math.max(maxReplicas, byHeap),
                activeFiles,
                idleFiles,
                within(memoryMaps / 4, 1, MAX_MAPPINGS),
                heapBytes);
    }

    /** Busy files that may have a second descriptor: as many as no log can need, or else an eighth of {@link #idleFiles}. */
    public int appendFiles() {
        return Math.max(spareFiles(), idleFiles / 8);
    }

    /** What {@link #appendFiles} leaves of {@link #idleFiles}. */
    int sealedFiles() {
        return idleFiles - (appendFiles() - spareFiles());
    }

    private int spareFiles() {
        return Math.max(0, activeFiles - maxLogs);
    }

    /** The settings with these bounds. */
    LogDirectories.Settings bound(LogDirectories.Settings settings) {
        return new LogDirectories.Settings(
                settings.paths(),
                settings.defaults(),
                settings.recordingPeriod(),
                sealedFiles(),
                mappings,
                settings.rules(),
                activeFiles,
                maxLogs,
                heapBytes);
    }

    private static int within(long value, int least, int most) {
        return (int) Math.max(least, Math.min(most, value));
    }
}
