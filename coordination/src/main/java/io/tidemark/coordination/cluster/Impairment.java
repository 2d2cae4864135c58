package io.tidemark.coordination.cluster;

/**
 * Why a registered broker is not fully trusted to serve.
 *
 * @param processNonce of the process that is meant; a restarted broker starts with a clean record
 * @param reason for operators
 */
public record Impairment(long processNonce, Level level, String reason) {
    /** What follows for the broker. At every level it is the last choice in an election. */
    public enum Level {
        /** It responds again. Preferred elections pass it over until its hold-down ends. */
        RECOVERING,
        /** It has only just been reported. It may not evict healthy followers, since one of them may have to take over. */
        SUSPECT,
        /** It cannot serve: it also loses its leaderships and its places in in-sync sets. */
        UNRESPONSIVE,
        /** It serves, but delays acknowledgements. It hands over its leaderships, and leaders do without it where they can. */
        SLOW
    }
}
