package io.tidemark.server.rpc;

import io.tidemark.model.TopicId;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The optional {@code topic_id} of clients' requests. */
final class TopicIdField {
    static final String MALFORMED = "topic_id must be empty or 32 hexadecimal digits";

    private static final int DIGITS = 32;

    private TopicIdField() {}

    static boolean isValid(String field) {
        for (int i = 0; i < field.length(); i++) {
            if (!HexFormat.isHexDigit(field.charAt(i))) {
                return false;
            }
        }
        return field.isEmpty() || field.length() == DIGITS;
    }

    /** The id in a valid field; null if it is empty. */
    static @Nullable TopicId parse(String field) {
        return field.isEmpty() ? null : TopicId.parse(field);
    }
}
