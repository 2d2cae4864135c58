package io.tidemark.mapping.internal;

import io.tidemark.mapping.ReassignmentMapper;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.AdvisedMove;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Obstacle;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.wire.v1.AutopilotDecision;
import io.tidemark.wire.v1.AutopilotDuty;
import io.tidemark.wire.v1.AutopilotDutyStatus;
import io.tidemark.wire.v1.AutopilotHold;
import io.tidemark.wire.v1.AutopilotMode;
import io.tidemark.wire.v1.AutopilotMove;
import io.tidemark.wire.v1.AutopilotObstacle;
import io.tidemark.wire.v1.AutopilotState;
import io.tidemark.wire.v1.AutopilotVerdict;
import io.tidemark.wire.v1.AutopilotVerdictKind;
import io.tidemark.wire.v1.DescribeAutopilotResponse;
import java.util.EnumSet;
import java.util.Locale;

/** The autopilot's status, between values and messages. A constant has the same name in both, after a prefix. Pure. */
public final class AutopilotMapper {
    private static final String MODE = "AUTOPILOT_MODE_";
    private static final String DUTY = "AUTOPILOT_DUTY_";
    private static final String STATE = "AUTOPILOT_STATE_";
    private static final String KIND = "AUTOPILOT_VERDICT_KIND_";

    private AutopilotMapper() {}

    /** The response with this status. */
    public static DescribeAutopilotResponse toWire(AutopilotStatus status) {
        DescribeAutopilotResponse.Builder wire = DescribeAutopilotResponse.newBuilder()
                .setMode(AutopilotMode.valueOf(MODE + status.mode().name()))
                .setReadAtMs(status.readAtMs());
        for (Hold hold : status.holds()) {
            wire.addHoldsBuilder()
                    .setKind(hold.kind())
                    .setEverything(hold.everything())
                    .setReason(hold.reason())
                    .setRemedy(hold.remedy());
        }
        for (DutyStatus duty : status.duties()) {
            wire.addDutiesBuilder()
                    .setDuty(AutopilotDuty.valueOf(DUTY + duty.duty().name()))
                    .setState(AutopilotState.valueOf(STATE + duty.state().name()))
                    .setReason(duty.reason())
                    .setRemedy(duty.remedy())
                    .setMoves(duty.moves())
                    .addAllObstacles(duty.obstacles().stream()
                            .map(AutopilotMapper::obstacle)
                            .toList());
        }
        for (Verdict verdict : status.verdicts()) {
            wire.addVerdictsBuilder()
                    .setBrokerId(verdict.brokerId())
                    .setKind(AutopilotVerdictKind.valueOf(KIND + verdict.kind().name()))
                    .setDemoted(verdict.demoted())
                    .setReason(verdict.reason());
        }
        for (AdvisedMove move : status.plan()) {
            wire.addPlanBuilder()
                    .setMove(ReassignmentMapper.planned(move.move()))
                    .setSizeBytes(move.sizeBytes())
                    .setReason(move.reason());
        }
        for (Decision decision : status.history()) {
            wire.addHistoryBuilder()
                    .setAtMs(decision.atMs())
                    .setEndedAtMs(decision.endedAtMs())
                    .setAction(decision.action())
                    .setSubject(decision.subject())
                    .setReason(decision.reason())
                    .setOutcome(decision.outcome());
        }
        return wire.build();
    }

    /**
     * Leaves out the duties and verdicts that only a later version knows.
     *
     * @throws IllegalArgumentException for an unknown mode or state, or a malformed move
     */
    public static AutopilotStatus fromWire(DescribeAutopilotResponse wire) {
        return new AutopilotStatus(
                constant(Mode.class, MODE, wire.getMode()),
                wire.getReadAtMs(),
                wire.getHoldsList().stream().map(AutopilotMapper::hold).toList(),
                wire.getDutiesList().stream()
                        .filter(duty -> duty.getDuty() != AutopilotDuty.UNRECOGNIZED)
                        .map(AutopilotMapper::duty)
                        .toList(),
                wire.getVerdictsList().stream()
                        .filter(verdict -> verdict.getKind() != AutopilotVerdictKind.UNRECOGNIZED)
                        .map(AutopilotMapper::verdict)
                        .toList(),
                wire.getPlanList().stream().map(AutopilotMapper::move).toList(),
                wire.getHistoryList().stream().map(AutopilotMapper::decision).toList());
    }

    private static Hold hold(AutopilotHold wire) {
        return new Hold(wire.getKind(), wire.getEverything(), wire.getReason(), wire.getRemedy());
    }

    private static DutyStatus duty(AutopilotDutyStatus wire) {
        return new DutyStatus(
                constant(Duty.class, DUTY, wire.getDuty()),
                constant(State.class, STATE, wire.getState()),
                wire.getReason(),
                wire.getRemedy(),
                wire.getMoves(),
                wire.getObstaclesList().stream()
                        .map(each -> new Obstacle(each.getTopic(), each.getText()))
                        .toList());
    }

    private static AutopilotObstacle obstacle(Obstacle obstacle) {
        return AutopilotObstacle.newBuilder()
                .setTopic(obstacle.topic())
                .setText(obstacle.text())
                .build();
    }

    private static Verdict verdict(AutopilotVerdict wire) {
        return new Verdict(
                wire.getBrokerId(),
                constant(Verdict.Kind.class, KIND, wire.getKind()),
                wire.getDemoted(),
                wire.getReason());
    }

    private static AdvisedMove move(AutopilotMove wire) {
        return new AdvisedMove(ReassignmentMapper.move(wire.getMove()), wire.getSizeBytes(), wire.getReason());
    }

    private static Decision decision(AutopilotDecision wire) {
        return new Decision(
                wire.getAtMs(),
                wire.getEndedAtMs(),
                wire.getAction(),
                wire.getSubject(),
                wire.getReason(),
                wire.getOutcome());
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String prefix, Enum<?> wire) {
        return EnumSet.allOf(type).stream()
                .filter(each -> wire.name().equals(prefix + each.name()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "this version does not know its " + type.getSimpleName().toLowerCase(Locale.ROOT)));
    }
}
