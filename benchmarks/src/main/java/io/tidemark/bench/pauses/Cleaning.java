package io.tidemark.bench.pauses;

/** The cleaner, with one thread and without a throttle, cleans the log to which is appended. */
final class Cleaning implements Disturbance {
    private final AppendedLog appended;
    private final long bytes;

    /** @param bytes that are there to be cleaned */
    Cleaning(AppendedLog appended, long bytes) {
        this.appended = appended;
        this.bytes = bytes;
    }

    @Override
    public String what() {
        return "the cleaner processes " + (bytes >> 20) + " MiB";
    }

    @Override
    public AppendedLog log() {
        return appended;
    }

    @Override
    public void prepare() {
        appended.fill(bytes);
    }

    @Override
    public void run() {
        appended.log().clean();
    }
}
