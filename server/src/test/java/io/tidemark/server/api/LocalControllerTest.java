package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.MirrorChangeMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicConfigOptions;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.IsrChannel;
import io.tidemark.replication.partition.IsrProposal;
import io.tidemark.server.api.mapping.ControllerMapper;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.MirrorReportMapper;
import io.tidemark.server.api.mapping.TierReportMapper;
import io.tidemark.server.grpc.control.AdminMethods;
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
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.AlterMirrorRequest;
import io.tidemark.wire.v1.AlterMirrorResponse;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.AlterTopicResponse;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.DeleteTopicResponse;
import io.tidemark.wire.v1.MovePartitionsRequest;
import io.tidemark.wire.v1.MovePartitionsResponse;
import io.tidemark.wire.v1.TransferLeaderRequest;
import io.tidemark.wire.v1.TransferLeaderResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LocalControllerTest {
    private static final TopicId ID = new TopicId(3, 4);
    private static final TopicPartition PARTITION = new TopicPartition("a", 1);
    private static final IsrProposal PROPOSAL = new IsrProposal(
            ID,
            PARTITION,
            7,
            8,
            List.of(new IsrProposal.ProposedMember(1, 100), new IsrProposal.ProposedMember(2, 200)));

    private final List<ClusterEvent.Request> asked = new ArrayList<>();
    private Answer answer = new Answer.Done();
    private final LocalController controller = new LocalController(
            (request, to) -> {
                asked.add(request.apply(42));
                to.accept(answer);
            },
            new ManualClock(),
            new SeededRandomness(1));

    private <Q, A extends Message> void decide(MethodDescriptor<Q, A> method, Q request, Consumer<A> to) {
        controller.decide(AdminMethods.controllerCall(method).orElseThrow(), request, to);
    }

    @Test
    void shouldPassOnEveryChangeOfALinkButTheAdditionOfATopic() {
        TreeMap<Integer, Long> offsets = new TreeMap<>(Map.of(0, 0L, 1, 7L));
        UUID source = new UUID(-1, 2);
        MirrorLink.Scope scope = MirrorLink.Scope.of("a.*");
        for (MirrorChange change : List.of(
                new MirrorChange.CreateLink(new MirrorLink("old", "id", scope, 5, true)),
                new MirrorChange.AlterLink("old", Optional.of(scope), OptionalLong.empty(), Optional.empty()),
                new MirrorChange.AlterLink("old", Optional.empty(), OptionalLong.of(0), Optional.of(false)),
                new MirrorChange.DeleteLink("old"),
                new MirrorChange.Resume("old", List.of(), true),
                new MirrorChange.Restart("old", "a", offsets),
                new MirrorChange.Truncate("old", "a", offsets, Optional.empty()),
                new MirrorChange.Truncate("old", "a", offsets, Optional.of(source), new TreeMap<>(Map.of(0, 99L))),
                new MirrorChange.Switch("old", List.of("b", "a"), true),
                new MirrorChange.Reverse("old", "a", source, offsets, new TreeMap<>(Map.of(0, 98L))))) {
            assertThat(alter(MirrorChangeMapper.toWire(change, true))).isEmpty();
            assertThat((ClusterEvent.MirrorRequested) asked.remove(0))
                    .extracting(ClusterEvent.MirrorRequested::change, ClusterEvent.MirrorRequested::effect)
                    .containsExactly(change, ClusterEvent.Effect.SAID);
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MirrorChangeMapper.toWire(
                        new MirrorChange.AddTopic("old", "a", source, 1, new TreeMap<>()), false));
    }

    @Test
    void shouldRefuseABadPatternTooManyOfThemAndAnUnknownChangeWithoutTheController() {
        AlterMirrorRequest.Builder request = AlterMirrorRequest.newBuilder().setLink("old");
        assertThat(alter(request.build())).contains("no change");
        request.getCreateLinkBuilder().setName("old").getScopeBuilder().addGroups("(");
        assertThat(alter(request.build())).contains("\"(\"", "RE2");
        request.getAlterLinkBuilder().getScopeBuilder().addAllTopics(Collections.nCopies(501, "a"));
        assertThat(alter(request.build())).contains("500 patterns");
        request.getReverseBuilder().setSourceTopicId("x");
        assertThat(alter(request.build())).contains("source_topic_id");
        assertThat(asked).isEmpty();
    }

    /** Returns the message of the response. */
    private String alter(AlterMirrorRequest request) {
        List<AlterMirrorResponse> got = new ArrayList<>();
        decide(AdminServiceGrpc.getAlterMirrorMethod(), request, got::add);
        return got.get(0).getErrorMessage();
    }

    @Test
    void shouldPassOnTheReportsOfMirrorsThatItKnows() {
        List<MirrorReport> reports = Stream.<MirrorReport.Request>of(
                        new MirrorReport.Stop("why"),
                        new MirrorReport.RaiseEpoch(3),
                        new MirrorReport.StartAt(9, 4),
                        new MirrorReport.ResetDone(0),
                        new MirrorReport.CaughtUp(5))
                .map(request -> new MirrorReport(ID, new TopicPartition("a", 1), 2, request))
                .toList();
        var request = MirrorReportMapper.toWire(1, reports).toBuilder();
        request.addReportsBuilder();

        controller.reportMirrors(
                request.build(),
                response -> assertThat(response.getErrorValue()).isZero());

        assertThat(asked).containsExactly(new ClusterEvent.MirrorsReported(42, reports));
    }

    @Test
    void shouldPassOnTheReportsOfTiers() {
        List<TierReport> reports = List.of(new TierReport(ID, new TopicPartition("t", 3), 5, 1L << 40, true));
        List<Integer> errors = new ArrayList<>();
        answer = new Answer.Done();

        controller.reportTiers(TierReportMapper.toWire(1, reports), response -> errors.add(response.getErrorValue()));

        assertThat(asked).containsExactly(new ClusterEvent.TiersReported(42, reports));
        assertThat(errors).containsExactly(0);
    }

    @Test
    void shouldCreateATopicUnderAFreshId() {
        // given
        List<CreateTopicResponse> got = new ArrayList<>();
        answer = new Answer.TopicCreated(ID);
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName("a")
                .setPartitions(3)
                .setReplicationFactor(2)
                .putConfigs("min.insync.replicas", "2")
                .build();

        // when
        decide(AdminServiceGrpc.getCreateTopicMethod(), request, got::add);
        decide(AdminServiceGrpc.getCreateTopicMethod(), request, got::add);

        // then
        ClusterEvent.TopicCreationRequested first = (ClusterEvent.TopicCreationRequested) asked.get(0);
        ClusterEvent.TopicCreationRequested second = (ClusterEvent.TopicCreationRequested) asked.get(1);
        assertThat(first.token()).isEqualTo(42);
        assertThat(first.spec().name()).isEqualTo("a");
        assertThat(first.spec().partitions()).isEqualTo(3);
        assertThat(first.spec().replicationFactor()).isEqualTo(2);
        assertThat(first.spec().configs()).containsEntry("min.insync.replicas", "2");
        assertThat(first.topicId()).isNotEqualTo(second.topicId());
        assertThat(got.get(0).getTopicId()).isEqualTo(ID.toString());
        assertThat(ErrorCodes.fromWire(got.get(0).getError())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void shouldPassARefusalOnWithItsText() {
        // given
        List<DeleteTopicResponse> got = new ArrayList<>();
        answer = new Answer.Refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic b");

        // when
        decide(
                AdminServiceGrpc.getDeleteTopicMethod(),
                DeleteTopicRequest.newBuilder().setName("b").build(),
                got::add);

        // then
        assertThat(((ClusterEvent.TopicDeletionRequested) asked.get(0)).topic()).isEqualTo("b");
        assertThat(ErrorCodes.fromWire(got.get(0).getError())).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(got.get(0).getErrorMessage()).isEqualTo("no topic b");
    }

    @Test
    void shouldAlterATopic() {
        // given
        List<AlterTopicResponse> got = new ArrayList<>();
        answer = new Answer.TopicConfigs(new TreeMap<>(Map.of("retention.ms", "7")));
        AlterTopicRequest request = AlterTopicRequest.newBuilder()
                .setName("a")
                .putSet("retention.ms", "7")
                .addUnset("segment.bytes")
                .setValidateOnly(true)
                .build();

        // when
        decide(AdminServiceGrpc.getAlterTopicMethod(), request, got::add);

        // then
        assertThat(asked)
                .containsExactly(new ClusterEvent.TopicConfigsRequested(
                        42,
                        "a",
                        new TreeMap<>(Map.of("retention.ms", "7")),
                        new TreeSet<>(List.of("segment.bytes")),
                        ClusterEvent.Effect.SAID));
        assertThat(got.get(0).getConfigsMap()).containsExactly(Map.entry("retention.ms", "7"));
    }

    @Test
    void shouldTakeTheNewerOptionsOnlyInTheCallThatOlderControllersRefuse() {
        List<AlterTopicResponse> got = new ArrayList<>();
        answer = new Answer.TopicConfigs(new TreeMap<>());
        AlterTopicRequest request = AlterTopicRequest.newBuilder()
                .setName("a")
                .setReplaceAll(true)
                .putAppend("k", "v")
                .build();

        decide(AdminServiceGrpc.getAlterTopicMethod(), request, got::add);
        decide(AdminServiceGrpc.getReconfigureTopicMethod(), request, got::add);

        assertThat(got).extracting(AdminMapper::error).containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.NONE);
        var options = new TopicConfigOptions(true, false, new TreeMap<>(Map.of("k", "v")), new TreeMap<>());
        assertThat(asked)
                .containsExactly(new ClusterEvent.TopicConfigsRequested(
                        42, "a", new TreeMap<>(), new TreeSet<>(), ClusterEvent.Effect.APPLIED, options));
    }

    @Test
    void shouldMovePartitionsWithAResultForEach() {
        List<MovePartitionsResponse> got = new ArrayList<>();
        var unknown = new Answer.Refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "unknown");
        answer = new Answer.MoveResults(List.of(Optional.empty(), Optional.of(unknown)));
        MovePartitionsRequest.Builder request = MovePartitionsRequest.newBuilder();
        request.addTargetsBuilder().addReplicas(3).getPartitionBuilder().setTopic("a");
        request.addTargetsBuilder().getPartitionBuilder().setTopic("b");

        decide(AdminServiceGrpc.getMovePartitionsMethod(), request.build(), got::add);

        assertThat(((ClusterEvent.MovesRequested) asked.get(0)).targets())
                .containsExactly(
                        new PartitionTarget(new TopicPartition("a", 0), List.of(3)),
                        new PartitionTarget(new TopicPartition("b", 0), List.of()));
        assertThat(got.get(0).getResultsList())
                .extracting(AdminMapper::error)
                .containsExactly(ErrorCode.NONE, unknown.error());
    }

    @Test
    void shouldTransferALeader() {
        // given
        List<TransferLeaderResponse> got = new ArrayList<>();
        answer = new Answer.LeaderTransferred(9);
        TransferLeaderRequest request = TransferLeaderRequest.newBuilder()
                .setPartition(io.tidemark.wire.v1.TopicPartition.newBuilder()
                        .setTopic("a")
                        .setPartition(1))
                .setToBroker(2)
                .build();

        // when
        decide(AdminServiceGrpc.getTransferLeaderMethod(), request, got::add);

        // then
        assertThat(asked).containsExactly(new ClusterEvent.LeaderTransferRequested(42, PARTITION, 2));
        assertThat(got.get(0).getLeaderEpoch()).isEqualTo(9);
    }

    @Test
    void shouldRefuseMalformedRequestsBeforeTheyReachTheController() {
        // given
        List<TransferLeaderResponse> transfers = new ArrayList<>();
        List<ProposeIsrResponse> proposals = new ArrayList<>();
        List<ReportDamageResponse> damages = new ArrayList<>();

        // when
        controller.reportDamage(
                ReportDamageRequest.newBuilder().setTopic("a").setTopicId("xyz").build(), damages::add);
        decide(AdminServiceGrpc.getTransferLeaderMethod(), TransferLeaderRequest.getDefaultInstance(), transfers::add);
        controller.proposeIsr(
                ProposeIsrRequest.newBuilder().setTopic("a").setTopicId("xyz").build(), proposals::add);

        // then
        assertThat(asked).isEmpty();
        assertThat(ErrorCodes.fromWire(transfers.get(0).getError())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(ErrorCodes.fromWire(proposals.get(0).getError())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(ErrorCodes.fromWire(damages.get(0).getError())).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void shouldCarryAProposalThereAndTheStateBack() {
        // given
        PartitionState state = new PartitionState(
                ID,
                PARTITION,
                1,
                7,
                9,
                List.of(1, 2),
                List.of(new Member(1, 5)),
                List.of(new Member(2, 6)),
                1,
                3,
                Movement.NONE);
        answer = new Answer.IsrState(state);
        List<ProposeIsrResponse> got = new ArrayList<>();

        // when
        controller.proposeIsr(ControllerMapper.toWire(1, 100, PROPOSAL), got::add);

        // then
        ClusterEvent.IsrProposed event = (ClusterEvent.IsrProposed) asked.get(0);
        assertThat(event.proposerId()).isEqualTo(1);
        assertThat(event.proposerEpoch()).isEqualTo(100);
        assertThat(event.proposal())
                .isEqualTo(new io.tidemark.coordination.cluster.IsrProposal(
                        ID,
                        PARTITION,
                        7,
                        8,
                        List.of(
                                new io.tidemark.coordination.cluster.IsrProposal.ProposedMember(1, 100),
                                new io.tidemark.coordination.cluster.IsrProposal.ProposedMember(2, 200))));
        assertThat(ControllerMapper.fromWire(PROPOSAL, got.get(0))).isEqualTo(new IsrChannel.Answer.State(state));
    }

    @Test
    void shouldAnswerABatchInOrderAndRefuseProposalsOfOtherBrokers() {
        answer = new Answer.Refused(ErrorCode.NOT_CONTROLLER, "not here");
        List<ProposeIsrsResponse> got = new ArrayList<>();
        ProposeIsrsRequest batch = ProposeIsrsRequest.newBuilder()
                .setBrokerId(1)
                .addProposals(ControllerMapper.toWire(1, 100, PROPOSAL))
                .addProposals(ControllerMapper.toWire(2, 200, PROPOSAL))
                .build();

        controller.proposeIsrs(batch, got::add);
        controller.proposeIsrs(ProposeIsrsRequest.getDefaultInstance(), got::add);

        assertThat(asked).hasSize(1);
        assertThat(got).hasSize(2);
        assertThat(got.get(0).getResultsList())
                .containsExactly(
                        ControllerMapper.isrRefused(ErrorCode.NOT_CONTROLLER),
                        ControllerMapper.isrRefused(ErrorCode.INVALID_REQUEST));
    }

    @Test
    void shouldGiveAProposalWithoutAStateNoAnswer() {
        // given
        answer = new Answer.Refused(ErrorCode.NOT_CONTROLLER, "not here");
        List<ProposeIsrResponse> got = new ArrayList<>();

        // when
        controller.proposeIsr(ControllerMapper.toWire(1, 100, PROPOSAL), got::add);

        // then
        assertThat(ControllerMapper.fromWire(PROPOSAL, got.get(0)))
                .isEqualTo(new IsrChannel.Answer.Failed(ErrorCode.NOT_CONTROLLER));
        assertThat(ControllerMapper.fromWire(PROPOSAL, ProposeIsrResponse.getDefaultInstance()))
                .isEqualTo(new IsrChannel.Answer.Failed(ErrorCode.UNKNOWN_SERVER_ERROR));
    }

    @Test
    void shouldCarryShutdownsAndProducerIds() {
        // given
        List<ControlledShutdownResponse> shutdowns = new ArrayList<>();
        List<AllocateProducerIdsResponse> blocks = new ArrayList<>();

        // when
        answer = new Answer.ShutdownProgress(List.of(PARTITION));
        controller.controlledShutdown(
                ControlledShutdownRequest.newBuilder()
                        .setBrokerId(1)
                        .setBrokerEpoch(100)
                        .build(),
                shutdowns::add);
        answer = new Answer.ProducerIdBlock(5_000, 1_000);
        controller.allocateProducerIds(
                AllocateProducerIdsRequest.newBuilder()
                        .setBrokerId(1)
                        .setBrokerEpoch(100)
                        .build(),
                blocks::add);

        // then
        assertThat(asked)
                .containsExactly(
                        new ClusterEvent.ControlledShutdownRequested(42, 1, 100),
                        new ClusterEvent.ProducerIdsRequested(42, 1, 100));
        assertThat(ControllerMapper.fromWire(shutdowns.get(0)).remaining()).containsExactly(PARTITION);
        assertThat(ControllerMapper.fromWire(blocks.get(0)).first()).isEqualTo(5_000);
        assertThat(ControllerMapper.fromWire(blocks.get(0)).count()).isEqualTo(1_000);
    }

    @Test
    void shouldCallAnAnswerToAnotherQuestionAServerError() {
        // given
        List<CreateTopicResponse> got = new ArrayList<>();
        answer = new Answer.LeaderTransferred(1);

        // when
        decide(AdminServiceGrpc.getCreateTopicMethod(), CreateTopicRequest.getDefaultInstance(), got::add);

        // then
        assertThat(ErrorCodes.fromWire(got.get(0).getError())).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    }
}
