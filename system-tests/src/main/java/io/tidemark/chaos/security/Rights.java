package io.tidemark.chaos.security;

import static io.tidemark.model.Access.Operation.ALL;
import static io.tidemark.model.Access.Operation.ALTER_CONFIGS;
import static io.tidemark.model.Access.Operation.DELETE;
import static io.tidemark.model.Access.Operation.DESCRIBE;
import static io.tidemark.model.Access.Operation.DESCRIBE_CONFIGS;
import static io.tidemark.model.Access.Operation.READ;
import static io.tidemark.model.Access.Operation.WRITE;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.Attempt;
import io.tidemark.chaos.model.DefaultClient;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.OtherClientsPlan;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import java.util.List;
import java.util.stream.Stream;

/** What docs/acls.md and docs/mirror.md say that each account needs, and no more. Pure. */
final class Rights {
    private static final List<String> WORKLOAD = List.of(WorkloadPlan.EVENTS, WorkloadPlan.KEYED);
    private static final List<String> WRITTEN =
            List.of(WorkloadPlan.EVENTS, WorkloadPlan.KEYED, DefaultClient.TOPIC, TierPlan.TRIMMED.topic());
    private static final List<String> GROUPS = Stream.concat(GroupPlan.ALL.stream(), Stream.of(QueuePlan.GROUP))
            .map(GroupPlan::name)
            .toList();
    private static final List<String> TXN_NAMES =
            TxnPlan.PRODUCERS.stream().map(TxnPlan.Client::name).toList();
    private static final List<String> LIBRARY_NAMES =
            OtherClientsPlan.topics().stream().map(topic -> topic + "-*").toList();

    private Rights() {}

    static List<Acl> acls() {
        return Stream.of(Account.values())
                .flatMap(account -> of(account).stream()
                        .flatMap(List::stream)
                        .map(access -> new Acl(Acl.Permission.ALLOW, account.toString(), access)))
                .toList();
    }

    private static List<List<Access>> of(Account account) {
        return switch (account) {
            case OPERATOR, STRANGER -> List.of();
            case MONITOR -> List.of(cluster(DESCRIBE), groups(GROUPS, DESCRIBE));
            case PRODUCER -> List.of(topics(WRITTEN, WRITE));
            case CONSUMER -> List.of(topics(WRITTEN, READ), topics(List.of(QueuePlan.DEAD_LETTERS), READ));
            case MEMBER -> List.of(topics(WORKLOAD, READ), groups(GROUPS, READ));
            // It commits offsets of the first topic.
            case TXN_PRODUCER ->
                List.of(
                        topics(TxnPlan.TOPICS, WRITE),
                        ids(TXN_NAMES),
                        topics(List.of(TxnPlan.EVENTS), READ),
                        groups(TXN_NAMES, READ));
            case TXN_READER -> List.of(topics(TxnPlan.TOPICS, READ));
            case TRIMMER -> List.of(topics(List.of(TierPlan.TRIMMED.topic()), DELETE));
            case LIBRARY ->
                List.of(
                        topics(OtherClientsPlan.topics(), READ, WRITE),
                        groups(LIBRARY_NAMES, READ),
                        ids(LIBRARY_NAMES));
            case LINK ->
                List.of(
                        topics(WORKLOAD, READ, DESCRIBE_CONFIGS, ALTER_CONFIGS),
                        groups(List.of(Acl.ANY), DESCRIBE),
                        cluster(DESCRIBE),
                        cluster(DESCRIBE_CONFIGS));
            case OWNER -> List.of(topics(List.of(Attempt.TOPIC), READ, WRITE), cluster(ALL));
            case NEIGHBOUR -> List.of(topics(List.of(Attempt.TOPIC + "-not"), READ, WRITE));
        };
    }

    private static List<Access> topics(List<String> names, Access.Operation... operations) {
        return Stream.of(operations)
                .flatMap(operation -> names.stream().map(name -> Access.toTopic(operation, name)))
                .toList();
    }

    private static List<Access> groups(List<String> names, Access.Operation operation) {
        return names.stream().map(name -> Access.toGroup(operation, name)).toList();
    }

    private static List<Access> ids(List<String> names) {
        return names.stream().map(name -> Access.toTransactionalId(WRITE, name)).toList();
    }

    private static List<Access> cluster(Access.Operation operation) {
        return List.of(Access.toCluster(operation));
    }
}
