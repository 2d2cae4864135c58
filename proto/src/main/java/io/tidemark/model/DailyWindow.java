package io.tidemark.model;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A part of each day in UTC, in whole minutes; it may span midnight.
 *
 * @param from its first minute
 * @param to the first minute after it; equal to {@code from} for the whole day
 */
public record DailyWindow(LocalTime from, LocalTime to) {
    /** The whole day. */
    public static final DailyWindow ALWAYS = new DailyWindow(LocalTime.MIDNIGHT, LocalTime.MIDNIGHT);

    private static final String TIME = "((?:[01]\\d|2[0-3]):[0-5]\\d)";
    private static final Pattern FORM = Pattern.compile(TIME + "-" + TIME);

    /** Reads what {@link #text} writes; throws {@link IllegalArgumentException} for anything else. */
    public static DailyWindow parse(String text) {
        if (text.isEmpty()) {
            return ALWAYS;
        }
        Matcher times = FORM.matcher(text);
        if (!times.matches() || times.group(1).equals(times.group(2))) {
            throw new IllegalArgumentException(
                    "a window must be two different times of day in UTC, such as 22:00-06:00");
        }
        return new DailyWindow(LocalTime.parse(times.group(1)), LocalTime.parse(times.group(2)));
    }

    /** Whether it never closes. */
    public boolean isAlways() {
        return from.equals(to);
    }

    /** Whether it is open at that wall time, in milliseconds since the epoch. */
    public boolean isOpen(long wallMs) {
        LocalTime now = LocalTime.ofInstant(Instant.ofEpochMilli(wallMs), ZoneOffset.UTC);
        return from.isBefore(to) ? !now.isBefore(from) && now.isBefore(to) : !now.isBefore(from) || now.isBefore(to);
    }

    /** Such as {@code 22:00-06:00}; empty for the whole day. */
    public String text() {
        return isAlways() ? "" : from + "-" + to;
    }
}
