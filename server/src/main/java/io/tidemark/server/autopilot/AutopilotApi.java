package io.tidemark.server.autopilot;

import io.tidemark.mapping.internal.AutopilotMapper;
import io.tidemark.model.Access;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Obstacle;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.Responder;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.wire.v1.DescribeAutopilotRequest;
import io.tidemark.wire.v1.DescribeAutopilotResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Serves {@code DescribeAutopilot} from the last round, so that a request costs the controller nothing. Thread-safe. */
public final class AutopilotApi {
    private final Supplier<Optional<AutopilotStatus>> status;

    AutopilotApi(Supplier<Optional<AutopilotStatus>> status) {
        this.status = status;
    }

    /** Needs DESCRIBE on the cluster, and on a topic to see its moves and obstacles. */
    public void describe(
            Caller caller, DescribeAutopilotRequest request, Responder<DescribeAutopilotResponse> responder)
            throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.DESCRIBE)));
        status.get()
                .ifPresentOrElse(
                        all -> responder.respond(
                                AutopilotMapper.toWire(shownTo(caller, all, request.getWithPlan())), ErrorCode.NONE),
                        () -> responder.respond(
                                Responses.withError(
                                        DescribeAutopilotResponse.getDefaultInstance(),
                                        ErrorCode.NOT_CONTROLLER,
                                        "the autopilot runs on the active controller, which this broker is not"),
                                ErrorCode.NOT_CONTROLLER));
    }

    private static AutopilotStatus shownTo(Caller caller, AutopilotStatus all, boolean withPlan) {
        Map<String, Boolean> known = new HashMap<>();
        Predicate<String> sees = topic -> known.computeIfAbsent(topic, caller::sees);
        return new AutopilotStatus(
                all.mode(),
                all.readAtMs(),
                all.holds(),
                all.duties().stream()
                        .map(duty -> caller.isRestricted() ? redacted(duty, sees) : duty)
                        .toList(),
                all.verdicts(),
                all.plan().stream()
                        .filter(each ->
                                withPlan && sees.test(each.move().partition().topic()))
                        .toList(),
                all.history());
    }

    private static DutyStatus redacted(DutyStatus duty, Predicate<String> sees) {
        List<Obstacle> visible = duty.obstacles().stream()
                .filter(each -> !each.topic().isEmpty() && sees.test(each.topic()))
                .toList();
        return new DutyStatus(duty.duty(), duty.state(), duty.reason(), duty.remedy(), duty.moves(), visible);
    }
}
