package io.tidemark.sweep;

import java.util.List;

/**
 * A failed file operation that a log may go on after, silently, and why (docs/storage-format.md).
 *
 * @param pattern is matched against {@code operation path}
 */
public record Tolerance(String pattern, String why) {
    /** Of operations that throw. */
    public static final List<Tolerance> ALL = List.of(
            new Tolerance("delete .*\\.deleted", "a delayed unlink: the next start sweeps it"),
            new Tolerance(
                    "(links|open-for-append|truncate|close) .*\\.deleted",
                    "a large file shrinks before its unlink: it is unlinked as it is"),
            new Tolerance("delete .*-delete(/.*)?", "a deleted partition's files: the next start deletes them"),
            new Tolerance(
                    "(size|links|open-for-append|truncate|close) .*-delete/.*",
                    "a deleted partition's file shrinks before its unlink: it is unlinked as it is"),
            new Tolerance("list .*-delete", "a deleted partition's files: the next start deletes them"),
            new Tolerance("delete .*\\.tmp", "a file that was not finished, at a start: the next one tries again"),
            new Tolerance("delete .*\\.snapshot", "an old snapshot of producers, which is right but not needed"),
            new Tolerance("delete .*\\.cleaned", "a copy that is not swapped in: the next copy or start deletes it"),
            new Tolerance("close .*log-ends", "it is never forced, and what was written is in the page cache"),
            new Tolerance(
                    "close .*\\.log(\\.\\d+\\.(cleaned|swap))?",
                    "the bytes that count were forced, or will be through another descriptor"));

    /** Whether it allows the failure of {@code operation path}. */
    public boolean covers(String hit) {
        return hit.matches(pattern);
    }
}
