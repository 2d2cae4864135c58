package io.tidemark.server.api.mapping;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.tidemark.model.ErrorCode;
import io.tidemark.wire.v1.LeaderHint;

/** Parts that several responses have in common. */
public final class Responses {
    private static final int LONGEST_TEXT = 500;

    private Responses() {}

    /**
     * Shortens a text that may quote a request. A gRPC status travels in headers, of which clients accept 8 KiB, and a larger one
     * costs a client its connection.
     */
    public static String brief(String text) {
        return text.length() <= LONGEST_TEXT ? text : text.substring(0, LONGEST_TEXT) + "...";
    }

    /** The response with its fields {@code error} and {@code error_message} set. */
    @SuppressWarnings("unchecked") // A message's builder builds that message's type.
    public static <A extends Message> A withError(A response, ErrorCode error, String message) {
        Descriptor type = response.getDescriptorForType();
        return (A) response.toBuilder()
                .setField(
                        type.findFieldByName("error"), ErrorCodes.toWire(error).getValueDescriptor())
                .setField(type.findFieldByName("error_message"), brief(message))
                .build();
    }

    public static LeaderHint leaderHint(int leader, int leaderEpoch) {
        return LeaderHint.newBuilder()
                .setLeaderId(leader)
                .setLeaderEpoch(leaderEpoch)
                .build();
    }
}
