package io.tidemark.kafka.wire;

/** A frame is not a valid request. The message names the cause and holds none of the frame's text. */
public final class MalformedRequestException extends RuntimeException {
    public MalformedRequestException(String cause) {
        super(cause, null, false, false);
    }
}
