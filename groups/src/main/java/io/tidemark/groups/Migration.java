package io.tidemark.groups;

/** The directions in which a group may change its protocol while it has members: {@code group.consumer.migration.policy}. */
public record Migration(boolean toConsumer, boolean toClassic) {
    public static final Migration BIDIRECTIONAL = new Migration(true, true);
}
