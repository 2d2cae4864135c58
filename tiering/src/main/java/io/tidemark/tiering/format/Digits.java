package io.tidemark.tiering.format;

/** The numbers in the names of objects. */
final class Digits {
    private Digits() {}

    /** As the format {@code %0Nd} gives it, without parsing a format for each name. */
    static String padded(long number, int width) {
        String text = Long.toString(number);
        String zeros = "0".repeat(Math.max(0, width - text.length()));
        return number < 0 ? "-" + zeros + text.substring(1) : zeros + text;
    }
}
