package io.tidemark.cli.reassign;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.ReassignmentSpec;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads sizes, rates, brokers and partitions as operators type them. What cannot be read is a usage error. */
public final class Arguments {
    /** The throttle unless one is given. */
    public static final String DEFAULT_THROTTLE = "50MB";

    /** A lower throttle is more likely a mistaken unit than a wish. */
    static final long MIN_THROTTLE_BYTES_PER_SECOND = 1_000_000;

    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,6})?) ?(?:([kKMGT])(i)?)?(B|bit)");

    private Arguments() {}

    /** The unit is required, and {@code Mb} is refused: it is read both as bits and as bytes. */
    static long bytes(String text) {
        Matcher amount = AMOUNT.matcher(text);
        if (!amount.matches()) {
            throw expected("a number with a unit, such as 50MB, 1.5GiB or 400Mbit", text);
        }
        int power = amount.group(2) == null ? 0 : "KMGT".indexOf(amount.group(2).toUpperCase(Locale.ROOT)) + 1;
        double units = Double.parseDouble(amount.group(1)) * Math.pow(amount.group(3) == null ? 1000 : 1024, power);
        return Math.round(amount.group(4).equals("bit") ? units / Byte.SIZE : units);
    }

    /** Bytes per second, or {@link ReassignmentSpec#UNTHROTTLED} for {@code none}. */
    public static long throttle(String text) {
        if (text.equals("none")) {
            return ReassignmentSpec.UNTHROTTLED;
        }
        long rate = bytes(text.replaceFirst("/s$", ""));
        if (rate == 0) {
            throw expected("a throttle above 0, or none", text);
        }
        return rate;
    }

    static DailyWindow window(String text) {
        try {
            return DailyWindow.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage() + ", not \"" + text + "\"");
        }
    }

    static int number(String text) {
        if (!text.matches("\\d{1,9}")) {
            throw expected("a number", text);
        }
        return Integer.parseInt(text);
    }

    static List<Integer> brokers(String text) {
        if (!text.matches("\\d+(,\\d+)*")) {
            throw expected("broker ids separated by commas, such as 4,5", text);
        }
        return Arrays.stream(text.split(",", -1)).map(Arguments::number).toList();
    }

    /** One or more {@code KEY=VALUE}, each key once. */
    static <K, V> Map<K, V> pairs(List<String> words, String form, Function<String, K> key, Function<String, V> value) {
        Map<K, V> pairs = new LinkedHashMap<>();
        for (String word : words.isEmpty() ? List.of("") : words) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw expected(form, word);
            }
            if (pairs.put(key.apply(word.substring(0, equals)), value.apply(word.substring(equals + 1))) != null) {
                throw new CommandFailure(ExitCode.USAGE, word.substring(0, equals) + " is listed twice");
            }
        }
        return pairs;
    }

    static CommandFailure expected(String form, String text) {
        return new CommandFailure(ExitCode.USAGE, "expected " + form + ", not \"" + text + "\"");
    }
}
