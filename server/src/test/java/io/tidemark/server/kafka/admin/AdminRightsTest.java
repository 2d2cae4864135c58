package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.AlterConfigsMessages;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages;
import io.tidemark.kafka.wire.messages.CreateAclsMessages;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages.Filter;
import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages;
import io.tidemark.kafka.wire.messages.DescribeAclsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeLogDirsMessages;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages;
import io.tidemark.kafka.wire.messages.ListConfigResourcesMessages;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every admin API refuses a caller without the right, and neither changes nor shows anything. */
final class AdminRightsTest {
    private static final List<Access> NO_RIGHT = List.of(Access.toTopic(Operation.ALL, "other"));
    private static final List<Access> READ_ONLY =
            List.of(Access.toTopic(Operation.READ, "t"), Access.toCluster(Operation.DESCRIBE));

    private record Case<Q, R>(Api<Q, R> api, Q request, KafkaError error, List<Access> rights) {
        @Override
        public String toString() {
            return api.name() + " " + error;
        }
    }

    static List<Case<?, ?>> cases() {
        return Stream.concat(onTopics(), onTheCluster()).toList();
    }

    private static Stream<Case<?, ?>> onTopics() {
        KafkaError topic = KafkaError.TOPIC_AUTHORIZATION_FAILED;
        var creation = new CreateTopicsMessages.Topic("t", 1, 1, List.of(), List.of());
        var deletion = new DeleteTopicsMessages.Topic("t", Absent.TOPIC_ID);
        var growth = new CreatePartitionsMessages.Topic("t", 2, null);
        var trim = new DeleteRecordsMessages.Topic("t", List.of(new DeleteRecordsMessages.Partition(0, 0)));
        return Stream.of(
                new Case<>(
                        CreateTopicsMessages.API,
                        new CreateTopicsMessages.Request(List.of(creation), 0, false),
                        topic,
                        READ_ONLY),
                new Case<>(
                        DeleteTopicsMessages.API,
                        new DeleteTopicsMessages.Request(List.of(deletion), 0),
                        topic,
                        READ_ONLY),
                new Case<>(
                        CreatePartitionsMessages.API,
                        new CreatePartitionsMessages.Request(List.of(growth), 0, false),
                        topic,
                        READ_ONLY),
                new Case<>(
                        DeleteRecordsMessages.API,
                        new DeleteRecordsMessages.Request(List.of(trim), 0),
                        topic,
                        READ_ONLY),
                describe(2, "t", topic),
                replace(2, "t", topic),
                alter(2, "t", topic));
    }

    private static Stream<Case<?, ?>> onTheCluster() {
        KafkaError cluster = KafkaError.CLUSTER_AUTHORIZATION_FAILED;
        List<Access> alter = List.of(Access.toCluster(Operation.ALTER));
        var move = new AlterPartitionReassignmentsMessages.Topic(
                "t", List.of(new AlterPartitionReassignmentsMessages.Partition(0, List.of(1))));
        var acl = new Creation(2, "t", 3, "User:eve", "*", 2, 3);
        return Stream.of(
                describe(4, "1", cluster),
                describe(4, "", cluster),
                replace(4, "1", cluster),
                alter(4, "", cluster),
                describe(8, "1", cluster),
                alter(8, "1", cluster),
                describe(32, "g", KafkaError.GROUP_AUTHORIZATION_FAILED),
                replace(32, "g", KafkaError.GROUP_AUTHORIZATION_FAILED),
                alter(32, "g", KafkaError.GROUP_AUTHORIZATION_FAILED),
                new Case<>(
                        ListConfigResourcesMessages.API,
                        new ListConfigResourcesMessages.Request(List.of(2)),
                        cluster,
                        NO_RIGHT),
                new Case<>(DescribeLogDirsMessages.API, new DescribeLogDirsMessages.Request(null), cluster, NO_RIGHT),
                new Case<>(ElectLeadersMessages.API, new ElectLeadersMessages.Request(0, null, 0), cluster, READ_ONLY),
                new Case<>(
                        AlterPartitionReassignmentsMessages.API,
                        new AlterPartitionReassignmentsMessages.Request(0, true, List.of(move)),
                        cluster,
                        READ_ONLY),
                new Case<>(
                        ListPartitionReassignmentsMessages.API,
                        new ListPartitionReassignmentsMessages.Request(0, null),
                        cluster,
                        NO_RIGHT),
                new Case<>(
                        DescribeAclsMessages.API,
                        new DescribeAclsMessages.Request(1, null, 1, null, null, 1, 1),
                        cluster,
                        NO_RIGHT),
                new Case<>(CreateAclsMessages.API, new CreateAclsMessages.Request(List.of(acl)), cluster, alter),
                new Case<>(
                        DeleteAclsMessages.API,
                        new DeleteAclsMessages.Request(List.of(new Filter(1, null, 1, null, null, 1, 1))),
                        cluster,
                        alter));
    }

    @ParameterizedTest
    @MethodSource("cases")
    <Q, R> void shouldRefuseACallerWithoutTheRight(Case<Q, R> refused) {
        AdminRig rig = new AdminRig();
        rig.topic("t", 1, Map.of());
        rig.restrictTo(refused.rights().toArray(Access[]::new));

        var exchange = rig.start(refused.api(), refused.request());

        assertThat(exchange.response().toString())
                .contains("errorCode=" + refused.error())
                .doesNotContain("errorCode=NONE", "retention", "User:eve");
        assertThat(exchange.outcome).isEqualTo(ErrorCode.AUTHORIZATION_FAILED);
        assertThat(rig.sent).isEmpty();
    }

    static List<Case<?, ?>> casesOnSettings() {
        return cases().stream()
                .filter(each -> each.api().name().endsWith("Configs"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("casesOnSettings")
    <Q, R> void shouldRefuseSettingsToEveryOtherRightThatKafkasClientsGrant(Case<Q, R> refused) {
        AdminRig rig = new AdminRig();
        rig.topic("t", 1, Map.of());
        rig.restrictTo();
        Stream.concat(
                        Stream.of(
                                        Operation.READ,
                                        Operation.WRITE,
                                        Operation.CREATE,
                                        Operation.DELETE,
                                        Operation.ALTER,
                                        Operation.DESCRIBE)
                                .map(operation -> Access.toTopic(operation, "t")),
                        Stream.of(Operation.ALTER, Operation.DESCRIBE).map(Access::toCluster))
                .forEach(right -> rig.acls.add(new Acl(Acl.Permission.ALLOW, "eve", right, true)));

        assertThat(rig.ask(refused.api(), refused.request()).toString()).contains("errorCode=" + refused.error());
        assertThat(rig.sent).isEmpty();
    }

    @Test
    void shouldHaveACaseForEveryRoute() {
        assertThat(cases().stream().map(each -> each.api().name()))
                .containsAll(AdminRoutes.routes(null, 1, null, null, null).stream()
                        .map(route -> route.api().name())
                        .toList());
    }

    private static Case<?, ?> describe(int type, String name, KafkaError error) {
        var resources = List.of(new DescribeConfigsMessages.Resource(type, name, null));
        return new Case<>(
                DescribeConfigsMessages.API,
                new DescribeConfigsMessages.Request(resources, true, true),
                error,
                NO_RIGHT);
    }

    private static Case<?, ?> replace(int type, String name, KafkaError error) {
        var resources = List.of(new AlterConfigsMessages.Resource(type, name, List.of()));
        return new Case<>(
                AlterConfigsMessages.API, new AlterConfigsMessages.Request(resources, false), error, READ_ONLY);
    }

    private static Case<?, ?> alter(int type, String name, KafkaError error) {
        var resources = List.of(new IncrementalAlterConfigsMessages.Resource(type, name, List.of()));
        return new Case<>(
                IncrementalAlterConfigsMessages.API,
                new IncrementalAlterConfigsMessages.Request(resources, false),
                error,
                READ_ONLY);
    }
}
