package io.tidemark.cli.support;

import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a length of time such as {@code 10s}, {@code 5m} or {@code 2h} as seconds, which a bare number is too. */
public final class Seconds implements ITypeConverter<Integer> {
    private static final Pattern TIME = Pattern.compile("(\\d{1,10})([smh]?)");

    @Override
    public Integer convert(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            throw new TypeConversionException("expected a time such as 10s, 5m or 2h, not \"" + text + "\"");
        }
        TimeUnit unit = switch (time.group(2)) {
            case "h" -> TimeUnit.HOURS;
            case "m" -> TimeUnit.MINUTES;
            default -> TimeUnit.SECONDS;
        };
        long seconds = unit.toSeconds(Long.parseLong(time.group(1)));
        if (seconds > Integer.MAX_VALUE) {
            throw new TypeConversionException(text + " is too long");
        }
        return (int) seconds;
    }
}
