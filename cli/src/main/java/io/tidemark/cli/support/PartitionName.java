package io.tidemark.cli.support;

import io.tidemark.model.TopicPartition;

/** A partition as people write it: {@code orders/0}. */
public final class PartitionName {
    private PartitionName() {}

    /** Its name in tables and messages. */
    public static String of(TopicPartition partition) {
        return partition.topic() + "/" + partition.partition();
    }

    /** Reads an argument; what is no such name is a usage error. */
    public static TopicPartition parse(String text) {
        int slash = text.lastIndexOf('/');
        try {
            return new TopicPartition(
                    text.substring(0, Math.max(0, slash)), Integer.parseInt(text.substring(slash + 1)));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "expected TOPIC/PARTITION, not \"" + text + "\"", "orders/0, for example");
        }
    }
}
