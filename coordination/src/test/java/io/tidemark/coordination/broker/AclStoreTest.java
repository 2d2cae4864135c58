package io.tidemark.coordination.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.mirror.AclCopy;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AclStoreTest {
    private static final Acl A = acl("app", "a");
    private static final Acl B = acl("app", "b");

    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final EventLoop loop = loops.open("brokers");
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final Site one = new Site();
    private final Site two = new Site();

    private final class Site {
        final ManualZkSession session = ensemble.client(loop);
        List<Acl> known;
        ErrorCode error;
        final AclStore store = new AclStore(session, loop, acls -> known = acls);

        Site() {
            store.start();
            session.connect();
            loops.runAll();
        }

        void begin(List<Acl> create, List<Acl> delete) {
            store.alter(
                    new AclChange(create, delete),
                    false,
                    outcome -> error =
                            outcome instanceof AclStore.Outcome.Refused refused ? refused.error() : ErrorCode.NONE);
        }

        ErrorCode alter(List<Acl> create, List<Acl> delete) {
            begin(create, delete);
            loops.runAll();
            return error;
        }
    }

    private static Acl acl(String principal, String topic) {
        return new Acl(Acl.Permission.ALLOW, principal, Access.toTopic(Access.Operation.DESCRIBE, topic));
    }

    @Test
    void shouldNotUndoARevocationByAChangeAtTheSameTime() {
        one.alter(List.of(A), List.of());

        one.begin(List.of(), List.of(A));
        assertThat(two.alter(List.of(B), List.of())).isEqualTo(ErrorCode.NONE);

        assertThat(one.known).containsExactly(B).isEqualTo(two.known);
    }

    @Test
    void shouldCatchUpAndWatchAgainAfterItsSessionEnded() {
        one.alter(List.of(A), List.of());
        ensemble.end(two.session.sessionId());
        one.alter(List.of(B), List.of(A));
        assertThat(two.known).containsExactly(A);

        two.session.loseRequests(2);
        two.session.connect();
        loops.runAll();
        loops.advance(Duration.ofSeconds(1));
        assertThat(two.known).containsExactly(B);

        one.alter(List.of(), List.of(B));
        assertThat(two.known).isEmpty();
    }

    @Test
    void shouldAllowNothingByADamagedNodeAndLeaveItAlone() {
        one.alter(List.of(A), List.of());

        ensemble.tree().set(one.session.sessionId(), ZkPaths.ACLS, "{", ZkSession.ANY_VERSION);

        assertThat(one.alter(List.of(B), List.of())).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(two.known).isEmpty();
    }

    @Test
    void shouldTakeNoMoreThanFitsANodeBelowFormat3() {
        List<Acl> longest = IntStream.range(0, 2_000)
                .mapToObj(n -> acl("p".repeat(64), "%0249d*".formatted(n)))
                .toList();

        assertThat(one.alter(longest, List.of())).isEqualTo(ErrorCode.NONE);
        assertThat(one.alter(List.of(A), List.of())).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(ZkCodec.encodeAcls(longest, "").length()).isLessThan(1_000_000);
    }

    @Test
    void shouldRefuseNamesOfGroupsThatOverflowTheNode() {
        List<Acl> longest = IntStream.range(0, 1_000)
                .mapToObj(n -> onGroup(Acl.Permission.ALLOW, "%01024d".formatted(n)))
                .toList();

        assertThat(one.alter(longest, List.of())).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(two.known).isEmpty();
    }

    // Fails if: an entry on a group is stored in the list that the first release parses
    @Test
    void shouldStoreEntriesOnGroupsInAFieldOfTheirOwn() {
        Acl group = onGroup(Acl.Permission.ALLOW, "a b/ä");
        String first = "{\"version\":1,\"acls\":[" + entry("ALLOW", "DESCRIBE", "TOPIC", "a", "") + "]";

        one.alter(List.of(group, A), List.of());
        assertThat(two.known).containsExactly(A, group);
        assertThat(ensemble.tree().contents().get(ZkPaths.ACLS))
                .isEqualTo(first + groups(entry("ALLOW", "READ", "GROUP", "a b/ä", "")));

        one.alter(List.of(), List.of(group));
        assertThat(ensemble.tree().contents().get(ZkPaths.ACLS)).isEqualTo(first + "}");
    }

    @Test
    void shouldKeepAnUnreadableEntryOnAGroupInThatFieldAndDenyNoTopic() {
        String groups = groups(entry("DENY", "READ", "GROUP", "g", ",\"until\":\"noon\""));
        one.alter(List.of(), List.of());
        ensemble.tree()
                .set(
                        one.session.sessionId(),
                        ZkPaths.ACLS,
                        "{\"version\":1,\"acls\":[]" + groups,
                        ZkSession.ANY_VERSION);

        one.alter(List.of(A), List.of());

        assertThat(two.known).containsExactly(A, onGroup(Acl.Permission.DENY, "g"));
        assertThat(ensemble.tree().contents().get(ZkPaths.ACLS)).endsWith(groups);
    }

    @Test
    void shouldStoreEntriesOnTransactionalIdsInAThirdFieldAlsoIfUnreadable() {
        Acl id = new Acl(Acl.Permission.ALLOW, "app", Access.toTransactionalId(Access.Operation.WRITE, "pay*"));
        Acl group = onGroup(Acl.Permission.ALLOW, "g");
        String unreadable = entry("DENY", "WRITE", "TRANSACTIONAL_ID", "pay-1", ",\"until\":\"noon\"");
        store(unreadable);

        one.alter(List.of(id, group), List.of());

        assertThat(two.known)
                .containsExactly(
                        group,
                        id,
                        new Acl(Acl.Permission.DENY, "app", Access.toTransactionalId(Access.Operation.WRITE, "pay-1")));
        assertThat(ensemble.tree().contents().get(ZkPaths.ACLS))
                .isEqualTo("{\"version\":2,\"acls\":[],\"groups\":{\"acls\":["
                        + entry("ALLOW", "READ", "GROUP", "g", "") + "]},\"transactionalIds\":{\"acls\":["
                        + entry("ALLOW", "WRITE", "TRANSACTIONAL_ID", "pay*", "") + "," + unreadable + "]}}");
    }

    @Test
    void shouldLetOlderVersionsEnforceStrictEntriesExceptThoseThatWouldChangeSettings() {
        List<Acl> acls = Stream.of(Access.Operation.READ, Access.Operation.ALTER, Access.Operation.ALTER_CONFIGS)
                .map(operation -> new Acl(Acl.Permission.ALLOW, "app", Access.toTopic(operation, "a"), true))
                .toList();
        String read = entry("ALLOW", "READ", "TOPIC", "a", "");
        String strict = "],\"strict\":{\"acls\":[" + read + "," + entry("ALLOW", "ALTER", "TOPIC", "a", "") + ","
                + entry("ALLOW", "ALTER_CONFIGS", "TOPIC", "a", "") + "]}}";

        one.alter(acls, List.of());
        assertThat(two.known).isEqualTo(acls);
        assertThat(ensemble.tree().contents().get(ZkPaths.ACLS)).isEqualTo("{\"version\":1,\"acls\":[" + read + strict);

        // An older version revokes READ, and grants an ALTER of its own.
        storeNode("{\"version\":1,\"acls\":[" + entry("ALLOW", "ALTER", "TOPIC", "a", "") + strict);
        assertThat(mayRead("a")).isFalse();
        one.alter(List.of(), List.of());
        assertThat(two.known).containsExactly(acls.get(1).twin().orElseThrow(), acls.get(2));
    }

    @Test
    void shouldKeepAnUnreadableStrictEntryInItsFieldAndGrantNothingByIt() {
        String strict =
                ",\"strict\":{\"acls\":[" + entry("ALLOW", "ALTER", "TOPIC", "b", ",\"until\":\"noon\"") + "]}}";
        storeNode("{\"version\":1,\"acls\":[]" + strict);

        one.alter(List.of(A), List.of());

        assertThat(two.known).containsExactly(A);
        assertThat(ensemble.tree().contents().get(ZkPaths.ACLS)).endsWith(strict);
    }

    @Test
    void shouldStoreWhatTheSecondReleaseCannotReadOnlyFromFormat3On() {
        Access read = Access.toTopic(Access.Operation.READ, "a");
        List<Acl> acls = List.of(
                new Acl(Acl.Permission.DENY, "app", read, false, "10.0.0.1"),
                new Acl(Acl.Permission.ALLOW, "app", read, true, "10.0.0.0/8"),
                new Acl(Acl.Permission.ALLOW, "CN=app,O=\"Ä & B\"", read, true),
                new Acl(Acl.Permission.ALLOW, "interns", read, true, Acl.ANY, false, "Group"),
                new Acl(Acl.Permission.DENY, "app", Access.toTopic(Access.Operation.ALTER_CONFIGS, "a")),
                new Acl(Acl.Permission.ALLOW, "app", Access.toCluster(Access.Operation.CREATE)),
                new Acl(
                        Acl.Permission.ALLOW,
                        "app",
                        Access.toGroup(Access.Operation.READ, "g*"),
                        true,
                        Acl.ANY,
                        true,
                        Acl.USER));
        Formats.set(ensemble, 2);

        for (Acl acl : acls) {
            assertThat(one.alter(List.of(A, acl), List.of())).as("%s", acl).isEqualTo(ErrorCode.FORMAT_TOO_OLD);
        }
        assertThat(ensemble.tree().contents()).doesNotContainKey(ZkPaths.ACLS);

        Formats.set(ensemble, 3);
        assertThat(one.alter(acls, List.of())).isEqualTo(ErrorCode.NONE);
        assertThat(two.known).isEqualTo(acls);
    }

    @Test
    void shouldLetALinkRevokeOnlyWhatItHasAddedAndNobodyHasCreatedSince() {
        Acl adopted = acl("app", "c");
        Acl released = onGroup(Acl.Permission.DENY, "g");
        Acl others = acl("app", "d");
        List<Acl> all = List.of(A, B, adopted, released, others);
        one.alter(List.of(A), List.of());
        Formats.set(ensemble, 3);
        copy(one, new AclCopy("west", List.of(others), List.of(), List.of()));
        copy(one, new AclCopy("east", all, List.of(), List.of()));
        two.alter(List.of(adopted), List.of());
        copy(two, new AclCopy("east", List.of(), List.of(), List.of(released, others)));

        Site restarted = new Site();
        assertThat(restarted.store.content().orElseThrow().links()).isEqualTo(Map.of(B, "east", others, "west"));
        copy(restarted, new AclCopy("east", List.of(), all, List.of()));
        assertThat(one.known).containsExactlyInAnyOrder(A, adopted, released, others);
    }

    private void copy(Site site, AclCopy copy) {
        site.store.copy(copy, outcome -> assertThat(outcome).isInstanceOf(AclStore.Outcome.Done.class));
        loops.runAll();
    }

    private static Acl onGroup(Acl.Permission permission, String group) {
        return new Acl(permission, "app", Access.toGroup(Access.Operation.READ, group));
    }

    /** The end of a node. */
    private static String groups(String entry) {
        return ",\"groups\":{\"acls\":[" + entry + "]}}";
    }

    private static String entry(String permission, String operation, String resource, String name, String more) {
        return "{\"permission\":\"%s\",\"principal\":\"app\",\"operation\":\"%s\",\"resource\":\"%s\",\"name\":\"%s\"%s}"
                .formatted(permission, operation, resource, name, more);
    }

    private void store(String... entries) {
        storeNode("{\"version\":2,\"acls\":[" + String.join(",", entries) + "]}");
    }

    private void storeNode(String text) {
        one.alter(List.of(), List.of());
        ensemble.tree().set(one.session.sessionId(), ZkPaths.ACLS, text, ZkSession.ANY_VERSION);
        loops.runAll();
    }

    private boolean mayRead(String topic) {
        return new AclPolicy(true, List.of(), two.known)
                .objection(new Principal("app"), Access.toTopic(Access.Operation.READ, topic))
                .isEmpty();
    }

    @Test
    void shouldGrantNothingByAnUnreadableAllowAndHonourTheOthers() {
        store(
                entry("ALLOW", "READ", "TOPIC", "plain", ""),
                entry("ALLOW", "READ", "TOPIC", "unset", ",\"host\":\"\",\"until\":\"\""),
                entry("ALLOW", "READ", "TOPIC", "conditional", ",\"until\":\"noon\""),
                entry("ALLOW", "READ", "NAMESPACE", "space", ""),
                entry("ALLOW", "PEEK", "TOPIC", "peek", ""));

        assertThat(List.of("plain", "unset", "conditional", "space", "peek"))
                .filteredOn(this::mayRead)
                .containsExactly("plain", "unset");
        assertThat(two.store.unreadable()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "DENY, PEEK, TOPIC, secret, true",
        "AUDIT, READ, TOPIC, secret, true",
        "DENY, READ, TOPIC, ~s.*t, false",
        "DENY, READ, NAMESPACE, s, false"
    })
    void shouldDenyAllThatAnUnreadableEntryCouldDeny(
            String permission, String operation, String resource, String name, boolean readsOthers) {
        store(entry("ALLOW", "READ", "TOPIC", "*", ""), entry(permission, operation, resource, name, ""));

        assertThat(mayRead("secret")).isFalse();
        assertThat(mayRead("other")).isEqualTo(readsOthers);
    }

    @Test
    void shouldDenyEverybodyByADenialWhosePrincipalIsUnreadable() {
        store(
                entry("ALLOW", "READ", "TOPIC", "*", ""),
                entry("DENY", "READ", "TOPIC", "secret", "").replace("app", "interns-*"));

        assertThat(List.of("secret", "other")).filteredOn(this::mayRead).containsExactly("other");
    }

    @Test
    void shouldKeepUnreadableEntriesAsTheyAreWhenOthersChange() {
        String allow = entry("ALLOW", "DESCRIBE", "TOPIC", "b", ",\"until\":\"noon\"");
        String deny = entry("DENY", "PEEK", "TOPIC", "secret", "");
        store(allow, entry("ALLOW", "DESCRIBE", "TOPIC", "a", ""), deny);

        assertThat(one.alter(List.of(B), List.of(A))).isEqualTo(ErrorCode.NONE);

        assertThat(ensemble.tree().contents().get(ZkPaths.ACLS))
                .isEqualTo("{\"version\":2,\"acls\":[" + entry("ALLOW", "DESCRIBE", "TOPIC", "b", "") + "," + allow
                        + "," + deny + "]}");
        assertThat(two.known)
                .containsExactly(
                        B, new Acl(Acl.Permission.DENY, "app", Access.toTopic(Access.Operation.ALL, "secret")));
    }
}
