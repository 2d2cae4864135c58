package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupState;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.lag.ClusterLags;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.Position;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.status.States;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LagApiTest {
    private static final TopicId ID = new TopicId(1, 1);

    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final MetadataCache metadata = new MetadataCache();
    private Caller caller = Caller.of(
            new Principal("eve"),
            () -> new AclPolicy(
                    true,
                    List.of(),
                    Stream.of(
                                    Access.toGroup(Access.Operation.DESCRIBE, "g"),
                                    Access.toTopic(Access.Operation.DESCRIBE, "open"))
                            .map(right -> new Acl(Acl.Permission.ALLOW, "eve", right))
                            .toList()),
            why -> {});

    // Fails if: a topic that the caller may not describe is shown, or a negative offset counts as one
    @Test
    void shouldShowOnlyCommittedOffsetsOfTopicsThatTheCallerMayDescribe() throws NotAuthorizedException {
        TopicPartition open = new TopicPartition("open", 0);
        Response fetched = new Response.Fetched(new TreeMap<>(Map.of(
                open,
                offset(4),
                new TopicPartition("open", 1),
                offset(-1),
                new TopicPartition("secret", 0),
                offset(5))));

        assertThat(describe(fetched).partitions())
                .isEqualTo(Map.of(new Position(open, ID, 4), Lag.unknown(ErrorCode.LEADER_NOT_AVAILABLE)));
    }

    @Test
    void shouldDistinguishAnUnknownGroupFromOneWithoutOffsets() throws NotAuthorizedException {
        Response none = new Response.Fetched(new TreeMap<>());
        Response described = new Response.ClassicDescription(GroupState.EMPTY, 1, "", "", "", new TreeMap<>());

        assertThat(describe(none, described).error()).isEqualTo(ErrorCode.NONE);
        assertThat(describe(none, new Response.Failed(GroupError.GROUP_ID_NOT_FOUND, "why")))
                .isEqualTo(new LagApi.Described(ErrorCode.GROUP_ID_NOT_FOUND, "why", Map.of(), List.of()));
    }

    @Test
    void shouldShowWhereAQueueHasStartedInTopicsThatTheCallerMayDescribe() throws NotAuthorizedException {
        metadata.apply(States.update(States.brokers(1), States.topic(States.partition(0, -1, 1, 1))), 1);
        TopicPartition started = new TopicPartition("orders", 0);
        Response[] responses = {
            new Response.Fetched(new TreeMap<>()),
            new ShareResponse.ShareDescription(GroupState.EMPTY, 1, new TreeMap<>()),
            new ShareResponse.States(new TreeMap<>(Map.of(
                    started,
                    ShareState.startingAt(4),
                    new TopicPartition("orders", 1),
                    ShareState.startingAt(ShareState.UNSET))))
        };

        assertThat(describe(responses).queue()).isEmpty();
        caller = Caller.ANONYMOUS;
        assertThat(describe(responses).queue())
                .map(each -> each.progress().position())
                .containsExactly(new Position(started, States.TOPIC_ID, 4));
    }

    private static Offset offset(long offset) {
        return new Offset(offset, -1, "", 0, ID);
    }

    /** With a coordinator that gives these responses, in order. */
    @SuppressWarnings("unchecked") // The callback of submit.
    private LagApi.Described describe(Response... responses) throws NotAuthorizedException {
        Iterator<Response> next = List.of(responses).iterator();
        GroupCoordinator coordinator = (GroupCoordinator) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupCoordinator.class}, (self, method, arguments) -> {
                    if (method.getName().equals("newToken")) {
                        return 1L;
                    }
                    ((Consumer<Response>) arguments[1]).accept(next.next());
                    return null;
                });
        List<LagApi.Described> results = new ArrayList<>();
        new LagApi(coordinator, new ClusterLags(metadata::view, null, loops.open("lag")))
                .describe(caller, "g", results::add);
        loops.runAll();
        assertThat(results).hasSize(1);
        return results.get(0);
    }
}
