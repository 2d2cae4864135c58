package io.tidemark.server.kafka.data;

import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.server.api.Caller;

/** A caller's rights as Kafka reports them (KIP-430): one bit for each of Kafka's ACL operations. */
public final class AuthorizedOperations {
    private static final int READ = 1 << 3;
    private static final int WRITE = 1 << 4;
    private static final int CREATE = 1 << 5;
    private static final int DELETE = 1 << 6;
    private static final int ALTER = 1 << 7;
    private static final int DESCRIBE = 1 << 8;
    private static final int CLUSTER_ACTION = 1 << 9;
    private static final int DESCRIBE_CONFIGS = 1 << 10;
    private static final int ALTER_CONFIGS = 1 << 11;
    private static final int IDEMPOTENT_WRITE = 1 << 12;

    private AuthorizedOperations() {}

    static int ofTopic(Caller caller, String topic) {
        return bits(caller, Access.toTopic(Operation.READ, topic), READ)
                | bits(caller, Access.toTopic(Operation.WRITE, topic), WRITE)
                | bits(caller, Access.toTopic(Operation.CREATE, topic), CREATE)
                | bits(caller, Access.toTopic(Operation.DELETE, topic), DELETE)
                | bits(caller, Access.toTopic(Operation.ALTER, topic), ALTER)
                | bits(caller, Access.toTopic(Operation.ALTER_CONFIGS, topic), ALTER_CONFIGS)
                | bits(caller, Access.toTopic(Operation.DESCRIBE, topic), DESCRIBE)
                | bits(caller, Access.toTopic(Operation.DESCRIBE_CONFIGS, topic), DESCRIBE_CONFIGS);
    }

    public static int ofGroup(Caller caller, String group) {
        return bits(caller, Access.toGroup(Operation.READ, group), READ)
                | bits(caller, Access.toGroup(Operation.DELETE, group), DELETE)
                | bits(caller, Access.toGroup(Operation.DESCRIBE, group), DESCRIBE)
                | bits(caller, Access.toGroup(Operation.DESCRIBE_CONFIGS, group), DESCRIBE_CONFIGS)
                | bits(caller, Access.toGroup(Operation.ALTER_CONFIGS, group), ALTER_CONFIGS);
    }

    /** None for a caller that may not describe the cluster. */
    static int ofCluster(Caller caller) {
        if (!caller.may(Access.toCluster(Operation.DESCRIBE))) {
            return 0;
        }
        return DESCRIBE
                | bits(caller, Access.toCluster(Operation.DESCRIBE_CONFIGS), DESCRIBE_CONFIGS)
                | (caller.mayHaveProducerId() ? IDEMPOTENT_WRITE : 0)
                | bits(caller, Access.toTopic(Operation.CREATE, Acl.ANY), CREATE)
                | bits(caller, Access.toCluster(Operation.ALTER), ALTER)
                | bits(caller, Access.toCluster(Operation.ALTER_CONFIGS), ALTER_CONFIGS)
                | bits(caller, Access.toCluster(Operation.CLUSTER_ACTION), CLUSTER_ACTION);
    }

    private static int bits(Caller caller, Access needed, int bits) {
        return caller.may(needed) ? bits : 0;
    }
}
