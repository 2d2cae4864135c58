package io.tidemark.cli.group;

import io.tidemark.cli.records.StartOffset;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.runtime.Clock;

/** What {@code --to} of {@code group seek} names. Pure. */
sealed interface SeekTarget {
    /** The same offset in every partition. */
    record Absolute(long offset) implements SeekTarget {}

    /** A distance from the committed offset. */
    record Shift(long records) implements SeekTarget {}

    /** A place that the partition's leader looks up. */
    record Position(LogPosition position) implements SeekTarget {}

    static SeekTarget parse(String text, Clock clock) {
        if (text.matches("[+-]\\d{1,18}")) {
            return new Shift(Long.parseLong(text));
        }
        String start = switch (text) {
            case "earliest" -> "start";
            case "latest" -> "end";
            default -> text.matches("\\d{4}-.*") ? "@" + text : text;
        };
        try {
            StartOffset place = StartOffset.parse(start, clock);
            LogPosition position = place.position();
            return position == null ? new Absolute(place.offset()) : new Position(position);
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--to must be earliest, latest, an offset, a shift such as -100, a time, or an age such as -5m, not \""
                            + text + "\"",
                    "for example: tidemark group seek billing --to 2026-03-01T10:00");
        }
    }
}
