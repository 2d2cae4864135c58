package io.tidemark.model;

import io.tidemark.text.internal.Escapes;
import java.util.List;
import java.util.Locale;

/**
 * An operation on a resource: what a request needs, or what an {@link Acl} is about.
 *
 * @param name of the resource; empty for the cluster
 */
public record Access(Operation operation, ResourceType type, String name) {
    /** Of a resource in an ACL. */
    static final int MAX_NAME_LENGTH = 1024;

    /** docs/acls.md lists the calls that need each. */
    public enum Operation {
        READ,
        WRITE,
        CREATE,
        DELETE,
        ALTER,
        DESCRIBE,
        ALL,
        DESCRIBE_CONFIGS,
        ALTER_CONFIGS,
        /** Kafka's brokers need it; here brokers need no ACL. */
        CLUSTER_ACTION,
        IDEMPOTENT_WRITE,
        /** No call needs this or the next two. They exist so that Kafka's ACLs carry over. */
        CREATE_TOKENS,
        DESCRIBE_TOKENS,
        TWO_PHASE_COMMIT;

        /** Whether it is about the settings of a topic, a group or brokers. */
        public boolean isOnSettings() {
            return this == DESCRIBE_CONFIGS || this == ALTER_CONFIGS;
        }

        /** The operation that stands for this one in an entry that is not {@linkplain Acl#strict strict}. */
        Operation broader() {
            return switch (this) {
                case DESCRIBE_CONFIGS -> DESCRIBE;
                case ALTER_CONFIGS -> ALTER;
                default -> this;
            };
        }

        /** Kafka's implications, for an entry that allows. */
        boolean implies(Operation needed) {
            return this == needed
                    || switch (this) {
                        case ALL -> true;
                        case READ, WRITE, DELETE, ALTER -> needed == DESCRIBE;
                        case ALTER_CONFIGS -> needed == DESCRIBE_CONFIGS;
                        default -> false;
                    };
        }
    }

    /** What is protected. */
    public enum ResourceType {
        CLUSTER,
        TOPIC,
        GROUP,
        TRANSACTIONAL_ID,
        /** No call is about this or the next. They exist so that Kafka's ACLs carry over. */
        DELEGATION_TOKEN,
        USER;

        private static final List<Operation> ON_CLUSTER = List.of(
                Operation.DESCRIBE,
                Operation.ALTER,
                Operation.ALL,
                Operation.DESCRIBE_CONFIGS,
                Operation.ALTER_CONFIGS,
                Operation.CREATE,
                Operation.CLUSTER_ACTION,
                Operation.IDEMPOTENT_WRITE);
        private static final List<Operation> ON_TOPIC = List.of(
                Operation.READ,
                Operation.WRITE,
                Operation.CREATE,
                Operation.DELETE,
                Operation.ALTER,
                Operation.DESCRIBE,
                Operation.ALL,
                Operation.DESCRIBE_CONFIGS,
                Operation.ALTER_CONFIGS);
        private static final List<Operation> ON_GROUP = List.of(
                Operation.READ,
                Operation.DESCRIBE,
                Operation.DELETE,
                Operation.ALL,
                Operation.DESCRIBE_CONFIGS,
                Operation.ALTER_CONFIGS);

        /** The operations that Kafka or Tidemark ever asks about. */
        List<Operation> operations() {
            return switch (this) {
                case CLUSTER -> ON_CLUSTER;
                case TOPIC -> ON_TOPIC;
                case GROUP -> ON_GROUP;
                case TRANSACTIONAL_ID ->
                    List.of(Operation.WRITE, Operation.DESCRIBE, Operation.ALL, Operation.TWO_PHASE_COMMIT);
                case DELEGATION_TOKEN -> List.of(Operation.DESCRIBE, Operation.ALL);
                case USER -> List.of(Operation.CREATE_TOKENS, Operation.DESCRIBE_TOKENS, Operation.ALL);
            };
        }

        String inWords() {
            return (this == CLUSTER ? "the " : "a ") + noun();
        }

        String nameInWords() {
            return this == TRANSACTIONAL_ID ? inWords() : inWords() + "'s name";
        }

        private String noun() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** Whether it is one that the first two releases did not have, so that an {@link Acl} of it always has Kafka's meaning. */
    public boolean isStrictOnly() {
        boolean isNew = operation.compareTo(Operation.ALL) > 0
                || type.compareTo(ResourceType.TRANSACTIONAL_ID) > 0
                || (type == ResourceType.CLUSTER && operation == Operation.CREATE);
        return isNew && type.operations().contains(operation);
    }

    /** The operation on that topic. */
    public static Access toTopic(Operation operation, String topic) {
        return new Access(operation, ResourceType.TOPIC, topic);
    }

    /** The operation on that consumer group. */
    public static Access toGroup(Operation operation, String group) {
        return new Access(operation, ResourceType.GROUP, group);
    }

    /** The operation on that transactional id. */
    public static Access toTransactionalId(Operation operation, String transactionalId) {
        return new Access(operation, ResourceType.TRANSACTIONAL_ID, transactionalId);
    }

    /** The operation on the cluster. */
    public static Access toCluster(Operation operation) {
        return new Access(operation, ResourceType.CLUSTER, "");
    }

    /** The resource in words. Names are arbitrary text, so they are escaped and shortened. */
    public String resource() {
        return type == ResourceType.CLUSTER ? type.noun() : type.noun() + " " + printable(name);
    }

    private static String printable(String text) {
        String shown = text.length() <= MAX_NAME_LENGTH ? text : text.substring(0, MAX_NAME_LENGTH) + "...";
        return Escapes.visible(shown);
    }

    @Override
    public String toString() {
        return operation + " on " + resource();
    }
}
