package io.tidemark.server.api;

import com.google.re2j.Pattern;
import io.tidemark.mirror.BoundedPatterns;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** Matches a client's regular expression (RE2 syntax) against whole names of topics or transactional ids, in bounded time and memory. Pure. */
final class TopicPattern {
    static final int MAX_LENGTH = BoundedPatterns.MAX_LENGTH;
    /** Instructions times characters of all names: the worst case of RE2. */
    static final long MAX_STEPS = 1_000_000_000;

    private TopicPattern() {}

    /** Throws {@link IllegalArgumentException}, with a message that does not quote the expression. */
    static SortedSet<String> select(String regex, Collection<String> names) {
        try {
            return match(regex, names);
        } catch (StackOverflowError e) {
            // RE2/J matches recursively.
            throw new IllegalArgumentException("the pattern is nested too deeply", e);
        }
    }

    private static SortedSet<String> match(String regex, Collection<String> names) {
        Pattern pattern = BoundedPatterns.compile(regex);
        if (pattern.programSize() * names.stream().mapToLong(String::length).sum() > MAX_STEPS) {
            throw new IllegalArgumentException("the pattern is too complex for " + names.size() + " names");
        }
        return Collections.unmodifiableSortedSet(
                new TreeSet<>(names.stream().filter(pattern::matches).toList()));
    }
}
