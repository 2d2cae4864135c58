package io.tidemark.cli.support;

/** Exit codes are a contract: scripts rely on them. */
public final class ExitCode {
    /** Success, or the check passed. */
    public static final int OK = 0;

    /** Failed. */
    public static final int FAILED = 1;

    /** The check failed: unhealthy, still running, differs. */
    public static final int CHECK_FAILED = 2;

    /** Timed out; the operation may still complete. */
    public static final int TIMED_OUT = 3;

    /** Refused by a safety check, or not confirmed. */
    public static final int REFUSED = 4;

    /** Cannot connect, or not authenticated. */
    public static final int CANNOT_CONNECT = 5;

    /** The command line is wrong. */
    public static final int USAGE = 64;

    /** Interrupted. */
    public static final int INTERRUPTED = 130;

    private ExitCode() {}
}
