package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Removes the topics that the caller may not describe from the response. */
record RedactingResponder<A extends Message>(Caller caller, Responder<A> next) implements Responder<A> {
    @Override
    @SuppressWarnings("unchecked") // A redacted message keeps its type.
    public void respond(A response, ErrorCode error) {
        Map<String, Boolean> visible = new HashMap<>();
        TopicRedaction redaction = new TopicRedaction(topic -> visible.computeIfAbsent(topic, caller::sees));
        next.respond((A) redaction.apply(response), error);
    }

    @Override
    public Duration timeLeft(Duration otherwise) {
        return next.timeLeft(otherwise);
    }

    @Override
    public boolean isWanted() {
        return next.isWanted();
    }

    @Override
    public boolean isStopping() {
        return next.isStopping();
    }

    @Override
    public void whenGone(Runnable action) {
        next.whenGone(action);
    }

    @Override
    public void fail(Failure failure, String reason) {
        next.fail(failure, reason);
    }

    @Override
    public void fail(Throwable cause) {
        next.fail(cause);
    }
}
