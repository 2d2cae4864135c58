package io.tidemark.model;

import io.tidemark.text.internal.Escapes;
import java.util.regex.Pattern;

/**
 * Who calls: a name from a certificate, a SASL user or a token. {@code broker-<id>} is that broker; every other name is a client. A name
 * holds no control character and no mark that reorders text, so it is safe in a log; it may hold quotes, markup and slashes.
 */
public record Principal(String name) {
    /** In UTF-16 units. */
    public static final int MAX_LENGTH = 1024;

    private static final Pattern SIMPLE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.@ -]{0,63}");
    private static final Pattern BROKER = Pattern.compile("broker-(0|[1-9][0-9]{0,9})");

    /** Throws {@link IllegalArgumentException} for a name that would not be safe in a log, or stands for everybody. */
    public Principal {
        if (name.isBlank() || name.length() > MAX_LENGTH || name.equals(Acl.ANY) || !isPrintable(name)) {
            throw new IllegalArgumentException("a principal is 1 to " + MAX_LENGTH
                    + " characters without control characters, and is neither blank nor *");
        }
    }

    private static boolean isPrintable(String name) {
        return name.chars().allMatch(unit -> unit >= ' ' && unit <= '~')
                || (Escapes.printable(name).equals(name)
                        && name.codePoints().noneMatch(point -> Character.getType(point) == Character.SURROGATE));
    }

    /**
     * Whether it is a letter or digit, then up to 63 letters, digits, spaces or {@code _.@-}. The first two releases fail on every other
     * name, so a cluster stores one only from storage format 3 on.
     */
    public boolean isSimple() {
        return SIMPLE.matcher(name).matches();
    }

    /** The principal of that broker. */
    public static Principal ofBroker(int brokerId) {
        return new Principal("broker-" + brokerId);
    }

    /** Whether it is any broker's. */
    public boolean isBroker() {
        return isOfBroker(name);
    }

    static boolean isOfBroker(String name) {
        return name.startsWith("broker-") && BROKER.matcher(name).matches();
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
