package io.tidemark.model;

import java.util.regex.Pattern;

/** Who calls: the common name of a certificate. {@code broker-<id>} is that broker; every other name is a client. */
public record Principal(String name) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.@ -]{0,63}");
    private static final Pattern BROKER = Pattern.compile("broker-(0|[1-9][0-9]{0,9})");

    /** Throws {@link IllegalArgumentException} for a name that would not be safe in a log. */
    public Principal {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a principal is a letter or digit, then up to 63 letters, digits, spaces or _.@-");
        }
    }

    /** The principal of that broker. */
    public static Principal ofBroker(int brokerId) {
        return new Principal("broker-" + brokerId);
    }

    /** Whether it is any broker's. */
    public boolean isBroker() {
        return BROKER.matcher(name).matches();
    }

    /** Whether it is that broker's. */
    public boolean isBroker(int brokerId) {
        return name.equals("broker-" + brokerId);
    }

    @Override
    public String toString() {
        return name;
    }
}
