package io.tidemark.model.mirror;

import java.util.List;

/**
 * What a link to a source would carry over, and what not.
 *
 * @param topics in the scope, as are the partitions
 * @param findings the gravest first; each area has at least one
 */
public record MirrorCheck(
        String sourceClusterId, int topics, int partitions, Estimate estimate, List<Finding> findings) {
    public MirrorCheck {
        findings = List.copyOf(findings);
    }

    /** The gravest comes first. */
    public enum Verdict {
        /** Something in the scope would not be copied, or the copy would stop. */
        BLOCKER,
        /** The copy works, but something needs an operator or acts otherwise here. */
        WARNING,
        /** It could not be found out. */
        UNKNOWN,
        OK
    }

    /**
     * What was found about some topics, groups, ACLs or users.
     *
     * @param area a word, such as {@code settings}
     * @param subjects the first of them, without the topics and groups that the caller may not describe
     * @param count of all subjects
     */
    public record Finding(Verdict verdict, String area, String message, List<String> subjects, int count) {
        public Finding {
            subjects = List.copyOf(subjects);
        }

        /** One without subjects. */
        public Finding(Verdict verdict, String area, String message) {
            this(verdict, area, message, List.of(), 0);
        }
    }

    /**
     * About the topics that are no mirrors yet. A number is -1 if it is not known.
     *
     * @param sourceBytes of one replica of each partition, with what the source has in its tier
     * @param diskBytes of all replicas here
     * @param bucketBytes of the topics that are tiered here
     * @param bytesPerSecond as measured on one connection
     */
    public record Estimate(
            long sourceBytes,
            long diskBytes,
            long bucketBytes,
            long largestReplicaBytes,
            long bytesPerSecond,
            long copySeconds) {
        public static final Estimate UNKNOWN = new Estimate(-1, -1, -1, -1, -1, -1);
    }
}
