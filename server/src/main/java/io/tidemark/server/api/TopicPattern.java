package io.tidemark.server.api;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;

/** Matches a client's regular expression (RE2 syntax) against whole names of topics or transactional ids, in bounded time and memory. Pure. */
final class TopicPattern {
    static final int MAX_LENGTH = 4096;
    static final int MAX_INSTRUCTIONS = 5000;
    /** Instructions times characters of all names: the worst case of RE2. */
    static final long MAX_STEPS = 1_000_000_000;

    private static final int MAX_ESTIMATE = 100_000;
    private static final java.util.regex.Pattern REPEAT =
            java.util.regex.Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,(?=\\d))?(\\d+),?}");

    private TopicPattern() {}

    /** Throws {@link IllegalArgumentException}, with a message that does not quote the expression. */
    static SortedSet<String> select(String regex, Collection<String> names) {
        try {
            return match(regex, names);
        } catch (StackOverflowError e) {
            // RE2/J compiles and matches recursively.
            throw new IllegalArgumentException("the pattern is nested too deeply", e);
        }
    }

    private static SortedSet<String> match(String regex, Collection<String> names) {
        Pattern pattern = compile(regex);
        require(
                pattern.programSize() * names.stream().mapToLong(String::length).sum() <= MAX_STEPS,
                "is too complex for " + names.size() + " names");
        return Collections.unmodifiableSortedSet(
                new TreeSet<>(names.stream().filter(pattern::matches).toList()));
    }

    private static Pattern compile(String regex) {
        require(regex.length() <= MAX_LENGTH, "is longer than " + MAX_LENGTH + " characters");
        String tooComplex = "is too complex; use fewer or smaller counted repetitions";
        require(estimate(regex) <= MAX_ESTIMATE, tooComplex);
        try {
            Pattern pattern = Pattern.compile(regex);
            require(pattern.programSize() <= MAX_INSTRUCTIONS, tooComplex);
            return pattern;
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("the pattern is not valid RE2 syntax: " + e.getDescription(), e);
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
