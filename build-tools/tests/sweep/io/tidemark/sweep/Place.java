package io.tidemark.sweep;

import java.util.List;

/**
 * Where a file operation is called from.
 *
 * @param frames of our classes, as {@code class.method:line}, the innermost first
 */
record Place(List<String> frames) {
    private static final String LOG = "io.tidemark.core.log.";

    static Place here() {
        return new Place(StackWalker.getInstance()
                .walk(frames -> frames.takeWhile(frame -> !frame.getClassName().startsWith("org.junit"))
                        .filter(frame -> frame.getClassName().startsWith("io.tidemark"))
                        .map(frame -> frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber())
                        .toList()));
    }

    /**
     * The scrubber passes over what it cannot read (decision 0007), the cleaner measures the free space again, a log that was set
     * aside is listed as unreadable, and a broker can do without its ballast.
     */
    boolean mayFail() {
        return isIn(LOG + "SegmentScrubber.")
                || isIn(LOG + "cleaner.CopyRoom.measure:")
                || isIn(LOG + "SetAsideLogs.describe:")
                || isIn("io.tidemark.server.broker.Ballast.");
    }

    /** Whether a single failure here changes nothing of the log, and so needs no fence (docs/storage-format.md). */
    boolean leavesLogAsItIs() {
        return isIn(LOG + "LogReader.")
                || isIn(LOG + "LogTimeSearch.")
                || isIn(LOG + "SegmentedTransactions.aborted:")
                || (isIn(LOG + "cleaner.") && !isIn(LOG + "LogCleaning."));
    }

    private boolean isIn(String prefix) {
        return frames.stream().anyMatch(frame -> frame.startsWith(prefix));
    }

    @Override
    public String toString() {
        return String.join(
                " < ",
                frames.stream()
                        .filter(frame -> !frame.matches("io\\.tidemark\\.(sweep|core\\.io)\\..*"))
                        .map(frame -> frame.replaceFirst("^[a-z.]*", ""))
                        .limit(8)
                        .toList());
    }
}
