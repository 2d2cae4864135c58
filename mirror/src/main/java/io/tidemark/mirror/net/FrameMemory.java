package io.tidemark.mirror.net;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * The direct memory that the large responses of all sources share. A response claims its whole size before it is read, so those that have
 * begun can end; the others wait in order. One that is alone may exceed the limit. Thread-safe.
 */
final class FrameMemory {
    private final long maxBytes;
    private final Queue<Claim> waiting = new ArrayDeque<>();
    private long usedBytes;

    /** Memory that is granted, or waited for. */
    final class Claim {
        private final int bytes;
        private final Runnable onGranted;
        private volatile boolean isGranted;

        private Claim(int bytes, Runnable onGranted) {
            this.bytes = bytes;
            this.onGranted = onGranted;
        }

        int bytes() {
            return bytes;
        }

        boolean isGranted() {
            return isGranted;
        }

        /** Once. */
        void release() {
            remove(this).forEach(next -> next.onGranted.run());
        }
    }

    FrameMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @param onGranted runs on any thread, and only if the claim had to wait */
    synchronized Claim claim(int bytes, Runnable onGranted) {
        Claim claim = new Claim(bytes, onGranted);
        if (!waiting.isEmpty() || !tryGrant(claim)) {
            waiting.add(claim);
        }
        return claim;
    }

    synchronized boolean isContended() {
        return !waiting.isEmpty();
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    /** Returns the claims that this has granted. */
    private synchronized List<Claim> remove(Claim claim) {
        if (claim.isGranted) {
            usedBytes -= claim.bytes;
        } else {
            waiting.remove(claim);
        }
        List<Claim> granted = new ArrayList<>();
        while (!waiting.isEmpty() && tryGrant(waiting.element())) {
            granted.add(waiting.remove());
        }
        return granted;
    }

    private boolean tryGrant(Claim claim) {
        if (usedBytes == 0 || usedBytes + claim.bytes <= maxBytes) {
            usedBytes += claim.bytes;
            claim.isGranted = true;
        }
        return claim.isGranted;
    }
}
