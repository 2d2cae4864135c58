package io.tidemark.cli.serde;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The kinds of text whose order is not that of their characters: {@code 10:00:00.250Z} is after {@code 10:00:00Z}. Pure. */
enum Quantity {
    /** Bounded, because parsing a number takes quadratic time. Leading zeros make a code, which is text. */
    NUMBER("-?(0|[1-9]\\d{0,399})(\\.\\d{1,400})?([eE][+-]?\\d{1,4})?"),
    /** In UTC unless it has an offset. A date means its start. */
    TIMESTAMP("(\\d{4}-\\d\\d-\\d\\d)(?:[T ]([\\d:.]{5,18})(Z|[+-][\\d:]{2,5})?)?"),
    TIME_OF_DAY("\\d\\d:[\\d:.]{2,15}"),
    /** As in Protobuf's JSON. */
    DURATION("(-?\\d{1,12}(?:\\.\\d{1,9})?)s");

    private static final int NANO_DIGITS = 9;

    private final Pattern form;

    Quantity(String form) {
        this.form = Pattern.compile(form);
    }

    /** Whether the text has this kind's form but no value, as February 30 has. */
    boolean isImpossible(String text) {
        return form.matcher(text).matches() && measure(text) == null;
    }

    /** Times are in seconds. Null if the text is not of this kind. */
    @Nullable
    BigDecimal measure(String text) {
        Matcher parts = form.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        try {
            return switch (this) {
                case NUMBER -> new BigDecimal(text);
                case TIMESTAMP -> sinceEpoch(parts);
                case TIME_OF_DAY -> sinceMidnight(text);
                case DURATION -> new BigDecimal(parts.group(1));
            };
        } catch (DateTimeException e) {
            return null;
        }
    }

    private static BigDecimal sinceEpoch(Matcher parts) {
        ZoneOffset offset = ZoneOffset.of(Objects.requireNonNullElse(parts.group(3), "Z"));
        long midnight = LocalDate.parse(parts.group(1)).toEpochSecond(LocalTime.MIDNIGHT, offset);
        return BigDecimal.valueOf(midnight).add(sinceMidnight(Objects.requireNonNullElse(parts.group(2), "00:00")));
    }

    private static BigDecimal sinceMidnight(String time) {
        return BigDecimal.valueOf(LocalTime.parse(time).toNanoOfDay(), NANO_DIGITS);
    }
}
