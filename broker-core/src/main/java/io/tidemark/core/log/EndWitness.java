package io.tidemark.core.log;

import java.io.IOException;
import java.util.Optional;

/** Knows, apart from a log's own files, where that log ends. For one thread at a time. */
interface EndWitness {
    /** Where the kernel has no boot id, and an unclean stop proves nothing by its page cache anyway. */
    EndWitness NONE = new EndWitness() {
        @Override
        public Optional<End> last() {
            return Optional.empty();
        }

        @Override
        public void record(LogEnd end) {}

        @Override
        public void forget() {}
    };

    /** What of a {@link LogEnd} means the same to another process. */
    record End(long offset, int lastEpoch) {}

    /** What was recorded last on this boot, by this process or an earlier one. */
    Optional<End> last();

    /** To be called after the files have grown and before anybody sees it, and before they shrink. Outlives a kill, not a power loss. */
    void record(LogEnd end) throws IOException;

    /** The log is about to be emptied or removed on purpose. */
    void forget() throws IOException;
}
