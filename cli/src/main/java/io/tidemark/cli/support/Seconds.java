package io.tidemark.cli.support;

import io.tidemark.core.config.Quantities;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a length of time such as {@code 10s}, {@code 5m} or {@code 2h} as seconds, which a bare number is too. */
public final class Seconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        // No lambdas: Java archives none of a class that implements an interface of picocli.
        Duration time =
                Quantities.time(text.matches("\\d+") ? text + "s" : text).orElse(null);
        if (time == null || time.toMillisPart() != 0) {
            throw new TypeConversionException("expected a time such as 10s, 5m or 2h, not \"" + text + "\"");
        }
        if (time.toSeconds() > Integer.MAX_VALUE) {
            throw new TypeConversionException(text + " is too long");
        }
        return (int) time.toSeconds();
    }
}
