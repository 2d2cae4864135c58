package io.tidemark.server.kafka.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.UserStore;
import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.AlterUserScramCredentialsMessages;
import io.tidemark.kafka.wire.messages.AlterUserScramCredentialsMessages.Deletion;
import io.tidemark.kafka.wire.messages.AlterUserScramCredentialsMessages.Upsertion;
import io.tidemark.kafka.wire.messages.DescribeUserScramCredentialsMessages;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.UserApi;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.common.RecordingExchange;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UserRoutesTest {
    private static final AclPolicy POLICY = new AclPolicy(
            true,
            List.of(new Principal("root")),
            List.of(
                    new Acl(Acl.Permission.ALLOW, "owner", Access.toCluster(Access.Operation.ALL)),
                    new Acl(Acl.Permission.ALLOW, "operator", Access.toCluster(Access.Operation.ALTER))));

    private StoredUsers users = StoredUsers.NONE;
    private UserApi.Store store = (changes, validateOnly, callback) -> {
        StoredUsers.Changed changed = users.apply(changes, new SeededRandomness(1));
        users = changed.users();
        callback.accept(new UserStore.Outcome(ErrorCode.NONE, "", changed.results()));
    };

    @Test
    void shouldFailEachUserByItselfWithKafkasError() {
        List<String> results = alter(
                "owner",
                List.of(new Deletion("absent", 1), new Deletion("mixed", 2)),
                set("good", 1, 4096),
                set("good", 2, 16384),
                set("mixed", 1, 4096),
                set("twice", 1, 4096),
                set("twice", 1, 4096),
                set("few", 1, 4096),
                set("few", 2, 4095),
                set("many", 1, 16385),
                set("sha1", 0, 4096),
                set("", 1, 4096),
                set("broker-1", 1, 4096),
                new Upsertion("unsalted", 1, 4096, new byte[0], new byte[32]));

        assertThat(results)
                .containsExactlyInAnyOrder(
                        "good NONE",
                        "absent RESOURCE_NOT_FOUND",
                        "mixed DUPLICATE_RESOURCE",
                        "twice DUPLICATE_RESOURCE",
                        "few UNACCEPTABLE_CREDENTIAL",
                        "many UNACCEPTABLE_CREDENTIAL",
                        "sha1 UNSUPPORTED_SASL_MECHANISM",
                        " UNACCEPTABLE_CREDENTIAL",
                        "broker-1 UNACCEPTABLE_CREDENTIAL",
                        "unsalted UNACCEPTABLE_CREDENTIAL");
        assertThat(describe()).containsExactly("good NONE [1:4096, 2:16384]");
    }

    @Test
    void shouldDescribeNamedUsersAndDeleteOneCredential() {
        alter("owner", List.of(), set("a", 1, 4096), set("a", 2, 8192), set("b", 1, 4096));

        assertThat(alter("owner", List.of(new Deletion("a", 1)))).containsExactly("a NONE");
        assertThat(describe("a", "b", "b", "c"))
                .containsExactly("a NONE [2:8192]", "b DUPLICATE_RESOURCE []", "c RESOURCE_NOT_FOUND []");
    }

    @Test
    void shouldLetNobodyGainRightsThroughAPassword() {
        assertThat(alter("operator", List.of(), set("owner", 1, 4096)))
                .containsExactly("owner CLUSTER_AUTHORIZATION_FAILED");
        assertThat(alter("owner", List.of(), set("root", 1, 4096)))
                .containsExactly("root CLUSTER_AUTHORIZATION_FAILED");
        assertThat(describe()).isEmpty();
        assertThat(alter("root", List.of(), set("root", 1, 4096))).containsExactly("root NONE");
    }

    @Test
    void shouldReportAnUnknownOutcomeAsATimeout() {
        store = (changes, validateOnly, callback) ->
                callback.accept(new UserStore.Outcome(ErrorCode.REQUEST_TIMED_OUT, "lost", List.of()));

        assertThat(alter("owner", List.of(), set("a", 1, 4096))).containsExactly("a REQUEST_TIMED_OUT");
    }

    private List<String> alter(String caller, List<Deletion> deletions, Upsertion... upsertions) {
        return call(
                        caller,
                        AlterUserScramCredentialsMessages.API,
                        new AlterUserScramCredentialsMessages.Request(deletions, List.of(upsertions)))
                .results()
                .stream()
                .map(each -> each.user() + " " + each.errorCode())
                .toList();
    }

    private List<String> describe(String... names) {
        var request = new DescribeUserScramCredentialsMessages.Request(Stream.of(names)
                .map(DescribeUserScramCredentialsMessages.User::new)
                .toList());
        return call("operator", DescribeUserScramCredentialsMessages.API, request).results().stream()
                .map(each -> each.user() + " " + each.errorCode() + " "
                        + each.credentialInfos().stream()
                                .map(info -> info.mechanism() + ":" + info.iterations())
                                .toList())
                .toList();
    }

    @SuppressWarnings("unchecked") // The route was found by its API.
    private <Q, R> R call(String caller, Api<Q, R> api, Q request) {
        RecordingExchange<R> exchange = new RecordingExchange<>(
                0, Caller.of(new Principal(caller), caller.equals("root") ? null : () -> POLICY, why -> {}));
        Route<Q, R> route = (Route<Q, R>) UserRoutes.routes(new UserApi(store, users::list, () -> POLICY)).stream()
                .filter(each -> each.api().key() == api.key())
                .findFirst()
                .orElseThrow();
        route.handler().handle(request, exchange);
        return exchange.response();
    }

    private static Upsertion set(String name, int mechanism, int iterations) {
        return new Upsertion(name, mechanism, iterations, new byte[16], new byte[32]);
    }
}
