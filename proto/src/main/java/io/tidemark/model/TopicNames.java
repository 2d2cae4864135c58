package io.tidemark.model;

import java.util.regex.Pattern;

/** The rule for topic names, which is Kafka's. */
public final class TopicNames {
    /** The topic that stores consumer groups and their offsets. */
    public static final String OFFSETS = "__consumer_offsets";

    /** The topic that stores the state of transactions. */
    public static final String TRANSACTIONS = "__transaction_state";

    private static final Pattern LEGAL = Pattern.compile("[a-zA-Z0-9._-]{1,249}");

    private TopicNames() {}

    /** Whether only brokers may create and write the topic. Other names that start with {@code __} are ordinary. */
    public static boolean isInternal(String name) {
        return name.equals(OFFSETS) || name.equals(TRANSACTIONS);
    }

    /** 1 to 249 characters of {@code [a-zA-Z0-9._-]}, and neither {@code .} nor {@code ..}. */
    public static boolean isLegal(String name) {
        return LEGAL.matcher(name).matches() && !name.equals(".") && !name.equals("..");
    }
}
