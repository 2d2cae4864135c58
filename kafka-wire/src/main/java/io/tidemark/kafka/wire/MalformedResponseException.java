package io.tidemark.kafka.wire;

/** A frame is not a valid response. The message names the cause and holds none of the frame's text. */
public final class MalformedResponseException extends RuntimeException {
    MalformedResponseException(String cause) {
        super(cause, null, false, false);
    }
}
