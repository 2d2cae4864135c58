package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tidemark.coordination.broker.AclStore;
import io.tidemark.coordination.broker.UserStore;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.Response;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.UserChange;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.audit.Auditor;
import io.tidemark.wire.v1.AlterBrokerRequest;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.DescribeBrokersRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the request layer gives to the audit log. */
final class AuditedChangesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final AclPolicy NO_ACLS = new AclPolicy(true, List.of(), List.of());

    private final List<String> events = new ArrayList<>();
    private final AuditSink sink = (event, details) ->
            events.add(event.outcome() + " " + event.action() + " " + event.resource() + " " + new TreeMap<>(details));
    private final Caller caller = Caller.ANONYMOUS.calling("api", Auditor.of(sink, "clients"));

    @SuppressWarnings("unchecked") // It ignores its response.
    private <A extends Message> Responder<A> audited(AdminRequest<?, A> kind, Message request, boolean wanted) {
        var next = (Responder<A>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Responder.class}, (self, method, arguments) -> wanted);
        return AuditedResponder.of(caller, kind, request, next);
    }

    private <A extends Message> void succeed(AdminRequest<?, A> kind, Message.Builder request) {
        audited(kind, request.build(), true).respond(kind.error(ErrorCode.NONE, ""), ErrorCode.NONE);
    }

    @Test
    void shouldRecordAdminChangesButNoDryRunOrDescription() {
        var topic =
                CreateTopicRequest.newBuilder().setName("t").setPartitions(3).putConfigs("retention.ms", "5");
        var partition = io.tidemark.wire.v1.TopicPartition.newBuilder().setTopic("t");

        succeed(AdminRequest.CREATE_TOPIC, topic);
        succeed(AdminRequest.CREATE_TOPIC, topic.setValidateOnly(true));
        succeed(AdminRequest.VALIDATE_DELETE_TOPIC, DeleteTopicRequest.newBuilder());
        succeed(AdminRequest.DESCRIBE_BROKERS, DescribeBrokersRequest.newBuilder());
        succeed(
                AdminRequest.DELETE_RECORDS,
                DeleteRecordsRequest.newBuilder().setPartition(partition).setBeforeOffset(9));
        succeed(
                AdminRequest.ALTER_BROKER,
                AlterBrokerRequest.newBuilder().setBrokerId(0).setAction(AlterBrokerRequest.Action.ACTION_DRAIN));

        assertThat(events)
                .containsExactly(
                        "DONE CreateTopic topic:t {configs={retention.ms=5}, name=t, partitions=3, replicationFactor=0}",
                        "DONE DeleteRecords topic:t {beforeOffset=9, partition={topic=t, partition=0}}",
                        "DONE AlterBroker broker:0 {action=ACTION_DRAIN, brokerId=0}");
    }

    @Test
    void shouldRecordOnceThatAChangeWhoseCallerLeftMayBeDone() {
        var responder = audited(
                AdminRequest.DELETE_TOPIC,
                DeleteTopicRequest.newBuilder().setName("t").build(),
                false);

        assertThat(responder.isWanted()).isFalse();
        responder.fail(Responder.Failure.TIMED_OUT, "late");

        assertThat(events).containsExactly("UNKNOWN DeleteTopic topic:t {name=t}");
    }

    @Test
    void shouldRecordARefusalButNoTopicThatAListingLeavesOut() {
        Caller eve = Caller.of(new Principal("eve"), () -> NO_ACLS, why -> {})
                .calling("api", Auditor.of(sink, "clients"))
                .from("10.0.0.1");

        assertThat(eve.sees("hidden")).isFalse();
        assertThat(eve.refusal(Access.Operation.READ, "orders")).isPresent();

        assertThat(events).containsExactly("DENIED READ topic:orders {}");
    }

    @Test
    void shouldRecordEachAclThatMadeADifference() throws NotAuthorizedException {
        Acl old = new Acl(Acl.Permission.ALLOW, "app", Access.toTopic(Access.Operation.READ, "a"));
        Acl added = new Acl(Acl.Permission.DENY, "eve", Access.toGroup(Access.Operation.READ, "g*"));
        AclApi api = new AclApi(
                (change, dryRun, done) -> done.accept(new AclStore.Outcome.Done(change.effectOn(List.of(old)))),
                () -> NO_ACLS);

        for (boolean dryRun : List.of(true, false)) {
            api.alter(caller, new AclChange(List.of(old, added), List.of()), dryRun, altered -> {});
        }

        assertThat(events)
                .containsExactly(
                        "DONE CreateAcl group:g* {host=*, operation=READ, permission=DENY, prefix=true, principal=eve, strict=false}");
    }

    @Test
    void shouldRecordUsersWithoutTheirCredentials() throws NotAuthorizedException {
        var credential = ScramCredential.ofSaltedPassword(ScramMechanism.SCRAM_SHA_256, 4096, new byte[8], new byte[8]);
        var results = List.of(UserChange.Result.APPLIED, UserChange.Result.NOT_FOUND);
        UserApi api = new UserApi(
                (changes, dryRun, done) -> done.accept(new UserStore.Outcome(ErrorCode.NONE, "", results)),
                List::of,
                () -> NO_ACLS);
        List<UserChange> changes = List.of(
                UserChange.of(UserChange.Kind.CREATE, new Principal("a"), List.of(credential)),
                UserChange.of(UserChange.Kind.DELETE, new Principal("b"), List.of()));

        for (boolean dryRun : List.of(true, false)) {
            api.alter(caller, changes, dryRun, outcome -> {});
        }

        assertThat(events)
                .containsExactly(
                        "DONE CreateUser user:a {removed=[], set=[SCRAM-SHA-256]}", "FAILED DeleteUser user:b {}");
    }

    @Test
    void shouldRecordWhatIsDoneToAGroupFromOutsideOnly() {
        var offsets = new TreeMap<>(Map.of(ORDERS, new GroupEvent.Commit(7, -1, "", null)));
        var stored = new Response.PartitionResults(new TreeMap<>(Map.of(ORDERS, GroupError.NONE)));
        var left = new Response.Left(List.of(GroupError.NONE));
        var outside = new CommitOffsets(1, "g", Identity.NONE, -1, offsets);
        Identity member = new Identity("m", "i");

        respond(new CommitOffsets(1, "g", member, 4, offsets), stored);
        respond(new GroupEvent.Leave(1, "g", List.of(member)), left);
        respond(new GroupEvent.Validation("g", outside), stored);
        respond(outside, stored);
        respond(new GroupEvent.Leave(1, "g", List.of(new Identity("", "i"))), left);

        assertThat(events)
                .containsExactly(
                        "DONE AlterOffsets group:g {offsets={orders-0=7}}",
                        "DONE RemoveMembers group:g {instances=[i]}");
    }

    private void respond(GroupEvent.GroupRequest request, Response response) {
        GroupAudit.of(caller, request, ignored -> {}).accept(response);
    }
}
