package io.tidemark.groups.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.groups.share.Acknowledgement.Type;
import io.tidemark.groups.share.SharePartition.Acquisition;
import io.tidemark.groups.share.SharePartition.Batch;
import io.tidemark.groups.share.SharePartition.Counts;
import io.tidemark.groups.share.SharePartition.Holder;
import io.tidemark.groups.share.SharePartition.Read;
import io.tidemark.groups.share.SharePartition.Verdict;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random operations on a share partition and on {@link RecordModel}, which must agree after each. */
final class RandomSharePartitionTest {
    private static final List<Holder> MEMBERS =
            List.of(new Holder("kafka", false), new Holder("own", true), new Holder("other", true));

    @Test
    void shouldAgreeWithAModelOfSingleRecords() {
        run(Long.getLong("tidemark.seed", 1), Integer.getInteger("tidemark.runs", 60), SafetyRules.ALL);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACK_CHECKS_HOLDER", "CLAIM_RETIRES_NOTHING", "CLAIM_KEEPS_DELAY", "LIMIT_CUTS_BATCH"})
    void shouldFindAPlantedFault(SafetyRule rule) {
        assertThatThrownBy(() -> run(1, 60, SafetyRules.without(rule))).hasCauseInstanceOf(AssertionError.class);
    }

    private static void run(long firstSeed, int runs, SafetyRules rules) {
        for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
            try {
                new Trial(new Random(seed), rules).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("repeat with -Dtidemark.seed=" + seed + " -Dtidemark.runs=1", e);
            }
        }
    }

    private static final class Trial {
        private final Random random;
        private final SafetyRules rules;
        private final ShareSettings settings;
        private final @Nullable DeadLetters target;
        private final RecordModel model;
        private final List<Batch> log = new ArrayList<>();
        private final List<Acquisition> unsent = new ArrayList<>();
        private SharePartition partition;
        private long nowMs = -20_000;
        private long logStart;
        private long readOffset;

        Trial(Random random, SafetyRules rules) {
            this.random = random;
            this.rules = rules;
            settings = new ShareSettings(
                    8_000, 2 + random.nextInt(5), 5 + random.nextInt(40), 700 * random.nextInt(2), 2_000, false, true);
            target = random.nextBoolean() ? new DeadLetters("dlq.jobs", "", "", true) : null;
            model = new RecordModel(settings, target);
            partition = new SharePartition(ShareState.startingAt(0), settings, target, rules, nowMs);
            long first = 0;
            while (first < 600) {
                long last = first + random.nextInt(10);
                log.add(new Batch(first, last, 0, random.nextInt(8) > 0));
                first = last + 1;
            }
        }

        void run() {
            for (int step = 0; step < 400; step++) {
                if (random.nextInt(40) == 0) {
                    claim();
                } else if (random.nextInt(8) == 0) {
                    nowMs += 100L * random.nextInt(40);
                    partition.advance(nowMs);
                    model.advance(nowMs);
                } else {
                    ShareState before = model.state(nowMs);
                    long version = partition.version();
                    operate(MEMBERS.get(random.nextInt(MEMBERS.size())));
                    assertThat(partition.version() == version).isEqualTo(before.equals(model.state(nowMs)));
                }
                compare();
            }
        }

        private void claim() {
            partition = new SharePartition(partition.state(nowMs), settings, target, rules, nowMs);
            partition.onLogStart(logStart, -1);
            model.claim(nowMs);
            unsent.clear();
        }

        private void operate(Holder member) {
            long offset = someOffset();
            switch (random.nextInt(24)) {
                case 0, 1, 2, 3, 4 -> fetch(member);
                case 5, 6, 7, 8, 9 -> respond();
                case 10 -> {
                    partition.releaseAll(member.id(), nowMs);
                    model.releaseAll(member, nowMs);
                }
                case 11 -> {
                    logStart += random.nextInt(8);
                    partition.onLogStart(logStart, -1);
                    model.onLogStart(logStart);
                }
                case 12 -> {
                    partition.copied(offset, offset + 9);
                    model.copied(offset, offset + 9);
                }
                case 13 -> log.removeIf(batch -> batch.first() == offset);
                default -> acknowledge(member, offset);
            }
        }

        private long someOffset() {
            List<Run> runs = model.state(nowMs).runs();
            return runs.isEmpty()
                    ? model.next()
                    : runs.get(random.nextInt(runs.size())).first();
        }

        /** Some reads are from an earlier offset, as when the state changes during a read. */
        private void fetch(Holder member) {
            if (model.firstAcquirable() >= 0 && random.nextInt(5) > 0) {
                readOffset = model.firstAcquirable();
            }
            List<Batch> read = log.stream()
                    .filter(batch -> batch.last() >= readOffset)
                    .limit(random.nextInt(8))
                    .toList();
            int maxRecords = random.nextInt(15);
            boolean isExact = random.nextBoolean();

            Acquisition actual = partition.acquire(member, readOffset, read, maxRecords, isExact);

            List<Acquired> expected = acquireInModel(member, read, maxRecords, isExact);
            assertThat(actual.ranges().stream()
                            .flatMap(range -> LongStream.rangeClosed(range.first(), range.last())
                                    .mapToObj(offset -> new Acquired(offset, offset, range.deliveries())))
                            .toList())
                    .isEqualTo(expected);
            assertThat(actual.batches().stream().map(read::get).toList())
                    .isEqualTo(read.stream()
                            .filter(batch -> expected.stream()
                                    .anyMatch(one -> batch.first() <= one.first() && one.first() <= batch.last()))
                            .toList());
            assertThat(actual.isLastAttempt())
                    .isEqualTo(expected.stream().anyMatch(one -> one.deliveries() >= settings.deliveryLimit()));
            if (!actual.isEmpty()) {
                unsent.add(actual);
            }
        }

        private List<Acquired> acquireInModel(Holder member, List<Batch> read, int maxRecords, boolean isExact) {
            List<Acquired> taken = new ArrayList<>();
            long offset = read.isEmpty() || !read.get(0).hasRecords()
                    ? readOffset
                    : Math.min(readOffset, read.get(0).first());
            for (Batch batch : read) {
                if (taken.size() >= maxRecords || offset > model.next()) {
                    break;
                }
                for (; offset <= batch.last() && !(isExact && taken.size() == maxRecords); offset++) {
                    if (offset < batch.first() || !batch.hasRecords()) {
                        model.skip(offset);
                        continue;
                    }
                    int attempt = model.attemptOf(offset);
                    if (attempt > 0 && (attempt < settings.deliveryLimit() || taken.isEmpty())) {
                        model.acquire(offset, member);
                        taken.add(new Acquired(offset, offset, attempt));
                    }
                    if (attempt >= settings.deliveryLimit()) {
                        return taken;
                    }
                }
            }
            return taken;
        }

        private void respond() {
            if (unsent.isEmpty()) {
                return;
            }
            Acquisition acquisition = unsent.remove(random.nextInt(unsent.size()));
            boolean isSent = random.nextInt(6) > 0;
            if (isSent) {
                partition.delivered(acquisition, nowMs);
            } else {
                partition.undelivered(acquisition);
            }
            for (Acquired range : acquisition.ranges()) {
                model.apply(new Acknowledgement(range.first(), range.last(), isSent ? Type.RENEW : Type.RETURN), nowMs);
            }
        }

        private void acknowledge(Holder member, long from) {
            List<Acknowledgement> ranges = new ArrayList<>();
            long first = from;
            do {
                long last = first + random.nextInt(3);
                Type type = Type.values()[random.nextInt(Type.values().length)];
                ranges.add(new Acknowledgement(first, last, type, random.nextBoolean() ? -1 : 900 * random.nextInt(3)));
                first = last + 1 + random.nextInt(2);
            } while (random.nextInt(3) == 0);
            boolean isAllowed = ranges.stream().allMatch(range -> model.allows(member, range));

            assertThat(partition.acknowledge(member.id(), ranges, nowMs))
                    .isEqualTo(isAllowed ? Verdict.APPLIED : Verdict.NOT_HELD);

            if (isAllowed) {
                ranges.forEach(range -> model.apply(range, nowMs));
            }
        }

        private void compare() {
            ShareState actual = partition.state(nowMs);
            List<Run> records = new ArrayList<>();
            for (Run run : actual.runs()) {
                for (long offset = run.first(); offset <= run.last(); offset++) {
                    records.add(new Run(
                            offset, offset, run.deliveries(), run.status(), run.delayMs(), run.holder(), run.dead()));
                }
            }
            assertThat(new ShareState(actual.next(), records, List.of(), actual.givenUp()))
                    .isEqualTo(model.state(nowMs));
            Read read = partition.nextRead();
            assertThat(read == null ? -1 : read.offset()).isEqualTo(model.firstAcquirable());
            assertThat(partition.nextDeadlineMs()).isEqualTo(model.deadlineMs());
            Counts counts = partition.counts();
            assertThat(List.of(counts.unfinished(), counts.held(), counts.delayed(), counts.dead(), counts.removed()))
                    .isEqualTo(List.of(
                            (long) records.size(),
                            count(records, run -> run.status() == Status.HELD),
                            count(records, run -> run.delayMs() > 0),
                            count(records, run -> run.status() == Status.DEAD),
                            model.removed()));
        }

        private static long count(List<Run> records, Predicate<Run> condition) {
            return records.stream().filter(condition).count();
        }
    }
}
