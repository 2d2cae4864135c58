package io.tidemark.sim.plan;

import java.util.Locale;

/**
 * The byte quotas that an operator wants from some time on, in place of all earlier ones.
 *
 * @param produceBytes a second; 0 for no quota
 * @param fetchBytes likewise
 */
public record QuotaStep(int atMs, Scope scope, int produceBytes, int fetchBytes) {
    private static final int MOST_BYTES = 100_000_000;

    /** Who has an amount of its own. Each client has its own id, and shares its user with about half of the others. */
    public enum Scope {
        USER,
        CLIENT;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    String text() {
        return "quota at " + atMs + "ms each " + scope.text() + " produce " + produceBytes + " fetch " + fetchBytes;
    }

    static QuotaStep read(Words words) {
        int atMs = words.ms("at");
        if (atMs < 0) {
            throw words.expected("a time that is not negative", atMs + "ms");
        }
        words.expect("each");
        return new QuotaStep(
                atMs,
                words.oneOf(Scope.values(), Scope::text),
                words.number("produce", 0, MOST_BYTES),
                words.number("fetch", 0, MOST_BYTES));
    }
}
