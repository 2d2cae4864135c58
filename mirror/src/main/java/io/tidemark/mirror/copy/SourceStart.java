package io.tidemark.mirror.copy;

/**
 * Where the source's log starts. Records are deleted for it, and no CRC covers it, so it counts only when several responses in a row have
 * given it or a later one. They need not be equal, or a source that is trimmed all the time would never be followed. Pure.
 */
final class SourceStart {
    private static final int CLAIMS = 4;

    private long confirmed;
    private long first;
    private long last;
    private int claims;

    /** @param known the mirror's own log start */
    SourceStart(long known) {
        this.confirmed = known;
    }

    long confirmed() {
        return confirmed;
    }

    /** Whether a later start waits for more responses. */
    boolean isClaimed() {
        return claims > 0;
    }

    void onClaim(long offset) {
        if (offset <= confirmed) {
            claims = 0;
            return;
        }
        if (claims == 0 || offset < last) {
            first = offset;
            claims = 0;
        }
        last = offset;
        if (++claims == CLAIMS) {
            confirmed = first;
            claims = 0;
        }
    }
}
