package io.tidemark.coordination.broker;

import static io.tidemark.model.ScramMechanism.SCRAM_SHA_256;
import static io.tidemark.model.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.UserChange;
import io.tidemark.model.UserChange.Kind;
import io.tidemark.model.UserChange.Result;
import io.tidemark.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UserStoreTest {
    private static final ScramCredential SHORT = credential(SCRAM_SHA_256);
    private static final ScramCredential LONG = credential(SCRAM_SHA_512);

    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final EventLoop loop = loops.open("brokers");
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final Broker one = new Broker(1);
    private final Broker two = new Broker(2);

    private final class Broker {
        final ManualZkSession session = ensemble.client(loop);
        final List<UserStore.Outcome> outcomes = new ArrayList<>();
        final UserStore store;
        StoredUsers known = StoredUsers.NONE;

        Broker(long seed) {
            store = new UserStore(session, loop, new SeededRandomness(seed), users -> known = users);
            store.start();
            session.connect();
            loops.runAll();
        }

        UserStore.Outcome alter(UserChange... changes) {
            store.alter(List.of(changes), outcomes::add);
            loops.runAll();
            return outcomes.get(outcomes.size() - 1);
        }

        List<String> names() {
            return known.list().stream().map(user -> user.name().name()).toList();
        }
    }

    @Test
    void shouldApplyOnlyChangesWhoseConditionHolds() {
        UserStore.Outcome outcome = one.alter(
                change(Kind.REPLACE, "a", SHORT),
                change(Kind.DELETE, "a"),
                change(Kind.CREATE, "a", SHORT),
                change(Kind.CREATE, "a", LONG),
                new UserChange(Kind.PATCH, new Principal("a"), List.of(), List.of(SCRAM_SHA_256, SCRAM_SHA_512)));

        assertThat(outcome.results())
                .containsExactly(
                        Result.NOT_FOUND, Result.NOT_FOUND, Result.APPLIED, Result.ALREADY_EXISTS, Result.NOT_FOUND);
        assertThat(two.known.credential("a", SCRAM_SHA_256).orElseThrow())
                .usingRecursiveComparison()
                .isEqualTo(SHORT);
    }

    @Test
    void shouldKeepOtherCredentialsOnlyInAPatch() {
        one.alter(change(Kind.PATCH, "a", SHORT), change(Kind.PATCH, "a", LONG));
        assertThat(two.known.list().get(0).iterations()).containsOnlyKeys(SCRAM_SHA_256, SCRAM_SHA_512);

        one.alter(change(Kind.REPLACE, "a", LONG));
        assertThat(two.known.list().get(0).iterations()).containsOnlyKeys(SCRAM_SHA_512);

        one.alter(new UserChange(Kind.PATCH, new Principal("a"), List.of(), List.of(SCRAM_SHA_512)));
        assertThat(two.known.size()).isZero();
    }

    @Test
    void shouldLoseNoConcurrentChangeAndBoundItsQueue() {
        two.store.alter(List.of(change(Kind.CREATE, "other", SHORT)), two.outcomes::add);
        Formats.set(ensemble, 3);
        for (int i = 0; i <= WatchedSet.MAX_WAITING; i++) {
            one.store.alter(List.of(change(Kind.CREATE, "u" + i, SHORT)), one.outcomes::add);
        }
        loops.runAll();

        assertThat(one.outcomes).extracting(UserStore.Outcome::error).containsOnlyOnce(ErrorCode.THROTTLED);
        assertThat(two.names())
                .hasSize(WatchedSet.MAX_WAITING + 1)
                .contains("other")
                .isEqualTo(one.names());
    }

    @Test
    void shouldChangeNothingIfZooKeeperCannotBeRead() {
        one.session.loseRequests(1);

        assertThat(one.alter(change(Kind.CREATE, "a", SHORT)).error()).isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
        assertThat(one.alter(change(Kind.CREATE, "a", SHORT)).results()).containsExactly(Result.APPLIED);
    }

    @Test
    void shouldHoldAThousandOfTheLargestUsersInOneNodeAndMoreFromFormat3On() {
        UserChange[] all = IntStream.range(0, 1_000)
                .mapToObj(i -> change(Kind.CREATE, "%064d".formatted(i), SHORT, LONG))
                .toArray(UserChange[]::new);

        assertThat(one.alter(all).error()).isEqualTo(ErrorCode.NONE);
        UserStore.Outcome refused = one.alter(change(Kind.CREATE, "more", SHORT));
        assertThat(refused.error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(refused.message()).contains("1000 users", "upgrade-format");
        assertThat(two.known.size()).isEqualTo(1_000);
        byte[] decoy = two.known.decoy("nobody", SCRAM_SHA_256).salt();

        Formats.set(ensemble, 3);
        one.alter(change(Kind.CREATE, "more", SHORT));

        StoredUsers restarted = new Broker(3).known;
        assertThat(restarted.list()).hasSize(1_001).isEqualTo(two.known.list());
        assertThat(restarted.decoy("nobody", SCRAM_SHA_256).salt()).isEqualTo(decoy);
        assertThat(ensemble.tree().contents().values())
                .allSatisfy(text ->
                        assertThat(StoredUsers.redact(text)).doesNotContainPattern("[A-Za-z+/][A-Za-z0-9+/]{30}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "{\"version\":1,\"users\":\"secret\"}", "{\"version\":1,\"new\":1} secret"})
    void shouldLockOutEveryUserAndKeepADamagedNode(String damaged) {
        one.alter(change(Kind.CREATE, "a", SHORT));
        write(damaged);

        UserStore.Outcome outcome = one.alter(change(Kind.CREATE, "b", SHORT));

        assertThat(outcome.error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(outcome.message()).contains("/users").doesNotContain("secret");
        assertThat(two.names()).isEmpty();
        assertThat(two.store.unreadable()).isOne();
        assertThat(node()).isEqualTo(damaged);
    }

    @Test
    void shouldKeepWhatANewerVersionWroteAndUseNoCredentialOfABroker() {
        one.alter(
                change(Kind.CREATE, "a", SHORT),
                change(Kind.CREATE, "future", LONG),
                change(Kind.CREATE, "forged", SHORT));
        write(node().replace("SCRAM-SHA-512", "SCRAM-SHA3")
                .replace("forged", "broker-1")
                .replace("\"iterations\"", "\"note\":7,\"iterations\""));

        one.alter(change(Kind.CREATE, "b", SHORT));

        assertThat(two.names()).containsExactly("a", "b");
        assertThat(two.store.unreadable()).isEqualTo(2);
        assertThat(node()).contains("SCRAM-SHA3", "\"note\":7");
    }

    @Test
    void shouldDeriveTheSameDecoyOnEveryBrokerFromASecret() {
        one.alter(change(Kind.CREATE, "a", SHORT));
        byte[] salt = one.known.decoy("nobody", SCRAM_SHA_256).salt();
        two.alter(change(Kind.DELETE, "a"));

        assertThat(two.known.decoy("nobody", SCRAM_SHA_256).salt())
                .isEqualTo(salt)
                .isNotEqualTo(two.known.decoy("somebody", SCRAM_SHA_256).salt())
                .isNotEqualTo(two.known.decoy("nobody", SCRAM_SHA_512).salt())
                .isNotEqualTo(StoredUsers.NONE.decoy("nobody", SCRAM_SHA_256).salt());
    }

    @Test
    void shouldRedactEverySecretEvenInATruncatedNode() {
        one.alter(change(Kind.CREATE, "a", SHORT));
        String key = Base64.getEncoder().encodeToString(SHORT.serverKey());

        assertThat(StoredUsers.redact(node())).contains("\"a\"", "16384").doesNotContainPattern("[A-Za-z0-9+/]{20}");
        assertThat(StoredUsers.redact(node().substring(0, node().indexOf(key) + 30)))
                .doesNotContainPattern("[A-Za-z0-9+/]{20}");
    }

    @Test
    void shouldStoreANameThatTheSecondReleaseCannotReadOnlyFromFormat3On() {
        UserChange change = change(Kind.CREATE, "team/ä=1", SHORT);
        Formats.set(ensemble, 2);

        UserStore.Outcome refused = one.alter(change);
        assertThat(refused.error()).isEqualTo(ErrorCode.FORMAT_TOO_OLD);
        assertThat(refused.message()).contains("team/ä=1", "upgrade-format");

        Formats.set(ensemble, 3);
        one.alter(change);
        assertThat(two.names()).containsExactly("team/ä=1");
    }

    private String node() {
        return ensemble.tree().contents().get(ZkPaths.USERS);
    }

    private void write(String text) {
        ensemble.tree().set(one.session.sessionId(), ZkPaths.USERS, text, ZkSession.ANY_VERSION);
        loops.runAll();
    }

    private static UserChange change(Kind kind, String name, ScramCredential... set) {
        return UserChange.of(kind, new Principal(name), List.of(set));
    }

    private static ScramCredential credential(ScramMechanism mechanism) {
        return ScramCredential.ofSaltedPassword(
                mechanism, ScramCredential.MAX_ITERATIONS, new byte[ScramCredential.MAX_SALT_BYTES], new byte[] {1});
    }
}
