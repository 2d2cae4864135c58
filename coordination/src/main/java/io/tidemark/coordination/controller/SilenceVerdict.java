package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides who is silent, and whether it is demoted for that (A8, A9). Every broker runs it on the same reports. Pure.
 *
 * <pre>
 *   it or most of its witnesses report it          silent, if it has been registered for 40 rounds, and no other broker
 *   for 1 round                                    was reported in that time or, while it was failing, in the last 6 rounds
 *   silent, in a mode that demotes                 UNRESPONSIVE, once; again only after an hour in which it was not silent
 *   its demotion has ended                         RECOVERING for 120 rounds
 * </pre>
 */
final class SilenceVerdict {
    /** A process that has just started is slow. */
    static final int WARM_UP_ROUNDS = 40;

    static final int HOLD_DOWN_ROUNDS = 120;

    private static final Duration PROBATION = Duration.ofHours(1);

    /** By broker id, its latest process. It stays when the broker's session ends, since the process may register again. */
    private final SortedMap<Integer, Subject> subjects = new TreeMap<>();

    private final SafetyRules rules;
    private AutopilotSettings settings = AutopilotSettings.DEFAULTS;
    private long roundNs;
    private long nowNs;

    SilenceVerdict(SafetyRules rules) {
        this.rules = rules;
    }

    /** Since when a condition has held without a break. */
    private final class Streak {
        private boolean holds;
        private long sinceNs;

        void update(boolean holdsNow) {
            if (!holds) {
                sinceNs = nowNs;
            }
            holds = holdsNow;
        }

        boolean hasLasted(int rounds) {
            return holds && havePassed(rounds, sinceNs);
        }
    }

    private final class Subject {
        private final BrokerRegistration broker;
        private final Streak reported = new Streak();
        private final long firstSeenNs = nowNs;
        private long lastAmongOthersNs = nowNs;
        private long holdDownEndNs = nowNs;
        private long lastSilentNs;

        /** Null unless it is silent. */
        private @Nullable String reason;

        private boolean demoted;
        private boolean onProbation;

        Subject(BrokerRegistration broker) {
            this.broker = broker;
        }

        void judge(SilenceReports reports, boolean current) {
            boolean failing = reports.isFailing(broker.id());
            boolean alone =
                    failing && (reports.areOthersWell(broker.id()) || !rules.keeps(SafetyRule.SILENT_ONLY_IF_ALONE));
            reported.update(current && alone);
            if (!failing) {
                reason = null;
            } else if (!alone) {
                // After a fault of many, one of them is the last to recover.
                lastAmongOthersNs = nowNs;
            } else if (reason == null
                    && reported.hasLasted(1)
                    && havePassed(WARM_UP_ROUNDS, firstSeenNs)
                    && havePassed(SilenceHistory.ROUNDS, lastAmongOthersNs)) {
                reason = reasonIn(reports);
            }
        }

        private String reasonIn(SilenceReports reports) {
            long limitMs = settings.silence().toMillis();
            return reports.isStalled(broker.id())
                    ? "a request loop, an append or an fsync made no progress for " + limitMs + " ms"
                    : "no response for " + limitMs + " ms at its peer address " + broker.peer();
        }

        void demoteOrRelease(boolean demotes) {
            if (onProbation
                    && nowNs - lastSilentNs >= settings.scaled(PROBATION).toNanos()) {
                onProbation = false;
            }
            if (reason != null) {
                lastSilentNs = nowNs;
            }
            demoted = demotes && reason != null && (demoted || !onProbation);
            if (demoted) {
                onProbation = rules.keeps(SafetyRule.ONE_FAST_DEMOTION);
                holdDownEndNs = nowNs + HOLD_DOWN_ROUNDS * roundNs;
            } else if (!demotes) {
                holdDownEndNs = nowNs;
            }
        }
    }

    /**
     * To be called at least once a round.
     *
     * @param current false while the reports may be out of date; nobody becomes silent then
     * @param monotonicNs the time
     */
    void evaluate(SilenceReports reports, boolean current, AutopilotSettings latest, long monotonicNs) {
        settings = latest;
        roundNs = round(latest).toNanos();
        // A report may have been withdrawn while this process stood still.
        boolean paused = monotonicNs - nowNs > 2 * roundNs && rules.keeps(SafetyRule.OWN_PAUSE_IS_NO_SILENCE);
        nowNs = monotonicNs;
        reports.brokers().forEach((id, broker) -> {
            Subject known = subjects.get(id);
            if (known == null || known.broker.processNonce() != broker.processNonce()) {
                subjects.put(id, new Subject(broker));
            }
        });
        boolean demotes = latest.mode().demotes() || !rules.keeps(SafetyRule.ADVICE_DEMOTES_NO_SILENT);
        for (Subject subject : subjects.values()) {
            subject.judge(reports, current && !paused);
            subject.demoteOrRelease(demotes);
        }
    }

    /** Ends all verdicts and hold-downs, because the detection was turned off. Probations go on. */
    void clear() {
        for (Subject subject : subjects.values()) {
            subject.judge(SilenceReports.NONE, false);
            subject.demoteOrRelease(false);
        }
    }

    private boolean havePassed(int rounds, long sinceNs) {
        return nowNs - sinceNs >= rounds * roundNs;
    }

    static Duration round(AutopilotSettings settings) {
        return settings.silence().dividedBy(SilenceHistory.ROUNDS);
    }

    boolean isDemoted(int brokerId) {
        Subject subject = subjects.get(brokerId);
        return subject != null && subject.demoted;
    }

    /** By broker id. */
    SortedMap<Integer, Impairment> impairments() {
        SortedMap<Integer, Impairment> impaired = new TreeMap<>();
        subjects.forEach((id, subject) -> {
            long nonce = subject.broker.processNonce();
            if (subject.demoted && subject.reason != null) {
                impaired.put(id, new Impairment(nonce, Impairment.Level.UNRESPONSIVE, "is silent: " + subject.reason));
            } else if (subject.holdDownEndNs - nowNs > 0) {
                String reason = "was silent recently and is in its hold-down period";
                impaired.put(id, new Impairment(nonce, Impairment.Level.RECOVERING, reason));
            }
        });
        return impaired;
    }

    List<Verdict> verdicts() {
        List<Verdict> verdicts = new ArrayList<>();
        subjects.forEach((id, subject) -> {
            if (subject.reason != null) {
                boolean spared = !subject.demoted && settings.mode().demotes();
                String note = spared ? "; it was demoted for silence before, so the longer limits apply" : "";
                verdicts.add(new Verdict(id, Verdict.Kind.SILENT, subject.demoted, subject.reason + note));
            }
        });
        return verdicts;
    }
}
