package io.tidemark.cli.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.PointInTime;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.core.config.Quantities;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where to begin reading, as {@code -o} says it: {@code start}, {@code end}, an offset, {@code @TIME} or {@code -AGE}.
 *
 * <p>TIME is milliseconds since 1970 or ISO-8601, with a zone or in UTC, down to a day ({@code 2026-03-01}); AGE is a number
 * and one of ms, s, m, h, d ({@code -5m}, also {@code @-5m}). Pure.
 *
 * @param position asked of the broker; null if the offset is given
 * @param offset the offset that is given, else -1
 */
public record StartOffset(@Nullable LogPosition position, long offset) {
    static final String USAGE = "start, end, an offset, @TIME (ISO-8601 or epoch milliseconds), or an age such as -5m";

    private static final Pattern OFFSET = Pattern.compile("\\d{1,19}");
    private static final Pattern AGE = Pattern.compile("@?-(\\d{1,9}[a-z]+)");
    private static final Pattern EPOCH_MS = Pattern.compile("@(\\d{1,18})");

    /** Reads what {@code -o} was given; the command fails before anybody is asked if it means nothing. */
    public static StartOffset parse(String text, Clock clock) {
        if (text.equals("start")) {
            return new StartOffset(LogPosition.EARLIEST, -1);
        }
        if (text.equals("end")) {
            return new StartOffset(LogPosition.LATEST, -1);
        }
        Matcher age = AGE.matcher(text);
        if (age.matches()) {
            Duration before = Quantities.time(age.group(1)).orElseThrow(() -> refused(text));
            return atTime(clock.wallMs() - before.toMillis());
        }
        Matcher epoch = EPOCH_MS.matcher(text);
        if (epoch.matches()) {
            return atTime(Long.parseLong(epoch.group(1)));
        }
        if (text.startsWith("@")) {
            return atTime(instant(text.substring(1)));
        }
        if (OFFSET.matcher(text).matches()) {
            return offset(text);
        }
        throw refused(text);
    }

    /** The offset that this stands for in each partition. A given offset is not checked against the log. */
    public SortedMap<TopicPartition, Long> offsetsIn(
            Consumer consumer, List<TopicPartition> partitions, Duration timeout) {
        if (position != null) {
            return consumer.offsetsAt(partitions, position, timeout);
        }
        SortedMap<TopicPartition, Long> same = new TreeMap<>();
        partitions.forEach(each -> same.put(each, offset));
        return same;
    }

    private static StartOffset offset(String text) {
        try {
            return new StartOffset(null, Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw refused(text);
        }
    }

    private static StartOffset atTime(long timestampMs) {
        return new StartOffset(LogPosition.atTime(Math.max(0, timestampMs)), -1);
    }

    private static long instant(String text) {
        try {
            return PointInTime.parseIso(text);
        } catch (DateTimeException e) {
            throw refused("@" + text);
        }
    }

    private static CommandFailure refused(String text) {
        return new CommandFailure(
                ExitCode.USAGE,
                "-o must be " + USAGE + ", not \"" + text + "\"",
                "tidemark consume TOPIC -o start reads from the beginning");
    }
}
