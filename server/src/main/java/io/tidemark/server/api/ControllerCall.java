package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Randomness;
import io.tidemark.server.api.mapping.ControllerMapper;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * One admin call that the controller decides: a row of {@link ControllerCalls}.
 *
 * @param event what the request is to the controller
 * @param response what the controller's answer is to the caller
 */
public record ControllerCall<Q, A extends Message>(
        AdminRequest<Q, A> kind, EventMapper<Q> event, Function<Answer, A> response) {
    /**
     * What the controller, being pure, must be told.
     *
     * @param nowMs wall time, milliseconds since 1970
     */
    public record Context(long nowMs, Randomness randomness) {}

    /** From a request to its event. */
    @FunctionalInterface
    public interface EventMapper<Q> {
        /**
         * Reads a request.
         *
         * @return makes the event from its token, on the controller's loop: must not throw
         * @throws IllegalArgumentException if the request is malformed; the caller is told the message
         */
        LongFunction<ClusterEvent.Request> read(Q request, Context context);
    }

    /** A call that is answered by {@code expected} or refused. */
    static <Q, A extends Message, R extends Answer> ControllerCall<Q, A> of(
            AdminRequest<Q, A> kind, EventMapper<Q> event, Class<R> expected, Function<R, A> response) {
        return new ControllerCall<>(kind, event, answer -> {
            if (expected.isInstance(answer)) {
                return response.apply(expected.cast(answer));
            }
            Answer.Refused refused = ControllerMapper.refused(answer);
            return kind.error(refused.error(), refused.message());
        });
    }

    /** Asks a controller, unless the request is malformed. Never blocks; answers exactly once, on any thread. */
    public void ask(ControllerPort controller, Q request, Context context, Consumer<A> answer) {
        LongFunction<ClusterEvent.Request> asked;
        try {
            asked = event.read(request, context);
        } catch (IllegalArgumentException e) {
            answer.accept(refusal(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
            return;
        }
        controller.request(asked, decided -> answer.accept(response.apply(decided)));
    }

    public A refusal(ErrorCode error, String message) {
        return response.apply(new Answer.Refused(error, message));
    }
}
