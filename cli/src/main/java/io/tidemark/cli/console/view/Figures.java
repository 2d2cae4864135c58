package io.tidemark.cli.console.view;

import io.tidemark.cli.support.Units;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Numbers on a page, beside those of {@link Units}. */
public final class Figures {
    /** In place of a figure that is not known. */
    public static final String UNKNOWN = "–";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Figures() {}

    /** 2026-03-01 10:00:00 UTC. */
    public static String time(long epochMs) {
        return TIME.format(Instant.ofEpochMilli(epochMs));
    }

    /** 1.5 kB/s. */
    public static String bytesPerSecond(double rate) {
        return Units.bytes(Math.round(rate)) + "/s";
    }

    /** 0.5/s, 1,234/s. */
    public static String perSecond(double rate) {
        return (rate > 0 && rate < 10 ? String.format(Locale.ROOT, "%.1f", rate) : Units.count(Math.round(rate)))
                + "/s";
    }

    /** 1 topic, 2,000 topics. */
    public static String count(long count, String noun) {
        return Units.count(count) + " " + noun + (count == 1 ? "" : "s");
    }
}
