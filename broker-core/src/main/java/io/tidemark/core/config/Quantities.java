package io.tidemark.core.config;

import io.tidemark.model.ClosestName;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Times and sizes with units. They become plain numbers where they enter, because the first release reads nothing else. A key's name
 * says what it counts. Pure.
 */
public final class Quantities {
    private static final Pattern WITH_UNIT = Pattern.compile("([0-9]{1,19}) ?([A-Za-z]+)");

    /** Lower case only: 6M may mean months. */
    private static final Map<String, Long> MILLIS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    /** Without K, M and G, which are powers of 1000 in some programs and of 1024 in others. */
    private static final Map<String, Long> BYTES = Map.of(
            "b", 1L,
            "kb", 1_000L,
            "mb", 1_000_000L,
            "gb", 1_000_000_000L,
            "tb", 1_000_000_000_000L,
            "kib", 1L << 10,
            "mib", 1L << 20,
            "gib", 1L << 30,
            "tib", 1L << 40);

    private static final Map<String, Long> MILLIS_BY_SUFFIX =
            Map.of("ms", 1L, "seconds", 1_000L, "minutes", 60_000L, "hours", 3_600_000L);
    private static final List<String> LONG_SUFFIXES = List.of("seconds", "minutes", "hours", "bytes", "messages");
    private static final Pattern OTHER_SUFFIX =
            Pattern.compile("ms|[smhd]|secs?|mins?|hrs?|days?|weeks?|[kmgt]i?b(ytes?)?");

    private Quantities() {}

    /** The value as a number in the key's own unit. Any other text is returned as it is, for the key to accept or refuse. */
    public static String plain(String key, String text) {
        Matcher value = WITH_UNIT.matcher(text.trim());
        if (!value.matches()) {
            return text;
        }
        Long factor = isSize(key)
                ? BYTES.get(value.group(2).toLowerCase(Locale.ROOT))
                : millisPerUnit(key) > 0 ? MILLIS.get(value.group(2)) : null;
        if (factor == null) {
            return text;
        }
        BigInteger[] number = new BigInteger(value.group(1))
                .multiply(BigInteger.valueOf(factor))
                .divideAndRemainder(BigInteger.valueOf(Math.max(1, millisPerUnit(key))));
        return number[1].signum() == 0 ? number[0].toString() : text;
    }

    /** Reads a whole number with a unit of time, such as {@code 90s}; empty for any other text, or beyond a long of milliseconds. */
    public static Optional<Duration> time(String text) {
        Matcher value = WITH_UNIT.matcher(text);
        Long factor = value.matches() ? MILLIS.get(value.group(2)) : null;
        if (factor == null) {
            return Optional.empty();
        }
        BigInteger millis = new BigInteger(value.group(1)).multiply(BigInteger.valueOf(factor));
        return millis.bitLength() < Long.SIZE ? Optional.of(Duration.ofMillis(millis.longValue())) : Optional.empty();
    }

    /** Reads a whole number of bytes, alone or with a unit such as {@code MiB}; empty for any other text. */
    public static Optional<BigInteger> size(String text) {
        return Optional.of(plain(".bytes", text))
                .filter(number -> number.matches("[0-9]+"))
                .map(BigInteger::new);
    }

    /** The end of an error about a value that seems to have a unit; otherwise empty. */
    static String hint(String key, String text) {
        if (!text.trim().matches("[0-9][0-9.,]* ?[A-Za-z]+")) {
            return "";
        }
        if (isSize(key)) {
            return "; a size is a whole number, alone or with B, kB, MB, GB, TB, KiB, MiB, GiB or TiB";
        }
        return millisPerUnit(key) > 0 ? "; a time is a whole number, alone or with ms, s, m, h or d" : "";
    }

    /** The milliseconds that 1 stands for in that key; 0 if it is not a time. */
    static long millisPerUnit(String key) {
        return MILLIS_BY_SUFFIX.getOrDefault(key.substring(key.lastIndexOf('.') + 1), 0L);
    }

    /** The unit that a name ends in, even if it is mistyped; empty if it has none. */
    static String unitOfName(String name) {
        String last = name.replaceFirst("(?s)^.*[._-]", "").toLowerCase(Locale.ROOT);
        return OTHER_SUFFIX.matcher(last).matches()
                ? last
                : ClosestName.of(last, LONG_SUFFIXES).orElse("");
    }

    private static boolean isSize(String key) {
        return key.contains(".bytes") || key.endsWith(".buffer.size") || key.endsWith(".throttled.rate");
    }
}
