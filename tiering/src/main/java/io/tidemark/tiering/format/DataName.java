package io.tidemark.tiering.format;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a part or a page.
 *
 * @param number counts the writer's parts and pages, so that no name ever stands for two contents
 */
public record DataName(long baseOffset, Writer writer, long number, boolean isPage) {
    private static final String PAGE_SUFFIX = ".page";
    private static final Pattern PATTERN = Pattern.compile("(\\d{20})-" + Writer.PATTERN + "-(\\d{12})(\\.page)?");

    /** Empty for a name that no broker writes. */
    static Optional<DataName> parse(String text) {
        Matcher match = PATTERN.matcher(text);
        try {
            return match.matches()
                    ? Optional.of(new DataName(
                            Long.parseLong(match.group(1)),
                            Writer.of(match, 2),
                            Long.parseLong(match.group(5)),
                            match.group(6) != null))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return Digits.padded(baseOffset, 20) + "-" + writer + "-" + Digits.padded(number, 12)
                + (isPage ? PAGE_SUFFIX : "");
    }
}
