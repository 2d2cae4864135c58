package io.tidemark.sim.plan;

/**
 * The run's topic is a mirror, and its clients are those of {@code io.tidemark.sim.mirror}.
 *
 * @param firstEpoch of the partitions of a model of Kafka
 * @param backlogMs for how long the source is written before the link is created
 * @param retentionMs the topic's {@code delete.retention.ms} if it is compacted, else its {@code retention.ms}; 0 for the default
 * @param repairs whether the operator resets the mirrors that have stopped
 */
public record MirrorPlan(
        Origin origin,
        int firstEpoch,
        int backlogMs,
        int laneBytes,
        int uncommittedBytes,
        int retentionMs,
        boolean repairs) {
    private static final int MOST = 999_999_999;

    /** What the source is. */
    public enum Origin {
        /** Without topic ids. */
        KAFKA_2_4("kafka-2.4"),
        /** With topic ids in its metadata, and none in fetches. */
        KAFKA_2_8("kafka-2.8"),
        KAFKA_4("kafka-4"),
        /** A second cluster of the same shape. */
        TIDEMARK("tidemark");

        private final String text;

        Origin(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    String text() {
        return "mirror-of " + origin.text() + " first-epoch " + firstEpoch + " backlog " + backlogMs + "ms lane "
                + laneBytes + " uncommitted " + uncommittedBytes + " retention " + retentionMs + "ms"
                + (repairs ? " repairs" : "");
    }

    static MirrorPlan read(Words words) {
        return new MirrorPlan(
                words.oneOf(Origin.values(), Origin::text),
                words.number("first-epoch", 0, MOST),
                Math.max(0, words.ms("backlog")),
                words.number("lane", 1, MOST),
                words.number("uncommitted", 1, MOST),
                Math.max(0, words.ms("retention")),
                words.take("repairs"));
    }
}
