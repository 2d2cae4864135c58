package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.kafka.common.AdminErrors;
import java.util.Comparator;
import java.util.stream.Stream;

/** Fails one part of an admin request, or all of it. The message is meant for the client. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final KafkaError error;

    Refusal(KafkaError error, String message) {
        super(Responses.brief(message), null, false, false);
        this.error = error;
    }

    KafkaError error() {
        return error;
    }

    /** The label for the request metrics, which count in Tidemark's codes. */
    ErrorCode outcome() {
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
                ErrorCode.AUTHORIZATION_FAILED;
            case UNKNOWN_TOPIC_ID -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            default ->
                Stream.of(ErrorCode.values())
                        .filter(code -> AdminErrors.ofTopic(code) == error)
                        .min(Comparator.comparing(code -> !code.name().equals(error.name())))
                        .orElse(ErrorCode.INVALID_REQUEST);
        };
    }
}
