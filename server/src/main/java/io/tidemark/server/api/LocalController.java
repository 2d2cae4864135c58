package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.IsrProposal;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.tier.TierReport;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Randomness;
import io.tidemark.server.api.mapping.ControllerMapper;
import io.tidemark.server.api.mapping.MirrorReportMapper;
import io.tidemark.server.api.mapping.TierReportMapper;
import io.tidemark.wire.internal.v1.AllocateProducerIdsRequest;
import io.tidemark.wire.internal.v1.AllocateProducerIdsResponse;
import io.tidemark.wire.internal.v1.ControlledShutdownRequest;
import io.tidemark.wire.internal.v1.ControlledShutdownResponse;
import io.tidemark.wire.internal.v1.ProposeIsrRequest;
import io.tidemark.wire.internal.v1.ProposeIsrResponse;
import io.tidemark.wire.internal.v1.ProposeIsrsRequest;
import io.tidemark.wire.internal.v1.ProposeIsrsResponse;
import io.tidemark.wire.internal.v1.ReportDamageRequest;
import io.tidemark.wire.internal.v1.ReportDamageResponse;
import io.tidemark.wire.internal.v1.ReportMirrorsRequest;
import io.tidemark.wire.internal.v1.ReportMirrorsResponse;
import io.tidemark.wire.internal.v1.ReportTiersRequest;
import io.tidemark.wire.internal.v1.ReportTiersResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * This broker's own controller in the words of the wire: what peers and this broker's own services ask of it alike. Never
 * blocks, never throws; each answer is given exactly once, on any thread.
 */
public final class LocalController {
    private final ControllerPort controller;
    private final Clock clock;
    private final Randomness randomness;

    /** @param randomness for topic ids, and where assignments start */
    public LocalController(ControllerPort controller, Clock clock, Randomness randomness) {
        this.clock = clock;
        this.controller = controller;
        this.randomness = randomness;
    }

    /** Has an operator's call decided. */
    public <Q, A extends Message> void decide(ControllerCall<Q, A> call, Q request, Consumer<A> answer) {
        call.ask(controller, request, new ControllerCall.Context(clock.wallMs(), randomness), answer);
    }

    public void proposeIsr(ProposeIsrRequest request, Consumer<ProposeIsrResponse> answer) {
        IsrProposal proposal;
        try {
            proposal = ControllerMapper.fromWire(request);
        } catch (IllegalArgumentException e) {
            answer.accept(ControllerMapper.isrRefused(ErrorCode.INVALID_REQUEST));
            return;
        }
        controller.request(
                token -> new ClusterEvent.IsrProposed(token, request.getBrokerId(), request.getBrokerEpoch(), proposal),
                result -> answer.accept(ControllerMapper.isrDecided(result)));
    }

    /** Answers when the last proposal is decided. */
    public void proposeIsrs(ProposeIsrsRequest request, Consumer<ProposeIsrsResponse> answer) {
        ProposeIsrResponse[] results = new ProposeIsrResponse[request.getProposalsCount()];
        AtomicInteger open = new AtomicInteger(results.length);
        if (results.length == 0) {
            answer.accept(ProposeIsrsResponse.getDefaultInstance());
        }
        for (int i = 0; i < results.length; i++) {
            int index = i;
            proposeAs(request.getBrokerId(), request.getProposals(index), result -> {
                results[index] = result;
                if (open.decrementAndGet() == 0) {
                    answer.accept(ProposeIsrsResponse.newBuilder()
                            .addAllResults(List.of(results))
                            .build());
                }
            });
        }
    }

    /** The listener has only checked that the caller may speak for {@code senderId}. */
    private void proposeAs(int senderId, ProposeIsrRequest request, Consumer<ProposeIsrResponse> answer) {
        if (request.getBrokerId() == senderId) {
            proposeIsr(request, answer);
        } else {
            answer.accept(ControllerMapper.isrRefused(ErrorCode.INVALID_REQUEST));
        }
    }

    public void reportDamage(ReportDamageRequest request, Consumer<ReportDamageResponse> answer) {
        TopicId topicId;
        TopicPartition partition;
        try {
            topicId = TopicId.parse(request.getTopicId());
            partition = new TopicPartition(request.getTopic(), request.getPartition());
        } catch (IllegalArgumentException e) {
            answer.accept(ControllerMapper.damageRefused(ErrorCode.INVALID_REQUEST));
            return;
        }
        controller.request(
                token -> new ClusterEvent.DamageReported(
                        token,
                        request.getBrokerId(),
                        request.getBrokerEpoch(),
                        topicId,
                        partition,
                        request.getLeaderEpoch()),
                result -> answer.accept(ControllerMapper.damageTaken(result)));
    }

    public void reportMirrors(ReportMirrorsRequest request, Consumer<ReportMirrorsResponse> answer) {
        List<MirrorReport> reports;
        try {
            reports = MirrorReportMapper.fromWire(request);
        } catch (IllegalArgumentException e) {
            answer.accept(ControllerMapper.mirrorsTaken(new Answer.Refused(ErrorCode.INVALID_REQUEST, e.toString())));
            return;
        }
        controller.request(
                token -> new ClusterEvent.MirrorsReported(token, reports),
                result -> answer.accept(ControllerMapper.mirrorsTaken(result)));
    }

    public void reportTiers(ReportTiersRequest request, Consumer<ReportTiersResponse> answer) {
        List<TierReport> reports;
        try {
            reports = TierReportMapper.fromWire(request);
        } catch (IllegalArgumentException e) {
            answer.accept(TierReportMapper.toWire(new Answer.Refused(ErrorCode.INVALID_REQUEST, e.toString())));
            return;
        }
        controller.request(
                token -> new ClusterEvent.TiersReported(token, reports),
                result -> answer.accept(TierReportMapper.toWire(result)));
    }

    public void controlledShutdown(ControlledShutdownRequest request, Consumer<ControlledShutdownResponse> answer) {
        controller.request(
                token -> new ClusterEvent.ControlledShutdownRequested(
                        token, request.getBrokerId(), request.getBrokerEpoch()),
                result -> answer.accept(ControllerMapper.shutdownProgress(result)));
    }

    public void allocateProducerIds(AllocateProducerIdsRequest request, Consumer<AllocateProducerIdsResponse> answer) {
        controller.request(
                token -> new ClusterEvent.ProducerIdsRequested(token, request.getBrokerId(), request.getBrokerEpoch()),
                result -> answer.accept(ControllerMapper.idsAllocated(result)));
    }
}
