package io.tidemark.tiering.format;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a claim or a manifest. The manifest with the highest name is the head.
 *
 * @param number 0 for the writer's claim; its manifests count from 1
 */
public record MetaName(Writer writer, long number) implements Comparable<MetaName> {
    private static final Pattern PATTERN = Pattern.compile(Writer.PATTERN + "-(\\d{12})");

    public static MetaName claim(Writer writer) {
        return new MetaName(writer, 0);
    }

    /** Empty for a name that no broker writes. */
    static Optional<MetaName> parse(String text) {
        Matcher match = PATTERN.matcher(text);
        try {
            return match.matches()
                    ? Optional.of(new MetaName(Writer.of(match, 1), Long.parseLong(match.group(4))))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    public boolean isClaim() {
        return number == 0;
    }

    public MetaName next() {
        return new MetaName(writer, number + 1);
    }

    @Override
    public int compareTo(MetaName other) {
        int byWriter = writer.compareTo(other.writer);
        return byWriter != 0 ? byWriter : Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return writer + "-" + Digits.padded(number, 12);
    }
}
