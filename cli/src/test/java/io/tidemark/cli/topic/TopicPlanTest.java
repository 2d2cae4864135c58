package io.tidemark.cli.topic;

import static io.tidemark.cli.topic.TopicsFileTest.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.topic.TopicPlan.Action;
import io.tidemark.cli.topic.TopicPlan.Difference;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicPlanTest {
    private static final Acl OPS = onCluster(Acl.Permission.ALLOW, "ops");
    private static final Acl ADMIN = onCluster(Acl.Permission.ALLOW, "admin");
    private static final TopicsFile CLUSTER = new TopicsFile(parse("""
                    topics:
                    - {name: a, partitions: 2, replicationFactor: 3, configs: {retention.ms: 1, segment.ms: 2, flush.ms: 3}}
                    - {name: other, partitions: 1, replicationFactor: 3}
                    """).topics(), Optional.of(List.of(OPS)));

    private static Acl onCluster(Acl.Permission permission, String principal) {
        return new Acl(permission, principal, Access.toCluster(Access.Operation.ALL));
    }

    @Test
    void shouldChangeOnlyWhatDiffersAndTheAclsLast() {
        TopicPlan plan = TopicPlan.of(parse("""
                acls: [{permission: allow, principal: admin, operation: all, resource: cluster}]
                topics:
                - {name: a, partitions: 4, configs: {retention.ms: 7d, flush.ms: 3}}
                - {name: b, partitions: 1}
                """), CLUSTER, true);

        assertThat(plan.steps())
                .flatMap(TopicPlan.Step::differences)
                .containsExactly(
                        new Difference(Action.ADD_PARTITIONS, "a", "partitions", "2", "4"),
                        new Difference(Action.SET_CONFIG, "a", "retention.ms", "1", "7d"),
                        new Difference(Action.UNSET_CONFIG, "a", "segment.ms", "2", null),
                        new Difference(Action.CREATE_TOPIC, "b", "partitions", null, "1"),
                        new Difference(Action.CREATE_ACL, ADMIN.toString(), null, null, null),
                        new Difference(Action.DELETE_ACL, OPS.toString(), null, null, null));
        assertThat(plan.steps()).last().isEqualTo(new TopicPlan.Acls(new AclChange(List.of(ADMIN), List.of(OPS))));
        assertThat(plan.unsupported()).isEmpty();
    }

    @Test
    void shouldKeepWhatTheFileLacks() {
        assertThat(TopicPlan.of(parse("acls: []"), CLUSTER, false))
                .isEqualTo(new TopicPlan(List.of(), List.of(), 2, 1));
        assertThat(TopicPlan.of(parse("topics: []"), CLUSTER, true).isEmpty()).isTrue();
    }

    @Test
    void shouldNeitherShrinkNorChangeTheReplicationFactor() {
        TopicPlan plan = TopicPlan.of(
                parse("topics: [{name: a, partitions: 1, replicationFactor: 2}]"),
                parse("topics: [{name: a, partitions: 2, replicationFactor: 3}]"),
                false);

        assertThat(plan.steps()).isEmpty();
        assertThat(plan.isEmpty()).isFalse();
        assertThat(plan.unsupported())
                .extracting(Difference::action)
                .containsExactly(Action.REMOVE_PARTITIONS, Action.CHANGE_REPLICATION_FACTOR);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7d, 604800000, true",
        "retention.ms, 7d, 604800001, false",
        "retention.ms, +07, ' 7', true",
        "retention.bytes, 1GiB, 1073741824, true",
        "retention.bytes, 1GB, 1073741824, false",
        "segment.ms, 9223372036854775807, 9000000000000, true",
        "min.cleanable.dirty.ratio, .50, 0.5, true",
        "unclean.leader.election.enable, False, false, true",
        "cleanup.policy, 'delete, compact', 'compact,delete', true",
        "cleanup.policy, compact, 'compact,delete', false"
    })
    void shouldCompareValuesByMeaning(String key, String written, String stored, boolean equal) {
        String file = "topics: [{name: a, partitions: 1, configs: {" + key + ": 'VALUE'}}]";
        TopicPlan plan =
                TopicPlan.of(parse(file.replace("VALUE", written)), parse(file.replace("VALUE", stored)), false);
        assertThat(plan.isEmpty()).isEqualTo(equal);
    }

    @Test
    void shouldPlanWithAThousandAcls() {
        planOneMoreAcl(1_000);
    }

    @Test
    @Tag("slow")
    void shouldPlanWithAsManyAclsAsAClusterHolds() {
        planOneMoreAcl(AclChange.MAX_ACLS);
    }

    private void planOneMoreAcl(int count) {
        List<Acl> acls = IntStream.range(0, count)
                .mapToObj(i -> new Acl(
                        Acl.Permission.ALLOW,
                        "CN=app" + i + ",OU=Payments,O=Shop,C=DE",
                        Access.toTopic(Access.Operation.READ, "payments.orders." + i),
                        true,
                        "10.0.0.0/8"))
                .toList();
        TopicsFile file = parse(new TopicsFile(List.of(), Optional.of(acls)).yaml());

        TopicPlan plan = TopicPlan.of(file, new TopicsFile(List.of(), Optional.of(acls.subList(1, acls.size()))), true);

        assertThat(plan.steps()).containsExactly(new TopicPlan.Acls(new AclChange(acls.subList(0, 1), List.of())));
    }

    @Test
    void shouldNameWhoCanNoLongerChangeAclsFromItsHosts() {
        Acl bound = new Acl(Acl.Permission.ALLOW, "ops", Access.toCluster(Access.Operation.ALTER), true, "10.0.0.0/8");

        assertThat(AclRisks.of(
                        new AclPolicy(true, List.of(), List.of(bound)), new AclChange(List.of(), List.of(bound))))
                .last()
                .asString()
                .endsWith("change ACLs: ops.");
    }

    @Test
    void shouldNameWhoCanNoLongerChangeAcls() {
        AclPolicy policy = new AclPolicy(true, List.of(new Principal("admin")), List.of(OPS, ADMIN));
        List<Acl> none = List.of();

        assertThat(AclRisks.of(policy, new AclChange(List.of(onCluster(Acl.Permission.ALLOW, "new")), none)))
                .isEmpty();
        assertThat(AclRisks.of(policy, new AclChange(none, List.of(ADMIN)))).hasSize(1);
        for (AclChange change : List.of(
                new AclChange(none, List.of(OPS, ADMIN)),
                new AclChange(List.of(onCluster(Acl.Permission.DENY, "*")), none))) {
            assertThat(AclRisks.of(policy, change)).hasSize(2).last().asString().endsWith("change ACLs: ops.");
        }
    }
}
