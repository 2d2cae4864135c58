package io.tidemark.cli.console.view;

import io.tidemark.cli.support.Output;

/** A state in words, for the template {@code status}. Its level chooses a symbol as well as a colour. */
public record Status(Level level, String text) {
    /** From the best to the worst. */
    public enum Level {
        GOOD,
        NEUTRAL,
        BUSY,
        WARNING,
        BAD
    }

    public static Status good(String text) {
        return new Status(Level.GOOD, text);
    }

    public static Status neutral(String text) {
        return new Status(Level.NEUTRAL, text);
    }

    public static Status busy(String text) {
        return new Status(Level.BUSY, text);
    }

    public static Status warning(String text) {
        return new Status(Level.WARNING, text);
    }

    public static Status bad(String text) {
        return new Status(Level.BAD, text);
    }

    /** The CSS class, and the id of the symbol. */
    public String style() {
        return Output.word(level);
    }
}
