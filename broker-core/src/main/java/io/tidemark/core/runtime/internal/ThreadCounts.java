package io.tidemark.core.runtime.internal;

/**
 * How many threads a broker gives to each kind of work.
 *
 * @param network loops of each listener, which parse requests and serve those that need not wait
 * @param io threads that may wait for a disk, for all log directories together
 * @param coordinators loops of the group coordinator, and as many of the transaction coordinator
 * @param background threads of each pool that is off the path of requests, such as the one for timeouts
 */
public record ThreadCounts(int network, int io, int coordinators, int background) {
    private static final int MIN_NETWORK = 2;
    private static final int MIN_IO = 4;
    private static final int MIN_BACKGROUND = 2;
    private static final int DISK_QUEUE_DEPTH = 16;

    /** The defaults for a process that may use this many processors. */
    public static ThreadCounts of(int processors) {
        return new ThreadCounts(
                Math.max(MIN_NETWORK, processors),
                Math.max(MIN_IO, processors),
                Math.max(1, processors / 2),
                Math.max(MIN_BACKGROUND, processors / 4));
    }

    /** The threads that fsync the transactions of one directory: a quarter of {@link #io}, and for all directories at most that. */
    public int perDirectory(int directories) {
        return Math.max(1, io / Math.max(MIN_IO, directories));
    }

    /**
     * The threads of one directory where every log needs an fsync, in sync mode and after a crash. They mostly wait, and a disk serves many
     * fsyncs in the time of one: so the directory's whole share of {@link #io}, up to 16, and at least {@link #perDirectory}.
     */
    public int perBusyDirectory(int directories) {
        return Math.max(perDirectory(directories), Math.min(DISK_QUEUE_DEPTH, io / Math.max(1, directories)));
    }

    /** Into how many parts, each with its own lock, a structure is split that all network threads use. */
    public int stripes() {
        return Math.max(1, network / 2);
    }
}
