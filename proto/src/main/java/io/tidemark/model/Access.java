package io.tidemark.model;

/**
 * An operation on a resource: what a request needs, or what an {@link Acl} is about.
 *
 * @param name of the topic or group; empty for the cluster
 */
public record Access(Operation operation, ResourceType type, String name) {
    /** docs/security.md lists the calls that need each. */
    public enum Operation {
        READ,
        WRITE,
        CREATE,
        DELETE,
        ALTER,
        DESCRIBE,
        ALL
    }

    /** What is protected. */
    public enum ResourceType {
        CLUSTER,
        TOPIC,
        GROUP
    }

    /** The operation on that topic. */
    public static Access toTopic(Operation operation, String topic) {
        return new Access(operation, ResourceType.TOPIC, topic);
    }

    /** The operation on that consumer group. */
    public static Access toGroup(Operation operation, String group) {
        return new Access(operation, ResourceType.GROUP, group);
    }

    /** The operation on the cluster. */
    public static Access toCluster(Operation operation) {
        return new Access(operation, ResourceType.CLUSTER, "");
    }

    /** The resource in words. */
    public String resource() {
        return switch (type) {
            case CLUSTER -> "cluster";
            case TOPIC -> "topic " + name;
            case GROUP -> "group " + name;
        };
    }

    @Override
    public String toString() {
        return operation + " on " + resource();
    }
}
