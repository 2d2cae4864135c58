package io.tidemark.sim.plan;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A queue that reads the run's topics, and its workers.
 *
 * @param growsAtMs when a topic of the queue gets another partition; 0 for never
 * @param seeksAtMs from when on an operator tries to move the queue; 0 for never
 */
public record QueuePlan(Settings settings, int growsAtMs, int seeksAtMs, List<Worker> workers) {
    private static final int MOST_ID = 999;

    /** A larger state may be stored as a difference, which the checks do not read. */
    private static final int MOST_UNFINISHED = 50;

    /** The group's settings. */
    public record Settings(
            int lockMs,
            int deliveryLimit,
            int maxUnfinished,
            int backoffMs,
            boolean startsAtLatest,
            boolean readsCommitted,
            boolean hasDeadLetters) {
        public int maxBackoffMs() {
            return 3 * backoffMs;
        }

        private String text() {
            return "lock " + lockMs + "ms deliveries " + deliveryLimit + " unfinished " + maxUnfinished + " backoff "
                    + backoffMs + "ms"
                    + (startsAtLatest ? " latest" : "")
                    + (readsCommitted ? " read-committed" : "")
                    + (hasDeadLetters ? " dead-letters" : "");
        }

        private static Settings read(Words words) {
            return new Settings(
                    time(words, "lock", 1),
                    words.number("deliveries", 2, 10),
                    words.number("unfinished", 1, MOST_UNFINISHED),
                    time(words, "backoff", 0),
                    words.take("latest"),
                    words.take("read-committed"),
                    words.take("dead-letters"));
        }
    }

    /**
     * One process that is a member of the queue.
     *
     * @param id names it on links; no broker or other client has it
     * @param maxRecords of one poll
     */
    public record Worker(int id, TxnClientPlan.Style style, int maxRecords, List<MemberPlan.Step> steps) {
        public Worker {
            steps = List.copyOf(steps);
        }

        String text() {
            return "worker " + id + " " + MemberPlan.word(style) + " records " + maxRecords + MemberPlan.text(steps);
        }

        /** Reads what follows the word {@code worker}. */
        static Worker read(Words words) {
            return new Worker(
                    words.number(0, MOST_ID),
                    words.oneOf(TxnClientPlan.Style.values(), MemberPlan::word),
                    words.number("records", 1, MOST_UNFINISHED),
                    MemberPlan.readSteps(words));
        }
    }

    public QueuePlan {
        workers = List.copyOf(workers);
    }

    QueuePlan with(Worker added) {
        return new QueuePlan(
                settings,
                growsAtMs,
                seeksAtMs,
                Stream.concat(workers.stream(), Stream.of(added)).toList());
    }

    public QueuePlan without(Worker dropped) {
        return new QueuePlan(
                settings,
                growsAtMs,
                seeksAtMs,
                workers.stream().filter(each -> !each.equals(dropped)).toList());
    }

    /** One line for the queue, and one for each worker. */
    String text() {
        return "queue " + settings.text()
                + (growsAtMs > 0 ? " grow " + growsAtMs + "ms" : "")
                + (seeksAtMs > 0 ? " seek " + seeksAtMs + "ms" : "")
                + workers.stream().map(worker -> "\n" + worker.text()).collect(Collectors.joining());
    }

    /** Reads what follows the word {@code queue}. */
    static QueuePlan read(Words words) {
        return new QueuePlan(
                Settings.read(words),
                words.hasNext("grow") ? time(words, "grow", 1) : 0,
                words.hasNext("seek") ? time(words, "seek", 1) : 0,
                List.of());
    }

    private static int time(Words words, String label, int leastMs) {
        int ms = words.ms(label);
        if (ms < leastMs) {
            throw words.expected("a time of at least " + leastMs + "ms", ms + "ms");
        }
        return ms;
    }
}
