package io.tidemark.server.api.mapping;

import io.tidemark.model.TopicId;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The optional {@code topic_id} of clients' requests. */
public final class TopicIdField {
    public static final String MALFORMED = "topic_id must be empty or 32 hexadecimal digits";

    private static final int DIGITS = 32;

    private TopicIdField() {}

    public static boolean isValid(String field) {
        for (int i = 0; i < field.length(); i++) {
            if (!HexFormat.isHexDigit(field.charAt(i))) {
                return false;
            }
        }
        return field.isEmpty() || field.length() == DIGITS;
    }

    /** The id in a valid field; null if it is empty. */
    public static @Nullable TopicId parse(String field) {
        return field.isEmpty() ? null : TopicId.parse(field);
    }
}
