package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.wire.v1.DeleteTopicResponse;
import java.time.Duration;

/**
 * One admin call on its way to whoever decides, the controller or a partition's leader: tried again while there is none or no
 * answer, until shortly before the caller's own deadline. Its steps follow each other, so it needs no lock.
 *
 * <p>If every attempt certainly did nothing the caller is told so (NOT_CONTROLLER, LEADER_NOT_AVAILABLE); if one may have been
 * carried out, the call fails as TIMED_OUT, which means "outcome unknown". A refusal after such an attempt says so, for
 * the refusal may be the attempt's own effect (a topic that exists already).
 */
final class AdminCall<Q, A extends Message> {
    private static final Duration WITHOUT_DEADLINE = Duration.ofSeconds(30);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);
    /** Left to carry the answer to the caller. */
    private static final Duration RESERVE = Duration.ofMillis(50);

    private final AdminOperation<Q, A> operation;
    private final Q request;
    private final Responder<A> responder;
    private final Scheduler scheduler;

    private Duration pause = FIRST_PAUSE;
    private Duration leftWithoutDeadline = WITHOUT_DEADLINE;
    private boolean mayBeDone;

    AdminCall(AdminOperation<Q, A> operation, Q request, Responder<A> responder, Scheduler scheduler) {
        this.operation = operation;
        this.request = request;
        this.responder = responder;
        this.scheduler = scheduler;
    }

    void attempt() {
        if (responder.isWanted()) {
            Cancellable underWay = operation.attempt().send(request, timeLeft(), this::onReply);
            responder.whenGone(underWay::cancel);
        }
    }

    private void onReply(Forwarded<A> reply) {
        if (reply instanceof Forwarded.Answered<A> answered) {
            A message = answered.message();
            if (AdminMapper.error(message) != operation.overtaken()) {
                finish(message);
                return;
            }
            // One that is deposed answers so for what it had begun.
            mayBeDone = !operation.validateOnly();
            again(AdminMapper.errorMessage(message));
        } else if (reply instanceof Forwarded.NotSent<A> notSent) {
            again(notSent.reason());
        } else if (reply instanceof Forwarded.Unknown<A> unknown) {
            mayBeDone = !operation.validateOnly();
            again(unknown.reason());
        }
    }

    private void finish(A message) {
        ErrorCode error = AdminMapper.error(message);
        if (mayBeDone && message instanceof DeleteTopicResponse && error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            // The topic is gone, which is all that a deletion promises.
            @SuppressWarnings("unchecked") // A is that type
            A deleted = (A) DeleteTopicResponse.getDefaultInstance();
            responder.respond(deleted, ErrorCode.NONE);
            return;
        }
        boolean ownEffect = mayBeDone && error != ErrorCode.NONE;
        String text =
                AdminMapper.errorMessage(message) + " (an earlier attempt of this call may have been carried out)";
        responder.respond(ownEffect ? operation.refusal().apply(error, text) : message, error);
    }

    private void again(String reason) {
        Duration wait = pause;
        if (responder.isStopping()) {
            if (mayBeDone) {
                responder.fail(Responder.Failure.STOPPED_IN_DOUBT, "the broker is stopping; the outcome is unknown");
            } else {
                responder.fail(Responder.Failure.SHUTTING_DOWN, "the broker is stopping");
            }
        } else if (timeLeft().minus(wait).compareTo(RESERVE) > 0) {
            pause = shorter(pause.multipliedBy(2), LONGEST_PAUSE);
            leftWithoutDeadline = leftWithoutDeadline.minus(wait);
            scheduler.schedule(wait, this::attempt);
        } else if (mayBeDone) {
            responder.fail(Responder.Failure.TIMED_OUT, "timed out, outcome unknown: " + reason);
        } else {
            responder.respond(operation.refusal().apply(operation.absent(), reason), operation.absent());
        }
    }

    private Duration timeLeft() {
        return responder.timeLeft(leftWithoutDeadline);
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
