package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeAclsMessages;
import io.tidemark.model.Acl;
import io.tidemark.model.MirrorState;
import io.tidemark.model.mirror.AclCopy;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AclSyncTest extends SyncRig {
    private static final String READ = "ALLOW User:app READ TOPIC orders";
    private static final String WRITE = "ALLOW User:app WRITE TOPIC orders";

    AclSyncTest() {
        source.create("orders", 1);
    }

    private void revoke(String... entries) {
        Stream.of(entries).map(FakeSource::binding).forEach(source.acls::remove);
    }

    @Test
    void shouldCopyTheScopesEntriesUnderTheirNamesHereBeforeTheTopic() {
        source.grant(
                READ,
                "ALLOW User:app READ GROUP billing",
                "ALLOW User:app WRITE TRANSACTIONAL_ID tx-*",
                "ALLOW User:app READ TOPIC payroll",
                "ALLOW User:hr READ GROUP payroll",
                "ALLOW User:hr WRITE TRANSACTIONAL_ID payroll",
                "ALLOW User:app ALL CLUSTER kafka-cluster",
                "DENY User:* WRITE TOPIC orders");
        link(scope("orders", "billing", Map.of("app", "shop"), Map.of()));

        assertThat(cluster.aclsInWords())
                .containsExactlyInAnyOrder(
                        "ALLOW User:shop READ TOPIC orders",
                        "ALLOW User:shop READ GROUP billing",
                        "ALLOW User:shop WRITE TRANSACTIONAL_ID tx-*");
        assertThat(cluster.changes).hasExactlyElementsOfTypes(AclCopy.class, MirrorChange.AddTopic.class);
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldFollowARevocationButKeepAnOperatorsEntry() {
        cluster.acls.add(cluster.translate(FakeSource.binding(READ)));
        source.grant(READ, WRITE, "ALLOW User:link READ TOPIC orders");
        link(".*");
        revoke(READ, WRITE);
        round();

        assertThat(cluster.aclsInWords()).containsExactly(READ, "ALLOW User:link READ TOPIC orders");
    }

    @Test
    void shouldNarrowAPrefixOnceItWouldReachAnotherTeamsTopic() {
        source.grant("ALLOW User:app READ TOPIC ord*", "DENY User:eve READ TOPIC *");
        link(".*");
        assertThat(cluster.aclsInWords())
                .containsExactly("DENY User:eve READ TOPIC *", "ALLOW User:app READ TOPIC ord*");

        cluster.create("ordnance");
        round();
        assertThat(cluster.aclsInWords()).containsExactly("DENY User:eve READ TOPIC orders", READ);
    }

    @Test
    void shouldNarrowToTheScopeAndDenyWhereverItAllows() {
        source.grant(
                "ALLOW User:* READ TOPIC orders*",
                "ALLOW User:app WRITE TOPIC *",
                "DENY User:eve READ TOPIC *",
                "DENY User:bob READ TOPIC orders.secret*",
                "ALLOW User:app READ GROUP *");
        link(new MirrorLink.Scope(
                List.of("orders.*"),
                List.of("orders.secret.*"),
                List.of("shop-.*"),
                true,
                new TreeMap<>(),
                0,
                new TreeMap<>()));

        assertThat(cluster.aclsInWords())
                .containsExactlyInAnyOrder(
                        "ALLOW User:* READ TOPIC orders*",
                        WRITE,
                        "DENY User:eve READ TOPIC orders",
                        "DENY User:eve READ TOPIC orders*",
                        "DENY User:bob READ TOPIC orders.secret*",
                        "ALLOW User:app READ GROUP shop-*");
    }

    @Test
    void shouldAllowNothingMoreWhileADenialHasNoCounterpart() {
        source.grant(READ, "DENY Group:interns READ TOPIC payroll");
        link("orders");
        source.grant(WRITE, "DENY Group:interns WRITE TOPIC orders", "DENY User:eve READ TOPIC orders");
        revoke(READ);
        round();

        assertThat(cluster.aclsInWords()).containsExactly("DENY User:eve READ TOPIC orders");
        assertThat(problems()).singleElement().asString().contains("interns", "No further ALLOW is copied");

        link(scope("orders", ".*", Map.of("Group:interns", "intern"), Map.of()));
        assertThat(cluster.aclsInWords()).contains(WRITE, "DENY User:intern WRITE TOPIC orders");
    }

    @Test
    void shouldWriteDenialsFirstAndStopAtARefusal() {
        IntStream.range(0, AclPlan.MAX_CHANGE).forEach(n -> source.grant("ALLOW User:u" + n + " READ TOPIC orders"));
        source.grant("DENY User:u1 ALL TOPIC orders");
        cluster.refusal = Optional.of("full");
        link(".*");

        assertThat(cluster.changes)
                .filteredOn(AclCopy.class::isInstance)
                .singleElement()
                .matches(change -> ((AclCopy) change).add().get(0).permission() == Acl.Permission.DENY);
        assertThat(problems()).contains("ACL all ACLs: cannot change them here: full");
    }

    @Test
    void shouldRevokeNothingOnTheWordOfOneListing() {
        source.grant(READ, WRITE);
        link(".*");
        revoke(WRITE);
        source.responders.put(DescribeAclsMessages.Request.class, request -> {
            Object response = source.respond(request);
            source.grant(WRITE);
            return response;
        });
        round();

        assertThat(cluster.changes).filteredOn(AclCopy.class::isInstance).hasSize(1);
    }

    @Test
    void shouldRevokeOnlyWhenListingsStayEmptyAndNeverWhenTheyFail() {
        source.grant(READ);
        link(".*");
        revoke(READ);
        for (KafkaError error : List.of(KafkaError.SECURITY_DISABLED, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) {
            source.aclError = error;
            round();
            round();
            assertThat(cluster.aclsInWords()).containsExactly(READ);
            assertThat(problems()).hasSize(1);
        }
        source.aclError = KafkaError.NONE;
        round();
        assertThat(cluster.aclsInWords()).containsExactly(READ);

        round();
        assertThat(cluster.acls).isEmpty();
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldNotLockOutMovedClientsWhenTheSourceIsTidied() {
        String[] inUse = {READ, "ALLOW User:app WRITE TOPIC o*", "ALLOW User:app READ GROUP billing"};
        source.create("outbox", 1);
        source.grant(inUse);
        link(".*");
        cluster.setMode("orders", MirrorState.Mode.PROMOTED);
        round();
        assertThat(cluster.aclsInWords()).containsExactlyInAnyOrder(inUse);
        assertThat(problems()).isEmpty();

        revoke(inUse);
        source.grant("DENY User:app WRITE TOPIC o*");
        round();
        assertThat(cluster.aclsInWords()).hasSize(4).contains(inUse).contains("DENY User:app WRITE TOPIC outbox");
        assertThat(problems()).hasSize(2).allMatch(text -> text.contains("clients that have moved may need it"));
    }

    @Test
    void shouldNotCloseAllGroupsOfAClusterThatIsOpenWithoutAcls() {
        cluster.allowsEveryone = true;
        cluster.create("theirs");
        source.grant(READ, "ALLOW User:app READ GROUP *");
        link("orders");

        assertThat(cluster.aclsInWords()).containsExactly(READ);
        assertThat(problems()).singleElement().asString().contains("allow.everyone.if.no.acl.found");
    }

    @Test
    void shouldLeaveTheEntriesOfADeletedLinkToTheOperator() {
        source.grant(READ);
        link(".*");
        assertThat(cluster.copied).hasSize(1);
        push();

        assertThat(cluster.aclsInWords()).containsExactly(READ);
        assertThat(cluster.copied).isEmpty();
    }
}
