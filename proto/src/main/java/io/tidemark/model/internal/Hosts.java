package io.tidemark.model.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hosts of ACLs: {@code *}, an IP address, or a range in CIDR notation. Pure: no name is ever looked up. */
public final class Hosts {
    private static final String ANY = "*";
    private static final int MAX_LENGTH = 255;
    private static final Pattern IPV4 = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})");
    private static final Pattern IPV6 = Pattern.compile("\\p{XDigit}*:[\\p{XDigit}:.]+");
    private static final Pattern RANGE = Pattern.compile("([^/]+)/(\\d{1,3})");

    private Hosts() {}

    /** Throws {@link IllegalArgumentException} for what Kafka would not store either, and for what is too long. */
    public static void requireStorable(String host) {
        if (host.isEmpty() || host.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("a host has 1 to " + MAX_LENGTH + " characters; * stands for all");
        }
        if (host.contains("/") && rangeBits(host).isEmpty()) {
            throw new IllegalArgumentException("a range of hosts is written as 10.0.0.0/8 or 2001:db8::/32");
        }
    }

    /** Whether any caller could have that host. As in Kafka, a single address is compared as text. */
    public static boolean canMatch(String host) {
        return host.equals(ANY)
                || rangeBits(host).isPresent()
                || address(host).filter(host::equals).isPresent();
    }

    /** An IP address in the form that callers have it; empty if the text is none. */
    public static Optional<String> address(String text) {
        return parse(text).map(InetAddress::getHostAddress);
    }

    /** The family and the bits of a caller's address, which begin with the {@link #rangeBits} of each range that holds it. */
    public static Optional<String> bits(String address) {
        int scope = address.indexOf('%');
        return parse(scope < 0 ? address : address.substring(0, scope)).map(Hosts::bits);
    }

    /** The family and the fixed bits of a range; empty if the text is none. */
    public static Optional<String> rangeBits(String host) {
        Matcher range = RANGE.matcher(host);
        if (!range.matches()) {
            return Optional.empty();
        }
        int length = 1 + Integer.parseInt(range.group(2));
        return parse(range.group(1))
                .map(Hosts::bits)
                // Java reads ::ffff:10.0.0.0 as IPv4, for which the length was not meant.
                .filter(bits -> length <= bits.length() && bits.startsWith("6") == host.contains(":"))
                .map(bits -> bits.substring(0, length));
    }

    private static String bits(InetAddress address) {
        byte[] bytes = address.getAddress();
        StringBuilder bits = new StringBuilder(bytes.length == 4 ? "4" : "6");
        for (byte each : bytes) {
            for (int bit = 7; bit >= 0; bit--) {
                bits.append((each >> bit) & 1);
            }
        }
        return bits.toString();
    }

    private static Optional<InetAddress> parse(String text) {
        try {
            Matcher four = IPV4.matcher(text);
            if (!four.matches()) {
                // In brackets it is never taken for a name.
                return IPV6.matcher(text).matches()
                        ? Optional.of(InetAddress.getByName("[" + text + "]"))
                        : Optional.empty();
            }
            byte[] bytes = new byte[4];
            for (int i = 0; i < bytes.length; i++) {
                int part = Integer.parseInt(four.group(i + 1));
                if (part > 255) {
                    return Optional.empty();
                }
                bytes[i] = (byte) part;
            }
            return Optional.of(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
