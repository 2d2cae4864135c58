package io.tidemark.server.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.kafka.wire.Api;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.MirrorLinkMapper;
import io.tidemark.mapping.MirrorMapper;
import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.Responder;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.CheckSourceRequest;
import io.tidemark.wire.v1.DescribeMirrorsRequest;
import io.tidemark.wire.v1.DescribeMirrorsResponse;
import io.tidemark.wire.v1.DescribeSourceRequest;
import io.tidemark.wire.v1.SyncLinkRequest;
import io.tidemark.wire.v1.SyncLinkResponse;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The rights and the bounds of the calls about links. */
final class MirrorApiTest {
    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final List<Acl> acls = new ArrayList<>();
    private final List<Object> responses = new ArrayList<>();
    private final List<Runnable> departures = new ArrayList<>();
    private final List<CompletableFuture<SourceConnection>> connects = new ArrayList<>();
    private final List<MirrorStatus> statuses =
            List.of(status("old", "open"), status("old", "secret"), status("other", "open2"));
    private final TreeMap<String, MirrorLink> links = new TreeMap<>();
    private final LinkProblems problems = new LinkProblems();
    private final Caller caller =
            Caller.of(new Principal("eve"), () -> new AclPolicy(true, List.of(), acls), why -> {});
    private final SourceCalls calls = new SourceCalls(
            (name, broker, loop) -> {
                connects.add(new CompletableFuture<>());
                return connects.get(connects.size() - 1);
            },
            name -> Optional.empty(),
            () -> true,
            loops,
            Duration.ofSeconds(30));
    private final MirrorApi api = new MirrorApi(
            1,
            this::view,
            () -> statuses,
            problems,
            calls,
            (link, topics) -> CompletableFuture.completedFuture(Optional.of("not yet")),
            Runnable::run);

    private ClusterView view() {
        ClusterView none = ClusterView.EMPTY;
        return new ClusterView(
                -1, -1, none.brokers(), none.topics(), none.policy(), none.topicNames(), none.format(), links);
    }

    private static MirrorStatus status(String link, String topic) {
        return new MirrorStatus(
                new TopicPartition(topic, 0), link, MirrorStatus.State.WAITING, "why", 3, 5, Duration.ofSeconds(7), 9);
    }

    /** Records a response, or the kind of a failure. It waits for 10 s. */
    @SuppressWarnings("unchecked") // It takes any response.
    private <A> Responder<A> responder() {
        return (Responder<A>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Responder.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "isWanted" -> true;
                    case "timeLeft" -> Duration.ofSeconds(10);
                    case "whenGone" -> departures.add((Runnable) arguments[0]);
                    default -> responses.add(arguments[0]);
                });
    }

    private List<String> errors() {
        return responses.stream()
                .map(each -> AdminMapper.error((Message) each) + " " + AdminMapper.errorMessage((Message) each))
                .toList();
    }

    private void allow(Access access) {
        acls.add(new Acl(Acl.Permission.ALLOW, "eve", access));
    }

    private void askSource(Caller who, String topics) throws NotAuthorizedException {
        api.describeSource(
                who,
                DescribeSourceRequest.newBuilder()
                        .setName("old")
                        .setScope(MirrorLinkMapper.toWire(MirrorLink.Scope.of(topics)))
                        .build(),
                responder());
        loops.runAll();
    }

    @Test
    void shouldListASourceWithDescribeOnlyInTheScopeOfItsLink() throws NotAuthorizedException {
        links.put("old", new MirrorLink("old", "source", MirrorLink.Scope.of("a.*"), 0, false));
        assertThatThrownBy(() -> askSource(caller, "a.*")).isInstanceOf(NotAuthorizedException.class);
        allow(Access.toCluster(Operation.DESCRIBE));
        assertThatThrownBy(() -> askSource(caller, ".*")).isInstanceOf(NotAuthorizedException.class);

        askSource(caller, "a.*");
        assertThat(connects).hasSize(1);
    }

    @Test
    void shouldNeedAlterToSyncALink() throws NotAuthorizedException {
        SyncLinkRequest request = SyncLinkRequest.newBuilder().setLink("old").build();
        allow(Access.toCluster(Operation.DESCRIBE));
        assertThatThrownBy(() -> api.sync(caller, request, responder())).isInstanceOf(NotAuthorizedException.class);

        allow(Access.toCluster(Operation.ALTER));
        api.sync(caller, request, responder());
        loops.runAll();
        assertThat(responses)
                .containsExactly(
                        SyncLinkResponse.newBuilder().setUnfinished("not yet").build());
    }

    @Test
    void shouldNameTheUnprotectedTopicsInTheResponseToASync() throws NotAuthorizedException {
        allow(Access.toCluster(Operation.ALTER));
        acls.add(new Acl(Acl.Permission.DENY, "eve", Access.toTopic(Operation.DESCRIBE, "secret")));
        problems.replace(
                "old", LinkProblems.Kind.RETENTION, new TreeMap<>(Map.of("open", "it lacks", "secret", "it lacks")));

        api.sync(
                caller,
                SyncLinkRequest.newBuilder()
                        .setLink("old")
                        .addTopics("open")
                        .addTopics("secret")
                        .build(),
                responder());
        loops.runAll();

        assertThat(((SyncLinkResponse) responses.get(0)).getUnprotectedList()).containsExactly("open: it lacks");
    }

    @Test
    void shouldNeedDescribeForLinksAndAlterForASource() {
        allow(Access.toTopic(Operation.ALL, "*"));
        assertThatThrownBy(() -> api.describe(caller, DescribeMirrorsRequest.getDefaultInstance(), responder()))
                .isInstanceOf(NotAuthorizedException.class);
        allow(Access.toCluster(Operation.DESCRIBE));

        assertThatThrownBy(() -> askSource(caller, ".*")).isInstanceOf(NotAuthorizedException.class);
        MirrorCheckApi checks = new MirrorCheckApi(() -> ClusterView.EMPTY, who -> null, calls, new ManualClock());
        assertThatThrownBy(() -> checks.check(caller, CheckSourceRequest.getDefaultInstance(), responder()))
                .isInstanceOf(NotAuthorizedException.class);
        assertThat(connects).isEmpty();
    }

    @Test
    void shouldLeaveOutOtherLinksAndWhatTheCallerMayNotDescribe() throws NotAuthorizedException {
        allow(Access.toCluster(Operation.DESCRIBE));
        acls.add(new Acl(Acl.Permission.DENY, "eve", Access.toTopic(Operation.DESCRIBE, "secret")));
        acls.add(new Acl(Acl.Permission.DENY, "eve", Access.toGroup(Operation.DESCRIBE, "open")));
        allow(Access.toGroup(Operation.DESCRIBE, "readers"));
        problems.replace("old", LinkProblems.Kind.SETTING, new TreeMap<>(Map.of("open", "a", "secret", "b")));
        problems.replace("old", LinkProblems.Kind.MOVED_GROUP, new TreeMap<>(Map.of("readers", "c", "open", "d")));
        problems.replace("other", LinkProblems.Kind.SOURCE, new TreeMap<>(Map.of("ACLs", "e")));

        api.describe(caller, DescribeMirrorsRequest.newBuilder().setLink("old").build(), responder());

        BrokerMirrors told = MirrorMapper.fromWire((DescribeMirrorsResponse) responses.get(0));
        assertThat(told.statuses()).containsExactly(statuses.get(0));
        assertThat(told.problems())
                .containsExactly(
                        new BrokerMirrors.Problem("old", "setting", "open", "a"),
                        new BrokerMirrors.Problem("old", "moved-group", "readers", "c"));
    }

    @Test
    void shouldRefuseABadPatternWithoutConnecting() throws NotAuthorizedException {
        askSource(Caller.ANONYMOUS, "*");

        assertThat(errors()).singleElement().asString().startsWith("INVALID_REQUEST \"*\"");
        assertThat(connects).isEmpty();
    }

    @Test
    void shouldNameTheSourceThatHasFailed() throws NotAuthorizedException {
        askSource(Caller.ANONYMOUS, ".*");
        connects.get(0).completeExceptionally(new SourceException(SourceException.Kind.DENIED, "wrong password"));
        loops.advance(Duration.ofMinutes(1));

        assertThat(errors()).containsExactly("SOURCE_FAILED source old: wrong password");
    }

    @Test
    void shouldBlameASilentSourceBeforeTheCallerGivesUp() throws NotAuthorizedException {
        askSource(Caller.ANONYMOUS, ".*");
        loops.advance(Duration.ofSeconds(9));

        assertThat(errors()).containsExactly("SOURCE_FAILED source old: no result within 9000 ms");
    }

    @Test
    void shouldRefuseCallsBeyondTheLimitUntilACallerIsGone() throws NotAuthorizedException {
        for (int i = 0; i <= SourceCalls.MAX_CALLS; i++) {
            askSource(Caller.ANONYMOUS, ".*");
        }
        assertThat(errors()).singleElement().asString().startsWith(ErrorCode.THROTTLED.name());

        departures.get(0).run();
        loops.runAll();
        askSource(Caller.ANONYMOUS, ".*");

        assertThat(responses).hasSize(1);
        assertThat(connects).hasSize(SourceCalls.MAX_CALLS + 1);
    }

    @Test
    void shouldEndCallsAndCloseLateConnectionsWhenTheBrokerStops() throws NotAuthorizedException {
        askSource(Caller.ANONYMOUS, ".*");
        calls.close();
        loops.runAll();
        List<String> used = new ArrayList<>();
        connects.get(0).complete(new SourceConnection() {
            @Override
            public int version(Api<?, ?> any) {
                return -1;
            }

            @Override
            public <Q, R> CompletableFuture<R> call(Api<Q, R> any, int version, Q request, Duration timeout) {
                throw new AssertionError("it has no version");
            }

            @Override
            public boolean isOpen() {
                return used.isEmpty();
            }

            @Override
            public void close() {
                used.add("closed");
            }
        });

        assertThat(responses).containsExactly(Responder.Failure.STOPPED_IN_DOUBT);
        assertThat(used).contains("closed");
    }
}
