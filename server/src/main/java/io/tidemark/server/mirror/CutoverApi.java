package io.tidemark.server.mirror;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.mapping.CutoverMapper;
import io.tidemark.mirror.cutover.EndsQuery;
import io.tidemark.mirror.cutover.LocalQuery;
import io.tidemark.mirror.cutover.SourceFence;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.verify.DigestQuery;
import io.tidemark.mirror.verify.DigestQuery.Fetched;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.FenceState;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.Responder;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.DescribeLocalEndsRequest;
import io.tidemark.wire.v1.DescribeLocalEndsResponse;
import io.tidemark.wire.v1.DescribeSourceEndsRequest;
import io.tidemark.wire.v1.DescribeSourceEndsResponse;
import io.tidemark.wire.v1.DigestMirrorRequest;
import io.tidemark.wire.v1.DigestMirrorResponse;
import io.tidemark.wire.v1.FenceSourceRequest;
import io.tidemark.wire.v1.FenceSourceResponse;
import io.tidemark.wire.v1.TopicEpochs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The steps of promoting, reversing and verifying mirrors; the command line puts them together. Each call needs DESCRIBE on the cluster and
 * on its topics. Changing the fence, and using a source that has no link, need ALTER on the cluster; {@link #digest} needs READ on the topic.
 */
public final class CutoverApi {
    private final SourceCalls calls;
    private final Supplier<ClusterView> view;
    private final LocalReplicas replicas;
    private final FetchApi fetches;
    private final Clock clock;

    public CutoverApi(
            SourceCalls calls, Supplier<ClusterView> view, LocalReplicas replicas, FetchApi fetches, Clock clock) {
        this.calls = calls;
        this.view = view;
        this.replicas = replicas;
        this.fetches = fetches;
        this.clock = clock;
    }

    public void sourceEnds(
            Caller caller, DescribeSourceEndsRequest request, Responder<DescribeSourceEndsResponse> responder)
            throws NotAuthorizedException {
        require(
                caller,
                Operation.DESCRIBE,
                Operation.DESCRIBE,
                Stream.concat(names(request.getTopicsList()), request.getTakeoversList().stream()));
        // Only now, or the refusal would tell a stranger whether the link exists.
        if (!view.get().links().containsKey(request.getLink())) {
            NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Operation.ALTER)));
        }
        calls.run(request.getLink(), responder, DescribeSourceEndsResponse.getDefaultInstance(), (source, loop) -> {
            requireKnown(Stream.concat(names(request.getTopicsList()), request.getTakeoversList().stream()));
            return (request.getTakeoversCount() > 0
                            ? EndsQuery.takeovers(
                                    source,
                                    request.getTakeoversList().stream()
                                            .distinct()
                                            .toList())
                            : EndsQuery.ends(source, CutoverMapper.epochsFromWire(request.getTopicsList())))
                    .thenApply(CutoverMapper::toWire);
        });
    }

    public void localEnds(
            Caller caller, DescribeLocalEndsRequest request, Responder<DescribeLocalEndsResponse> responder)
            throws NotAuthorizedException {
        require(caller, Operation.DESCRIBE, Operation.DESCRIBE, names(request.getTopicsList()));
        calls.runHere(responder, DescribeLocalEndsResponse.getDefaultInstance(), loop -> {
            SortedMap<TopicPartition, LocalEnds> led = new TreeMap<>();
            CutoverMapper.epochsFromWire(request.getTopicsList())
                    .forEach((name, epoch) -> localEnds(name, epoch).ifPresent(ends -> led.put(name, ends)));
            return CompletableFuture.completedFuture(CutoverMapper.toWire(led));
        });
    }

    public void fence(Caller caller, FenceSourceRequest request, Responder<FenceSourceResponse> responder)
            throws NotAuthorizedException {
        boolean changes = request.getAction() != FenceSourceRequest.Action.ACTION_CHECK;
        require(
                caller,
                changes ? Operation.ALTER : Operation.DESCRIBE,
                Operation.DESCRIBE,
                request.getTopicsList().stream());
        calls.run(request.getLink(), responder, FenceSourceResponse.getDefaultInstance(), (source, loop) -> {
            FenceState.Action action = CutoverMapper.fromWire(request.getAction());
            // The link's user may have more rights at the source than the caller. And a promoted topic keeps its fence.
            for (String topic : request.getTopicsList()) {
                MirrorState state = state(topic);
                if (!state.isMirror() || !state.link().equals(request.getLink())) {
                    throw new IllegalArgumentException(
                            "topic " + topic + " is not a mirror of link " + request.getLink());
                }
            }
            return SourceFence.run(source, action, request.getTopicsList())
                    .whenComplete((state, thrown) -> {
                        if (changes) {
                            audit(
                                    caller,
                                    request,
                                    action,
                                    thrown == null ? outcome(state) : ErrorCode.REQUEST_TIMED_OUT);
                        }
                    })
                    .thenApply(CutoverMapper::toWire);
        });
    }

    public void digest(Caller caller, DigestMirrorRequest request, Responder<DigestMirrorResponse> responder)
            throws NotAuthorizedException {
        String topic = request.getPartition().getTopic();
        require(caller, Operation.DESCRIBE, Operation.READ, Stream.of(topic));
        String link = state(topic).link();
        DigestMirrorResponse empty = DigestMirrorResponse.getDefaultInstance();
        if (request.getSide() == DigestMirrorRequest.Side.SIDE_SOURCE
                && view.get().links().containsKey(link)) {
            calls.runInSeries(
                    link,
                    responder,
                    empty,
                    (source, loop) -> digest(CutoverMapper.fromWire(request), source),
                    response -> response.getProblem().isEmpty());
        } else {
            calls.runHere(responder, empty, loop -> digest(caller, CutoverMapper.fromWire(request), loop));
        }
    }

    private CompletableFuture<DigestMirrorResponse> digest(Digests.Range range, SourceCluster source) {
        return DigestQuery.ofSource(range, source, clock).thenApply(CutoverMapper::toWire);
    }

    private CompletableFuture<DigestMirrorResponse> digest(Caller caller, Digests.Range range, EventLoop loop) {
        if (range.side() == Digests.Side.SOURCE) {
            throw new IllegalArgumentException("topic " + range.partition().topic() + " has no link");
        }
        return DigestQuery.of(range, offset -> fetch(caller, range, offset, loop), clock)
                .thenApply(CutoverMapper::toWire);
    }

    private CompletableFuture<Fetched> fetch(Caller caller, Digests.Range range, long offset, EventLoop loop) {
        CompletableFuture<Fetched> fetched = new CompletableFuture<>();
        ConsumerFetch.Request request = new ConsumerFetch.Request(
                DigestQuery.FETCH_WAIT_MS,
                1,
                DigestQuery.FETCH_BYTES,
                List.of(new ConsumerFetch.Entry(range.partition(), -1, offset, -1, DigestQuery.FETCH_BYTES)),
                ReaderKind.KAFKA,
                ReadLease.NONE,
                DigestQuery.isolation(range));
        var _ = fetches.fetch(
                caller, request, results -> loop.execute(() -> fetched.complete(fetched(results.getFirst()))));
        return fetched;
    }

    private static Fetched fetched(ConsumerFetch.Result result) {
        return result.error() == ErrorCode.NONE
                ? new Fetched(
                        "",
                        result.batches(),
                        result.aborted().stream()
                                .map(each -> new LocalEnds.Transaction(each.producerId(), each.firstOffset()))
                                .toList())
                : Fetched.failed(result.error() + ": " + result.message());
    }

    private Optional<LocalEnds> localEnds(TopicPartition name, int epoch) {
        try {
            return replicas.partition(name).flatMap(partition -> LocalQuery.ends(partition, epoch));
        } catch (LogClosedException e) {
            // It has stopped leading.
            return Optional.empty();
        }
    }

    /** That of the first partition, which the controller writes first. */
    private MirrorState state(String topic) {
        return Optional.ofNullable(view.get().topics().get(topic))
                .map(state -> state.partitions().get(0))
                .map(PartitionState::mirror)
                .orElse(MirrorState.NONE);
    }

    /** The ACLs here say nothing about a topic that only the source has. */
    private void requireKnown(Stream<String> topics) {
        ClusterView cluster = view.get();
        topics.filter(topic -> !cluster.topics().containsKey(topic)).findFirst().ifPresent(topic -> {
            throw new IllegalArgumentException("this cluster has no topic " + topic);
        });
    }

    private static ErrorCode outcome(FenceState state) {
        return state.obstacle() == FenceState.Obstacle.NONE ? ErrorCode.NONE : ErrorCode.POLICY_VIOLATION;
    }

    private static void audit(Caller caller, FenceSourceRequest request, FenceState.Action action, ErrorCode outcome) {
        caller.audit()
                .change(
                        action == FenceState.Action.SET ? "FenceSource" : "UnfenceSource",
                        "link:" + request.getLink(),
                        outcome,
                        Map.of("topics", List.copyOf(request.getTopicsList())));
    }

    private static Stream<String> names(List<TopicEpochs> topics) {
        return topics.stream().map(TopicEpochs::getTopic);
    }

    private static void require(Caller caller, Operation onCluster, Operation onTopics, Stream<String> topics)
            throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(onCluster))
                .or(() -> topics.map(topic -> caller.refusal(onTopics, topic))
                        .flatMap(Optional::stream)
                        .findFirst()));
    }
}
