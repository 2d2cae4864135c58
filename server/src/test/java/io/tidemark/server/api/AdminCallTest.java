package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.grpc.FakeCall;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.server.grpc.control.AdminMethods;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.DeleteTopicResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AdminCallTest {
    private static final ControllerCall<CreateTopicRequest, CreateTopicResponse> CREATE =
            AdminMethods.controllerCall(AdminServiceGrpc.getCreateTopicMethod()).orElseThrow();
    private static final Forwarded<CreateTopicResponse> CREATED = new Forwarded.Answered<>(
            CreateTopicResponse.newBuilder().setTopicId("id").build());
    private static final Forwarded<CreateTopicResponse> EXISTS =
            new Forwarded.Answered<>(CREATE.refusal(ErrorCode.TOPIC_ALREADY_EXISTS, "topic a exists"));
    private static final Forwarded<CreateTopicResponse> DEPOSED =
            new Forwarded.Answered<>(CREATE.refusal(ErrorCode.NOT_CONTROLLER, "not the controller"));
    private static final Forwarded<CreateTopicResponse> NOBODY = new Forwarded.NotSent<>("no controller is known");
    private static final Forwarded<CreateTopicResponse> LOST = new Forwarded.Unknown<>("connection broke");

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final FakeCall<CreateTopicResponse> call = new FakeCall<>();
    private final Route route = new Route();

    /** Answers attempts by a script, the last line of it for ever. */
    private static final class Route implements AdminRoute {
        private final Deque<Forwarded<?>> script = new ArrayDeque<>();
        private int attempts;

        @SuppressWarnings("unchecked") // The script fits the call.
        @Override
        public <Q, A extends Message> void forward(
                ControllerCall<Q, A> call, Q request, Duration timeout, Consumer<Forwarded<A>> answer) {
            attempts++;
            answer.accept((Forwarded<A>) (script.size() > 1 ? script.remove() : script.element()));
        }
    }

    private void run(Forwarded<CreateTopicResponse> first, Forwarded<CreateTopicResponse> then) {
        route.script.add(first);
        route.script.add(then);
        RequestMeters meters = new RequestMeters(new SimpleMeterRegistry(), scheduler.clock());
        UnaryResponder<CreateTopicResponse> caller = new UnaryResponder<>(call, meters.of("CreateTopic"));
        new AdminCall<>(
                        AdminOperation.ofController(CREATE, route),
                        CreateTopicRequest.getDefaultInstance(),
                        caller,
                        scheduler)
                .attempt();
        scheduler.advance(Duration.ofMinutes(2));
    }

    private ErrorCode answeredError() {
        assertThat(call.sent).hasSize(1);
        assertThat(call.completed).isTrue();
        return ErrorCodes.fromWire(call.sent.get(0).getError());
    }

    @Test
    void shouldPassTheControllersAnswerOn() {
        run(CREATED, CREATED);
        assertThat(answeredError()).isEqualTo(ErrorCode.NONE);
        assertThat(route.attempts).isEqualTo(1);
    }

    @Test
    void shouldTryAgainUntilThereIsAController() {
        run(NOBODY, CREATED);
        assertThat(answeredError()).isEqualTo(ErrorCode.NONE);
        assertThat(route.attempts).isEqualTo(2);
    }

    @Test
    void shouldPassARefusalOnAsItIsWhenNothingCameBefore() {
        run(NOBODY, EXISTS);
        assertThat(answeredError()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(call.sent.get(0).getErrorMessage()).isEqualTo("topic a exists");
    }

    @Test
    void shouldSayThatARefusalMayBeItsOwnEffectAfterALostAttempt() {
        run(LOST, EXISTS);
        assertThat(answeredError()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(call.sent.get(0).getErrorMessage())
                .isEqualTo("topic a exists (an earlier attempt of this call may have been carried out)");
    }

    @Test
    void shouldSayCertainlyNotDoneWhenNobodyWasEverAsked() {
        run(NOBODY, NOBODY);
        assertThat(answeredError()).isEqualTo(ErrorCode.NOT_CONTROLLER);
        assertThat(call.sent.get(0).getErrorMessage()).isEqualTo("no controller is known");
    }

    @Test
    void shouldFailWithOutcomeUnknownWhenAnAttemptMayHaveBeenCarriedOut() {
        run(DEPOSED, NOBODY);
        assertThat(call.sent).isEmpty();
        assertThat(((StatusRuntimeException) call.error).getStatus().getCode())
                .isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void shouldSpaceItsAttempts() {
        run(NOBODY, NOBODY);
        // 20 ms doubling to 500 ms within 30 s
        assertThat(route.attempts).isBetween(50, 70);
    }

    @Test
    void shouldStopWhenTheCallerIsGone() {
        // given
        route.script.add(NOBODY);
        RequestMeters meters = new RequestMeters(new SimpleMeterRegistry(), scheduler.clock());
        UnaryResponder<CreateTopicResponse> caller = new UnaryResponder<>(call, meters.of("CreateTopic"));
        AdminCall<CreateTopicRequest, CreateTopicResponse> admin = new AdminCall<>(
                AdminOperation.ofController(CREATE, route), CreateTopicRequest.getDefaultInstance(), caller, scheduler);
        admin.attempt();

        // when
        call.cancel();
        scheduler.advance(Duration.ofMinutes(2));

        // then
        assertThat(route.attempts).isEqualTo(1);
        assertThat(scheduler.size()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, NONE", "false, UNKNOWN_TOPIC_OR_PARTITION"})
    void shouldTakeAMissingTopicAsDeletedOnlyAfterALostAttempt(boolean lost, ErrorCode expected) {
        // given
        var delete = AdminMethods.controllerCall(AdminServiceGrpc.getDeleteTopicMethod())
                .orElseThrow();
        route.script.add(lost ? LOST : NOBODY);
        route.script.add(new Forwarded.Answered<>(delete.refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic")));
        FakeCall<DeleteTopicResponse> deletion = new FakeCall<>();
        RequestMeters meters = new RequestMeters(new SimpleMeterRegistry(), scheduler.clock());
        var caller = new UnaryResponder<>(deletion, meters.of("DeleteTopic"));

        // when
        var operation = AdminOperation.ofController(delete, route);
        new AdminCall<>(operation, DeleteTopicRequest.getDefaultInstance(), caller, scheduler).attempt();
        scheduler.advance(Duration.ofSeconds(1));

        // then
        assertThat(deletion.sent)
                .extracting(sent -> ErrorCodes.fromWire(sent.getError()))
                .containsExactly(expected);
    }
}
