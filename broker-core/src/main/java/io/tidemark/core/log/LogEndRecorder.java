package io.tidemark.core.log;

import java.io.IOException;
import java.util.Optional;

/** Records a log's end offset outside the log's own files. For one thread at a time. */
interface LogEndRecorder {
    /** Where the kernel has no boot id, and an unclean stop proves nothing by its page cache anyway. */
    LogEndRecorder NONE = new LogEndRecorder() {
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
