package io.tidemark.model;

import java.util.regex.Pattern;

/** The rule for topic names, which is Kafka's. */
public final class TopicNames {
    private static final Pattern LEGAL = Pattern.compile("[a-zA-Z0-9._-]{1,249}");

    private TopicNames() {}

    /** 1 to 249 characters of {@code [a-zA-Z0-9._-]}, and neither {@code .} nor {@code ..}. */
    public static boolean isLegal(String name) {
        return LEGAL.matcher(name).matches() && !name.equals(".") && !name.equals("..");
    }
}
