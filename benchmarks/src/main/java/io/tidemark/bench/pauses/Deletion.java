package io.tidemark.bench.pauses;

import java.io.IOException;

/**
 * Retention takes away all segments but the active one: they are renamed, and unlinked at once, for with a delay it would be over
 * before it began.
 */
final class Deletion implements Disturbance {
    private final AppendedLog appended;
    private final long bytes;

    /** @param bytes that are there to be deleted */
    Deletion(AppendedLog appended, long bytes) {
        this.appended = appended;
        this.bytes = bytes;
    }

    @Override
    public String what() {
        return "segments of " + (bytes >> 20) + " MiB are deleted";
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
    public void run() throws IOException {
        if (!appended.log().deleteSealed()) {
            throw new IllegalStateException("nothing was deleted");
        }
        appended.awaitUnlinked();
    }
}
