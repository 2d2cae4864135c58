package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.mapping.DeleteRecordsMapper;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import io.tidemark.wire.v1.RemoveStraysRequest;
import io.tidemark.wire.v1.RemoveStraysResponse;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * What the admin calls have in common.
 *
 * @param attempt asks whoever decides once
 * @param absent what the caller is told if nobody could be asked
 * @param overtaken the answer of somebody who does not decide any more, but may have begun: the next attempt goes elsewhere
 * @param refusal makes an answer that says no
 * @param validateOnly whether no attempt changes anything, so that the outcome is never unknown
 */
record AdminOperation<Q, A>(
        Attempt<Q, A> attempt,
        ErrorCode absent,
        ErrorCode overtaken,
        BiFunction<ErrorCode, String, A> refusal,
        boolean validateOnly) {

    /** Deletes records at the partition's leader; to do it again does no harm. */
    static AdminOperation<DeleteRecordsRequest, DeleteRecordsResponse> deleteRecords(
            LeaderRoute leaders, boolean validateOnly) {
        return new AdminOperation<>(
                (request, timeout, answer) -> leaders.deleteRecords(request, validateOnly, timeout, answer),
                ErrorCode.LEADER_NOT_AVAILABLE,
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                DeleteRecordsMapper::refused,
                validateOnly);
    }

    /** Asks the controller what is assigned to this broker, and then removes here what is not. */
    static AdminOperation<RemoveStraysRequest, RemoveStraysResponse> removeStrays(AdminRoute route, StrayCalls strays) {
        Attempt<RemoveStraysRequest, RemoveStraysResponse> attempt = (request, timeout, answer) -> {
            route.forward(ControllerCalls.REMOVE_STRAYS, request, timeout, reply -> {
                if (reply instanceof Forwarded.Answered<RemoveStraysResponse> checked
                        && AdminMapper.error(checked.message()) == ErrorCode.NONE) {
                    strays.remove(
                            request,
                            checked.message().getAssignedPartitionsList(),
                            done -> answer.accept(new Forwarded.Answered<>(done)));
                } else {
                    answer.accept(
                            reply instanceof Forwarded.Unknown<RemoveStraysResponse> unknown
                                    ? new Forwarded.NotSent<>(unknown.reason())
                                    : reply);
                }
            });
            return () -> {};
        };
        return new AdminOperation<>(
                attempt,
                ErrorCode.NOT_CONTROLLER,
                ErrorCode.NOT_CONTROLLER,
                ControllerCalls.REMOVE_STRAYS::refusal,
                false);
    }

    /** The controller decides, and goes on with what it was asked, whoever still waits. */
    static <Q, A extends Message> AdminOperation<Q, A> ofController(ControllerCall<Q, A> call, AdminRoute route) {
        return new AdminOperation<>(
                (request, timeout, answer) -> {
                    route.forward(call, request, timeout, answer);
                    return () -> {};
                },
                ErrorCode.NOT_CONTROLLER,
                ErrorCode.NOT_CONTROLLER,
                call::refusal,
                call.kind().isValidation());
    }

    AdminOperation<Q, A> withAttempt(Attempt<Q, A> other) {
        return new AdminOperation<>(other, absent, overtaken, refusal, validateOnly);
    }

    /** One way to whoever decides. */
    @FunctionalInterface
    interface Attempt<Q, A> {
        /** @return for a caller that is gone */
        Cancellable send(Q request, Duration timeout, Consumer<Forwarded<A>> answer);
    }
}
