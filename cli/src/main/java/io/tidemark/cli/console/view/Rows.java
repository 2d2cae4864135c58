package io.tidemark.cli.console.view;

import io.tidemark.cli.console.web.Request;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/** For tables whose rows are named by users' text. */
public final class Rows {
    private Rows() {}

    /** For an element's {@code id}: the same for the same names, and free of their characters. */
    public static String id(String... names) {
        return UUID.nameUUIDFromBytes(String.join("\0", names).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Whether one of the names contains the parameter {@code q}, in any case. */
    public static boolean isFound(Request request, String... names) {
        String wanted = request.text("q").strip().toLowerCase(Locale.ROOT);
        return Stream.of(names).anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(wanted));
    }
}
