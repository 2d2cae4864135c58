package io.tidemark.server.broker;

/** How a broker process ends; a service manager decides by these whether a restart can help. */
public final class ExitStatus {
    /** Stopped as asked. */
    public static final int STOPPED = 0;

    /** Could not start or stop cleanly, or met a broken invariant. */
    public static final int FAILED = 1;

    /** A disk failed: the last line on standard error names file and cause. A restart needs an operator first. */
    public static final int STORAGE_FAILURE = 3;

    /** The command line is wrong. */
    public static final int USAGE = 64;

    /** The configuration is wrong, or is not this cluster's or broker's. */
    public static final int CONFIGURATION = 78;

    private ExitStatus() {}
}
