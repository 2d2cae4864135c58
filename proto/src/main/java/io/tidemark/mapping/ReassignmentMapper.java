package io.tidemark.mapping;

import io.tidemark.model.DailyWindow;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicId;
import io.tidemark.wire.v1.AlterReassignmentRequest;
import io.tidemark.wire.v1.PlannedMove;
import io.tidemark.wire.v1.ReassignmentsResponse;
import io.tidemark.wire.v1.StartReassignmentRequest;
import java.util.List;

/** Reassignments between values and messages. */
public final class ReassignmentMapper {
    private ReassignmentMapper() {}

    /** The request that starts it. */
    public static StartReassignmentRequest.Builder toWire(ReassignmentSpec spec) {
        return StartReassignmentRequest.newBuilder()
                .setId(spec.id())
                .setOwner(spec.owner())
                .setThrottleBytesPerSecond(spec.throttleBytesPerSecond())
                .setBatchSize(spec.batchSize())
                .setMovesPerBroker(spec.movesPerBroker())
                .setWindow(spec.window().text())
                .addAllMoves(
                        spec.moves().stream().map(ReassignmentMapper::planned).toList());
    }

    /** The request that does it, without an id. */
    public static AlterReassignmentRequest.Builder toWire(ReassignmentAction action) {
        AlterReassignmentRequest.Builder wire = AlterReassignmentRequest.newBuilder();
        AlterReassignmentRequest.NoArgument plain = AlterReassignmentRequest.NoArgument.getDefaultInstance();
        return switch (action) {
            case ReassignmentAction.Pause _ -> wire.setPause(plain);
            case ReassignmentAction.HardPause _ -> wire.setHardPause(plain);
            case ReassignmentAction.Resume _ -> wire.setResume(plain);
            case ReassignmentAction.Cancel _ -> wire.setCancel(plain);
            case ReassignmentAction.Throttle throttle -> wire.setThrottleBytesPerSecond(throttle.bytesPerSecond());
            case ReassignmentAction.CancelMove move -> wire.setCancelMove(AdminMapper.toWire(move.partition()));
        };
    }

    /** The controller's answer. */
    public static ReassignmentsResponse toWire(List<ReassignmentStatus> reassignments) {
        ReassignmentsResponse.Builder wire = ReassignmentsResponse.newBuilder();
        for (ReassignmentStatus each : reassignments) {
            ReassignmentsResponse.Reassignment.Builder status = wire.addReassignmentsBuilder()
                    .setId(each.id())
                    .setOwner(each.owner())
                    .setState(ReassignmentsResponse.State.valueOf("STATE_" + each.state()))
                    .setThrottleBytesPerSecond(each.throttleBytesPerSecond())
                    .setBatchSize(each.batchSize())
                    .setMovesPerBroker(each.movesPerBroker())
                    .setWindow(each.window().text())
                    .setBlockedSinceMs(each.blockedSinceMs())
                    .setDuty(each.duty())
                    .setReason(each.reason())
                    .setEndedAtMs(each.endedAtMs())
                    .setAcceptedAtMs(each.acceptedAtMs());
            for (ReassignmentStatus.Move move : each.moves()) {
                status.addMovesBuilder()
                        .setMove(planned(move.move()))
                        .setStep(ReassignmentsResponse.Step.valueOf("STEP_" + move.step()))
                        .setReason(move.reason());
            }
        }
        return wire.build();
    }

    /** What is asked for; whether it can be done is the controller's to say. */
    public static ReassignmentSpec fromWire(StartReassignmentRequest wire) {
        return new ReassignmentSpec(
                wire.getId(),
                wire.getOwner(),
                wire.getThrottleBytesPerSecond(),
                wire.getBatchSize(),
                wire.getMovesPerBroker(),
                DailyWindow.parse(wire.getWindow()),
                wire.getMovesList().stream().map(ReassignmentMapper::move).toList());
    }

    /** What is to be done. */
    public static ReassignmentAction fromWire(AlterReassignmentRequest wire) {
        return switch (wire.getActionCase()) {
            case PAUSE -> new ReassignmentAction.Pause();
            case HARD_PAUSE -> new ReassignmentAction.HardPause();
            case RESUME -> new ReassignmentAction.Resume();
            case CANCEL -> new ReassignmentAction.Cancel();
            case THROTTLE_BYTES_PER_SECOND -> new ReassignmentAction.Throttle(wire.getThrottleBytesPerSecond());
            case CANCEL_MOVE -> new ReassignmentAction.CancelMove(AdminMapper.fromWire(wire.getCancelMove()));
            case ACTION_NOT_SET -> throw new IllegalArgumentException("an action is required");
        };
    }

    /** What an answer without an error says. */
    public static List<ReassignmentStatus> fromWire(ReassignmentsResponse wire) {
        return wire.getReassignmentsList().stream()
                .map(ReassignmentMapper::status)
                .toList();
    }

    private static ReassignmentStatus status(ReassignmentsResponse.Reassignment wire) {
        return new ReassignmentStatus(
                wire.getId(),
                wire.getOwner(),
                NewerConstants.constant(wire.getState(), ReassignmentStatus.State.BLOCKED),
                wire.getThrottleBytesPerSecond(),
                wire.getBatchSize(),
                wire.getMovesPerBroker(),
                DailyWindow.parse(wire.getWindow()),
                wire.getAcceptedAtMs(),
                wire.getBlockedSinceMs(),
                wire.getMovesList().stream()
                        .map(each -> new ReassignmentStatus.Move(
                                move(each.getMove()),
                                NewerConstants.constant(each.getStep(), ReassignmentStatus.Step.BLOCKED),
                                each.getReason()))
                        .toList(),
                wire.getDuty(),
                wire.getReason(),
                wire.getEndedAtMs());
    }

    /** The message of one move. */
    public static PlannedMove planned(PartitionMove move) {
        return PlannedMove.newBuilder()
                .setTopicId(move.topicId().toString())
                .setPartition(AdminMapper.toWire(move.partition()))
                .setPartitionEpoch(move.partitionEpoch())
                .addAllOrigin(move.from())
                .addAllTarget(move.to())
                .build();
    }

    /** One move; throws {@link IllegalArgumentException} if it is malformed. */
    public static PartitionMove move(PlannedMove wire) {
        return new PartitionMove(
                TopicId.parse(wire.getTopicId()),
                AdminMapper.fromWire(wire.getPartition()),
                wire.getPartitionEpoch(),
                wire.getOriginList(),
                wire.getTargetList());
    }
}
