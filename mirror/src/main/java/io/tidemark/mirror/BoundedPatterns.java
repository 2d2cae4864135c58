package io.tidemark.mirror;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.regex.Matcher;

/** Compiles a user's regular expression (RE2 syntax) in bounded time and memory. Pure. */
public final class BoundedPatterns {
    public static final int MAX_LENGTH = 4096;
    public static final int MAX_INSTRUCTIONS = 5000;

    private static final int MAX_ESTIMATE = 100_000;
    private static final java.util.regex.Pattern REPEAT =
            java.util.regex.Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,(?=\\d))?(\\d+),?}");

    private BoundedPatterns() {}

    /** @throws IllegalArgumentException with a message that does not quote the expression */
    public static Pattern compile(String regex) {
        require(regex.length() <= MAX_LENGTH, "is longer than " + MAX_LENGTH + " characters");
        String tooComplex = "is too complex; use fewer or smaller counted repetitions";
        require(estimate(regex) <= MAX_ESTIMATE, tooComplex);
        try {
            Pattern pattern = Pattern.compile(regex);
            require(pattern.programSize() <= MAX_INSTRUCTIONS, tooComplex);
            return pattern;
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("the pattern is not valid RE2 syntax: " + e.getDescription(), e);
        } catch (StackOverflowError e) {
            // RE2/J compiles recursively.
            throw new IllegalArgumentException("the pattern is nested too deeply", e);
        }
    }

    /**
     * RE2/J expands counted repetitions without a limit, so nested ones exhaust the heap while it compiles. This overestimates the
     * expansion: it assumes that each repeated group contains the whole expression.
     */
    private static double estimate(String regex) {
        double atoms = regex.length();
        double copies = 1;
        Matcher repeat = REPEAT.matcher(regex);
        while (repeat.find()) {
            double count = Math.max(1, Double.parseDouble(repeat.group(2)));
            if (repeat.group(1) == null) {
                atoms += count;
            } else {
                copies *= count;
            }
        }
        return atoms * copies;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException("the pattern " + problem);
        }
    }
}
