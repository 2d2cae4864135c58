package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.server.api.OffsetQuery.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Partitions of the topic "tiered" are available once {@link #isOpen}; those of "local" at once, and those of "new" never. */
final class TierWaitsTest {
    private static final OffsetLookup FOUND = new OffsetLookup.Found(7, 1);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final List<List<OffsetLookup>> answers = new ArrayList<>();
    private final List<Integer> firstAttempts = new ArrayList<>();
    private final List<Integer> repetitions = new ArrayList<>();
    private boolean isOpen;
    private boolean isWanted = true;
    private boolean isCrowded;
    private int leaderEpoch = 1;

    private final OffsetsPort ends = (partition, id, which, epoch) -> lookUp(partition);
    private final OffsetsApi api = new OffsetsApi(
            ends,
            searches(firstAttempts),
            (partition, epoch, known) -> FOUND,
            new TierWaits(
                    partition -> partition.topic().equals("tiered"), ends, searches(repetitions), clock, scheduler));

    private TimeOffsetsPort searches(List<Integer> sizes) {
        return (questions, wanted, done) -> {
            sizes.add(questions.size());
            done.accept(
                    isCrowded
                            ? Collections.nCopies(questions.size(), refused(ErrorCode.THROTTLED))
                            : questions.stream()
                                    .map(each -> lookUp(each.partition()))
                                    .toList());
        };
    }

    private OffsetLookup lookUp(TopicPartition partition) {
        return partition.topic().equals("local") || (isOpen && partition.topic().equals("tiered"))
                ? FOUND
                : refused(ErrorCode.OFFSET_NOT_AVAILABLE);
    }

    private OffsetLookup refused(ErrorCode error) {
        return new OffsetLookup.Refused(error, -1, leaderEpoch);
    }

    private void ask(Duration timeout, Position position, String... topics) {
        List<OffsetQuery> queries = new ArrayList<>();
        for (String topic : topics) {
            queries.add(new OffsetQuery(new TopicPartition(topic, queries.size()), null, -1, position, 5));
        }
        api.listWithin(Caller.ANONYMOUS, queries, timeout, () -> isWanted, answers::add);
    }

    @Test
    void shouldRepeatOnlyTheSearchesThatWaitForATierAndApartFromTheOthers() {
        ask(Duration.ZERO, Position.TIMESTAMP, "tiered", "local", "new", "tiered");
        isCrowded = true;
        scheduler.advance(Duration.ofMillis(200));
        isCrowded = false;
        isOpen = true;
        assertThat(answers).isEmpty();

        scheduler.advance(Duration.ofMillis(50));

        assertThat(answers).containsExactly(List.of(FOUND, FOUND, refused(ErrorCode.OFFSET_NOT_AVAILABLE), FOUND));
        assertThat(firstAttempts).containsExactly(4);
        assertThat(repetitions).containsOnly(2);
    }

    @Test
    void shouldEndASearchWhenItsTimeIsUp() {
        ask(Duration.ofSeconds(1), Position.MAX_TIMESTAMP, "tiered");
        ask(Duration.ofDays(1), Position.TIMESTAMP, "tiered");

        scheduler.advance(Duration.ofMillis(999));
        assertThat(answers).isEmpty();
        scheduler.advance(Duration.ofMillis(1));
        assertThat(answers).containsExactly(List.of(refused(ErrorCode.REQUEST_TIMED_OUT)));
        scheduler.advance(TimeSearches.LONGEST.minusSeconds(1));
        assertThat(answers).hasSize(2);
    }

    @Test
    void shouldAwaitAnOpeningBrieflyAndOnceInALeaderEpoch() {
        ask(Duration.ZERO, Position.EARLIEST, "tiered");
        scheduler.advance(TierWaits.OPENING.minusMillis(1));
        assertThat(answers).isEmpty();
        scheduler.advance(Duration.ofMillis(251));
        ask(Duration.ZERO, Position.TIER_END, "tiered");
        ask(Duration.ZERO, Position.LATEST, "new", "tiered");
        assertThat(answers).hasSize(3).allMatch(each -> each.contains(refused(ErrorCode.OFFSET_NOT_AVAILABLE)));

        leaderEpoch++;
        ask(Duration.ZERO, Position.EARLIEST, "tiered");
        isOpen = true;
        scheduler.advance(Duration.ofMillis(5));

        assertThat(answers).hasSize(4).last().isEqualTo(List.of(FOUND));
    }

    @Test
    void shouldBoundTheRequestsThatWaitAndDropThoseThatNobodyWants() {
        for (int i = 0; i <= TierWaits.MAX_REQUESTS; i++) {
            ask(Duration.ZERO, Position.TIMESTAMP, "tiered");
        }
        ask(Duration.ZERO, Position.TIMESTAMP, "local");
        assertThat(answers).containsExactly(List.of(refused(ErrorCode.OFFSET_NOT_AVAILABLE)), List.of(FOUND));

        isWanted = false;
        scheduler.advance(Duration.ofMillis(5));
        assertThat(scheduler.size()).isZero();

        isWanted = true;
        ask(Duration.ZERO, Position.TIMESTAMP, "tiered");
        assertThat(scheduler.size()).isEqualTo(1);
    }
}
