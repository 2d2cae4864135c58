package io.tidemark.chaos.disk;

/** A state of a disk that lasts until it is healed. All but {@link #SLOW} make a busy broker halt with status 3. */
public enum DiskFault {
    /** Nothing grows, and the write that finds it out may be torn. */
    FULL("append:*:short;create-directory:*"),
    /** Nothing can be written, renamed or deleted. */
    READ_ONLY("lock,open-for-append,append,overwrite,truncate,rename,delete,create-directory:*"),
    /** Writes are taken, but forces and reads of segments fail. */
    FAILING("force,force-directory:*;read:*.log"),
    /** A write to a segment takes 10 ms, a force 200 ms. */
    SLOW("append:*.log:slow=10;force,force-directory:*:slow=200");

    private final String rules;

    DiskFault(String rules) {
        this.rules = rules;
    }

    /** The fault as it is injected into the broker's files. */
    String rules() {
        return rules;
    }
}
