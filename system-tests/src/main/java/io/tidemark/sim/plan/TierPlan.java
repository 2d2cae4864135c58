package io.tidemark.sim.plan;

import java.util.Locale;

/**
 * How the topics of a run are tiered. All that are not compacted are, and there is one more, which an operator trims, reconfigures and
 * deletes ({@link TierFault}).
 *
 * @param uploadMs {@code remote.upload.interval.ms}
 * @param local {@code local.retention.*} of all tiered topics
 * @param retention {@code retention.*} of the additional topic
 * @param unclean whether that topic allows unclean elections
 * @param flakyPermille of the calls to the store are delayed, lost or repeated until the run is healed
 */
public record TierPlan(
        Sizes sizes, int uploadMs, Limit local, Limit retention, boolean unclean, int flakyPermille, Finale finale) {
    private static final int MOST = 100_000_000;

    /** As in {@link io.tidemark.tiering.TierSettings}. */
    public record Sizes(int partBytes, int blockBytes, int pageParts, int catchUpBytes, int cacheBytes) {}

    /** Limits of size and age; 0 for none. */
    public record Limit(int bytes, int ms) {
        public static final Limit NONE = new Limit(0, 0);

        String text() {
            return bytes + " " + ms + "ms";
        }

        static Limit read(Words words, String label) {
            return words.take(label) ? new Limit(words.number(0, MOST), Math.max(0, words.time(label))) : NONE;
        }
    }

    /** What happens after the run has been judged. */
    public enum Finale {
        NONE,
        /** The store fails for one broker and for all, and what does not need it must go on. */
        HUNG_STORE,
        /** The leader alone loses the store, and must hand over. If brokers do not monitor each other, a new disk must join without it. */
        LONG_OUTAGE,
        /** A follower misses an eviction, and returns while the store is down or has lost the objects. */
        ABSENT_FOLLOWER,
        /** A replica whose log starts above the tier end is elected, after a trim or in a new generation. */
        GAP,
        /** A second cluster restores the topic from the bucket while the first one runs. */
        RESTORE;

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The same with a store whose calls succeed, and without a finale. */
    public TierPlan calm() {
        return new TierPlan(sizes, uploadMs, local, retention, unclean, 0, Finale.NONE);
    }

    TierPlan withoutFinale() {
        return new TierPlan(sizes, uploadMs, local, retention, unclean, flakyPermille, Finale.NONE);
    }

    String text() {
        return "tiering part " + sizes.partBytes + " block " + sizes.blockBytes + " page " + sizes.pageParts
                + " catch-up "
                + sizes.catchUpBytes + " cache " + sizes.cacheBytes + " upload " + uploadMs + "ms local " + local.text()
                + " retention "
                + retention.text() + (unclean ? " unclean" : "") + " flaky " + flakyPermille + " finale "
                + finale.text();
    }

    /** What follows the upload interval may be left out. */
    static TierPlan read(Words words) {
        return new TierPlan(
                new Sizes(
                        words.number("part", 1, MOST),
                        words.number("block", 1, MOST),
                        words.number("page", 2, MOST),
                        words.number("catch-up", 1, MOST),
                        words.number("cache", 1, MOST)),
                Math.max(1, words.ms("upload")),
                Limit.read(words, "local"),
                Limit.read(words, "retention"),
                words.take("unclean"),
                words.take("flaky") ? words.number(0, 1_000) : 0,
                words.take("finale") ? words.oneOf(Finale.values(), Finale::text) : Finale.NONE);
    }
}
