package io.tidemark.server.share;

import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.FetchPort;
import io.tidemark.server.health.HealthCheck;
import io.tidemark.text.internal.Escapes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies dead records until each copy is confirmed (W5). Share partitions take turns, a round each; a failed round is
 * repeated for as long as its records are dead. All work runs on one loop, since it decompresses batches.
 *
 * <p>It holds one read at a time, and {@link #MAX_BYTES} of unconfirmed letters plus one round.
 */
final class DeadLetterCopier implements DeadLetterPort, HealthCheck {
    static final int MAX_BYTES = 8 << 20;

    /** Keeps one topic that does not respond from taking the memory of all. */
    static final int MAX_BYTES_OF_A_TOPIC = 2 << 20;

    static final Duration STALL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterCopier.class);
    private static final int MAX_LETTERS = 500;
    private static final int READ_WAIT_MS = 500;
    private static final long FIRST_RETRY_MS = 100;
    private static final long MAX_RETRY_MS = 5_000;

    private final EventLoop loop;
    private final Clock clock;
    private final FetchPort reads;
    private final DeadLetterWriter writer;
    private final Supplier<DeadLetterTargets> targets;
    private final SafetyRules rules;
    private final Set<Source> active = new LinkedHashSet<>();
    private final Deque<Job> turns = new ArrayDeque<>();
    private final Map<String, Backlog> backlogs = new TreeMap<>();
    private final Map<Source, Finding> stalls = Collections.synchronizedMap(new LinkedHashMap<>());
    private long unconfirmedBytes;
    private boolean isReading;

    DeadLetterCopier(
            EventLoop loop,
            Clock clock,
            FetchPort reads,
            DeadLetterWriter writer,
            Supplier<DeadLetterTargets> targets,
            SafetyRules rules) {
        this.loop = loop;
        this.clock = clock;
        this.reads = reads;
        this.writer = writer;
        this.targets = targets;
        this.rules = rules;
    }

    @Override
    public void wake(Source source) {
        onLoop(() -> {
            if (active.add(source)) {
                turns.add(new Job(source));
            }
        });
    }

    @Override
    public List<Finding> findings() {
        return List.copyOf(stalls.values());
    }

    private void onLoop(Runnable event) {
        loop.execute(() -> {
            event.run();
            while (!isReading && unconfirmedBytes < MAX_BYTES && !turns.isEmpty()) {
                turns.remove().startRound();
            }
        });
    }

    /** The unconfirmed letters of one dead-letter topic, and the jobs that wait for them. */
    private static final class Backlog {
        private final List<Job> waiting = new ArrayList<>();
        private long bytes;
    }

    /** A share partition while it has dead runs. It waits for exactly one of: a turn, a backlog, a read, writes, a retry. */
    private final class Job {
        private final Source source;
        private long progressNs = clock.monotonicNs();
        private long retryMs = FIRST_RETRY_MS;

        /** 1 after a failure: a write that times out may still be appended, and each repetition would duplicate a whole round. */
        private int maxLetters = MAX_LETTERS;

        Job(Source source) {
            this.source = source;
        }

        void startRound() {
            List<Run> dead = source.dead();
            if (dead.isEmpty()) {
                active.remove(source);
                stalls.remove(source);
                return;
            }
            DeadLetterRound round = new DeadLetterRound(source.group(), source.partition(), dead, maxLetters);
            DeadLetterTargets now = targets.get();
            Optional<String> objection = now.objection(source.partition(), round.target());
            Backlog backlog = backlogs.get(round.target().topic());
            if (objection.isPresent()) {
                retryLater(round, objection.get());
            } else if (backlog != null && backlog.bytes >= MAX_BYTES_OF_A_TOPIC) {
                backlog.waiting.add(this);
            } else if (round.target().copiesRecord()) {
                read(round, now.partition(source.partition(), round.target()));
            } else {
                round.addWithoutRecords();
                new Writes(this, round, now.partition(source.partition(), round.target())).start();
            }
        }

        private void read(DeadLetterRound round, TopicPartition target) {
            isReading = true;
            ConsumerFetch.Entry entry = new ConsumerFetch.Entry(
                    source.partition(), -1, round.firstOffset(), -1, DeadLetterRound.MAX_BYTES, source.topicId());
            reads.fetch(
                    new ConsumerFetch.Request(READ_WAIT_MS, 1, DeadLetterRound.MAX_BYTES, List.of(entry)),
                    results -> onLoop(() -> onRead(round, target, results.getFirst())));
        }

        private void onRead(DeadLetterRound round, TopicPartition target, ConsumerFetch.Result result) {
            isReading = false;
            String obstacle = result.error() == ErrorCode.NONE
                    ? "the read returned nothing"
                    : result.error() + ": " + result.message();
            if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                round.addRemovedBelow(result.logStartOffset());
            }
            try {
                round.addFrom(result.batches());
            } catch (InvalidBatchException e) {
                obstacle = String.valueOf(e.getMessage());
            }
            if (round.letters().isEmpty()) {
                retryLater(round, "offset " + round.firstOffset() + " cannot be read: " + obstacle);
            } else {
                new Writes(this, round, target).start();
            }
        }

        void onCopied(long first, long last) {
            source.copied(first, last);
            progressNs = clock.monotonicNs();
            retryMs = FIRST_RETRY_MS;
            stalls.remove(source);
        }

        void retryLater(DeadLetterRound round, String why) {
            if (clock.monotonicNs() - progressNs >= STALL.toNanos()) {
                String subject =
                        source.partition().topic() + "/" + source.partition().partition();
                String text = Escapes.printable("queue " + source.group() + " cannot copy dead letters of " + subject
                        + " to " + round.target().topic()
                        + ", and stops there when they reach share.partition.max.record.locks: " + why);
                if (stalls.put(source, new Finding(Finding.Kind.DEAD_LETTERS_STALLED, subject, text)) == null) {
                    LOG.warn("{}", text);
                }
            }
            loop.schedule(Duration.ofMillis(retryMs), () -> onLoop(() -> turns.add(this)));
            retryMs = Math.min(MAX_RETRY_MS, 2 * retryMs);
        }
    }

    /** The letters of one round, until each has its outcome. */
    private final class Writes {
        private final Job job;
        private final DeadLetterRound round;
        private final TopicPartition target;
        private final Backlog backlog;
        private final BitSet confirmed = new BitSet();
        private int pending;
        private boolean isRecordOmitted;
        private String failure = "";

        Writes(Job job, DeadLetterRound round, TopicPartition target) {
            this.job = job;
            this.round = round;
            this.target = target;
            this.backlog = backlogs.computeIfAbsent(target.topic(), topic -> new Backlog());
        }

        void start() {
            unconfirmedBytes += round.heapBytes();
            backlog.bytes += round.heapBytes();
            for (int i = 0; i < round.letters().size(); i++) {
                write(i, round.letters().get(i));
            }
        }

        private void write(int index, DeadLetter letter) {
            pending++;
            writer.write(target, letter, (error, message) -> onLoop(() -> onOutcome(index, error, message)));
            if (!rules.keeps(SafetyRule.DEAD_UNTIL_COPIED)) {
                job.onCopied(letter.offset(), letter.offset());
            }
        }

        /** A leader refuses whole batches, so a letter that is too large among others is first tried alone, in a later round. */
        private void onOutcome(int index, ErrorCode error, String message) {
            pending--;
            if (error == ErrorCode.NONE) {
                confirmed.set(index);
            } else if (error != ErrorCode.MESSAGE_TOO_LARGE || isRecordOmitted) {
                failure = error + ": " + message;
            } else if (round.letters().size() == 1) {
                isRecordOmitted = true;
                write(index, round.firstAsTooLarge());
            }
            if (pending == 0) {
                finish();
            }
        }

        private void finish() {
            unconfirmedBytes -= round.heapBytes();
            backlog.bytes -= round.heapBytes();
            turns.addAll(backlog.waiting);
            backlog.waiting.clear();
            if (backlog.bytes == 0) {
                backlogs.remove(target.topic());
            }
            reportConfirmed();
            job.maxLetters = confirmed.cardinality() == round.letters().size() ? MAX_LETTERS : 1;
            if (failure.isEmpty()) {
                turns.add(job);
            } else {
                job.retryLater(round, failure);
            }
        }

        /** A range has adjacent offsets only: a record between two letters may have been given up meanwhile. */
        private void reportConfirmed() {
            List<DeadLetter> letters = round.letters();
            int first = confirmed.nextSetBit(0);
            while (first >= 0) {
                int last = first;
                while (confirmed.get(last + 1)
                        && letters.get(last + 1).offset() == letters.get(last).offset() + 1) {
                    last++;
                }
                job.onCopied(letters.get(first).offset(), letters.get(last).offset());
                first = confirmed.nextSetBit(last + 1);
            }
        }
    }
}
