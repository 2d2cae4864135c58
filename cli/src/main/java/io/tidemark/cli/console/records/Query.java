package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.records.StartOffset;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PointInTime;
import io.tidemark.cli.support.Units;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.Isolation;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.runtime.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a search looks for.
 *
 * @param partition null for all
 * @param start the lowest offset that is wanted
 */
record Query(
        String topic,
        @Nullable Integer partition,
        From from,
        StartOffset start,
        Filter filter,
        Decoders decoders,
        Isolation isolation) {
    /** Matches on a page, and those that a live tail keeps. */
    static final int MAX_MATCHES = 50;

    /** Of each field, in characters. */
    static final int MAX_FIELD_LENGTH = 1_024;

    /** The fields of the form, which are also the parameters of the page. */
    static final List<String> FIELDS = List.of(
            "topic",
            "partition",
            "from",
            "offset",
            "time",
            "key",
            "header",
            "text",
            "field",
            Decoders.KEYS,
            Decoders.VALUES,
            "uncommitted");

    /** The values of the field {@code from}. */
    enum From {
        NEWEST,
        START,
        OFFSET,
        TIME,
        TAIL,
        /** Only the record at the offset. */
        RECORD;

        /** Without that field, an offset or a time says what is meant. Empty if the value is unknown. */
        static Optional<From> of(Request request) {
            if (request.flag("from")) {
                return Stream.of(values())
                        .filter(each -> Output.word(each).equals(request.text("from")))
                        .findFirst();
            }
            if (request.flag("offset")) {
                return Optional.of(OFFSET);
            }
            return Optional.of(request.flag("time") ? TIME : NEWEST);
        }
    }

    /** @throws CommandFailure that names the field that is wrong */
    static Query of(Request request, Decoders decoders, Clock clock) {
        for (String field : FIELDS) {
            if (request.text(field).length() > MAX_FIELD_LENGTH) {
                throw invalid(field + " has more than " + Units.count(MAX_FIELD_LENGTH) + " characters");
            }
        }
        From from = From.of(request)
                .orElseThrow(() -> invalid(
                        "from must be newest, start, offset, time, tail or record, not " + request.text("from")));
        return new Query(
                request.required("topic"),
                from == From.RECORD || !request.text("partition").isBlank() ? partition(request) : null,
                from,
                start(request, from, clock),
                Filter.of(request.text("key"), request.text("header"), request.text("text"), request.text("field")),
                decoders,
                request.flag("uncommitted") ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED);
    }

    private static Integer partition(Request request) {
        long number = request.number("partition", -1);
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw invalid("partition must be the number of a partition, not \"" + request.text("partition") + "\"");
        }
        return (int) number;
    }

    private static StartOffset start(Request request, From from, Clock clock) {
        return switch (from) {
            case NEWEST, START, TAIL -> new StartOffset(LogPosition.EARLIEST, -1);
            case TIME -> time(request.text("time").strip(), clock);
            case OFFSET, RECORD -> {
                long offset = request.number("offset", -1);
                if (offset < 0) {
                    throw invalid("offset must be a whole number from 0, not \"" + request.text("offset") + "\"");
                }
                yield new StartOffset(null, offset);
            }
        };
    }

    /** As for {@code consume -o}, where the @ is optional and a time may be copied from the page. */
    private static StartOffset time(String text, Clock clock) {
        try {
            return StartOffset.parse((text.startsWith("@") ? "" : "@") + PointInTime.withoutSpaces(text), clock);
        } catch (CommandFailure e) {
            throw invalid("time must be an age such as -5m, a time such as 2026-03-01 10:00 (UTC unless it has a zone),"
                    + " or milliseconds since 1970, not \"" + text + "\"");
        }
    }

    private static CommandFailure invalid(String message) {
        return new CommandFailure(ExitCode.USAGE, message);
    }

    /**
     * By what needs no decoding. Timestamps need not rise with offsets, so records from before the wanted time may follow the first that is
     * not.
     */
    boolean mayMatch(LogRecord record) {
        boolean isTooOld = from == From.TIME
                && record.timestampMs() != RecordBatchBuilder.NO_TIMESTAMP
                && record.timestampMs()
                        < Objects.requireNonNull(start.position()).timestampMs();
        return !isTooOld && filter.matchesHeaders(record);
    }

    /** For records that are known to match. */
    Query unfiltered() {
        StartOffset earliest = new StartOffset(LogPosition.EARLIEST, -1);
        return new Query(topic, partition, From.START, earliest, Filter.of("", "", "", ""), decoders, isolation);
    }

    boolean isNewestFirst() {
        return from == From.NEWEST || from == From.TAIL;
    }

    Match.Limits previews() {
        return from == From.RECORD ? Match.Limits.ALONE : Match.Limits.IN_A_LIST;
    }
}
