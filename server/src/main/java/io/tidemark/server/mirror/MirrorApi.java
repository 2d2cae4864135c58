package io.tidemark.server.mirror;

import io.tidemark.mapping.MirrorLinkMapper;
import io.tidemark.mapping.MirrorMapper;
import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.LinkScope;
import io.tidemark.mirror.Unprotected;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.model.mirror.SourceTopics;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.Responder;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.DescribeMirrorsRequest;
import io.tidemark.wire.v1.DescribeMirrorsResponse;
import io.tidemark.wire.v1.DescribeSourceRequest;
import io.tidemark.wire.v1.DescribeSourceResponse;
import io.tidemark.wire.v1.SyncLinkRequest;
import io.tidemark.wire.v1.SyncLinkResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lets operators inspect links and their sources. {@link #describe}, and {@link #describeSource} with a link's own scope, need
 * DESCRIBE on the cluster, and the rest ALTER. A topic or a group is left out without DESCRIBE on it.
 */
public final class MirrorApi {
    /** Descriptions that run or wait for their thread; those beyond are refused. */
    static final int MAX_DESCRIPTIONS = 64;

    private final int brokerId;
    private final Supplier<ClusterView> view;
    private final Supplier<List<MirrorStatus>> statuses;
    private final LinkProblems problems;
    private final SourceCalls sourceCalls;
    private final BiFunction<String, List<String>, CompletableFuture<Optional<String>>> copyNow;
    private final Executor describer;
    private final Semaphore descriptions = new Semaphore(MAX_DESCRIPTIONS);

    /**
     * @param statuses of the mirrors that this broker leads
     * @param copyNow {@code MirrorSync.copyNow}
     * @param describer a description walks all partitions, which a network thread must not
     */
    public MirrorApi(
            int brokerId,
            Supplier<ClusterView> view,
            Supplier<List<MirrorStatus>> statuses,
            LinkProblems problems,
            SourceCalls sourceCalls,
            BiFunction<String, List<String>, CompletableFuture<Optional<String>>> copyNow,
            Executor describer) {
        this.brokerId = brokerId;
        this.view = view;
        this.statuses = statuses;
        this.problems = problems;
        this.sourceCalls = sourceCalls;
        this.copyNow = copyNow;
        this.describer = describer;
    }

    public void describe(Caller caller, DescribeMirrorsRequest request, Responder<DescribeMirrorsResponse> responder)
            throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.DESCRIBE)));
        if (!descriptions.tryAcquire()) {
            responder.respond(
                    Responses.withError(
                            DescribeMirrorsResponse.getDefaultInstance(),
                            ErrorCode.THROTTLED,
                            MAX_DESCRIPTIONS + " requests of this kind are already queued"),
                    ErrorCode.THROTTLED);
            return;
        }
        describer.execute(() -> {
            try {
                if (responder.isWanted()) {
                    responder.respond(MirrorMapper.toWire(describe(caller, request)), ErrorCode.NONE);
                }
            } catch (RuntimeException e) {
                responder.fail(e);
            } finally {
                descriptions.release();
            }
        });
    }

    public void describeSource(
            Caller caller, DescribeSourceRequest request, Responder<DescribeSourceResponse> responder)
            throws NotAuthorizedException {
        // The topics in a link's own scope are shown anyway, as its mirrors or its problems.
        MirrorLink link = view.get().links().get(request.getName());
        if (link == null
                || !MirrorLinkMapper.toWire(link.scope()).equals(request.getScope())
                || !caller.may(Access.toCluster(Access.Operation.DESCRIBE))) {
            NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.ALTER)));
        }
        sourceCalls.run(request.getName(), responder, DescribeSourceResponse.getDefaultInstance(), (source, loop) -> {
            LinkScope scope = LinkScope.of(MirrorLinkMapper.fromWire(request.getScope()));
            return source.metadata(null).thenApply(metadata -> MirrorMapper.toWire(inScope(caller, scope, metadata)));
        });
    }

    public void sync(Caller caller, SyncLinkRequest request, Responder<SyncLinkResponse> responder)
            throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.ALTER)));
        // The verdict is part of the response: by the next call, a new controller or link may have cleared the
        // problems.
        String link = request.getLink();
        sourceCalls.run(
                link,
                responder,
                SyncLinkResponse.getDefaultInstance(),
                (source, loop) -> copyNow.apply(link, request.getTopicsList())
                        .thenApply(unfinished -> SyncLinkResponse.newBuilder()
                                .setUnfinished(unfinished.orElse(""))
                                .addAllUnprotected(
                                        Unprotected.among(problems(caller, link::equals), request.getTopicsList()))
                                .build()));
    }

    private static SourceTopics inScope(Caller caller, LinkScope scope, SourceMetadata metadata) {
        SortedMap<String, Integer> partitions = new TreeMap<>();
        metadata.topics().forEach((name, topic) -> {
            if (!topic.isInternal() && !topic.partitions().isEmpty() && scope.hasTopic(name)) {
                partitions.put(name, topic.partitions().size());
            }
        });
        int all = partitions.size();
        partitions.keySet().removeIf(name -> !caller.sees(name));
        return new SourceTopics(metadata.clusterId(), partitions, all - partitions.size());
    }

    private BrokerMirrors describe(Caller caller, DescribeMirrorsRequest request) {
        Predicate<String> isAsked =
                link -> request.getLink().isEmpty() ? !link.isEmpty() : link.equals(request.getLink());
        Map<String, Boolean> seen = new HashMap<>();
        Predicate<String> sees = topic -> seen.computeIfAbsent(topic, caller::sees);
        ClusterView cluster = request.getLocalOnly() ? ClusterView.EMPTY : view.get();
        SortedMap<String, MirrorLink> links = new TreeMap<>(cluster.links());
        links.keySet().removeIf(isAsked.negate());
        SortedMap<TopicPartition, BrokerMirrors.Partition> partitions = new TreeMap<>();
        for (TopicState topic : cluster.topics().values()) {
            for (PartitionState each : topic.partitions().values()) {
                if (isAsked.test(each.mirror().link()) && sees.test(topic.name())) {
                    partitions.put(
                            each.partition(),
                            new BrokerMirrors.Partition(each.leader(), each.leaderEpoch(), each.mirror()));
                }
            }
        }
        return new BrokerMirrors(
                brokerId,
                links,
                partitions,
                statuses.get().stream()
                        .filter(each -> isAsked.test(each.link())
                                && sees.test(each.partition().topic()))
                        .toList(),
                problems(caller, isAsked));
    }

    private List<BrokerMirrors.Problem> problems(Caller caller, Predicate<String> isAsked) {
        return problems.all().stream()
                .filter(each -> isAsked.test(each.link()) && sees(caller, each))
                .map(each -> new BrokerMirrors.Problem(
                        each.link(),
                        each.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                        each.subject(),
                        each.message()))
                .toList();
    }

    /** DESCRIBE on the cluster shows ACLs anyway. */
    private static boolean sees(Caller caller, LinkProblems.Problem problem) {
        return switch (problem.kind()) {
            case TOPIC, SETTING, PROMOTED_TOPIC -> caller.sees(problem.subject());
            // The count may stand for a topic that the caller is about to promote.
            case RETENTION -> problem.subject().equals(LinkProblems.OTHERS) || caller.sees(problem.subject());
            case GROUP, MOVED_GROUP, WAITING_GROUP ->
                caller.may(Access.toGroup(Access.Operation.DESCRIBE, problem.subject()));
            case SOURCE, ACL -> true;
        };
    }
}
