package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.CleanerConfig;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How far a log is clean when there is little to say so. */
final class CleanerProgressTest {
    private final CleanerRig rig = new CleanerRig(new LogRig(CleanerRig.compacted(70)));

    @AfterEach
    void shouldFailNowhere() {
        assertThat(rig.logs.failures).isEmpty();
        assertThat(rig.storageFailures).isEmpty();
        assertThat(rig.cleaner.uncleanablePartitions()).isZero();
    }

    // S72: an empty map says that there is no key, and nothing about offsets
    // Fails if: DirtyMapper takes the size of the map for the end of what it has read.
    @Test
    void shouldNeverRecordLessThanItBeganWith() {
        // given: records without a key, from before the topic was compacted, each in a segment of its own; two are
        // clean
        for (int i = 0; i < 6; i++) {
            CleanerRig.write(rig.logs.leader(), Batches.of("longer than a segment and without a key " + i));
        }
        rig.recordCheckpoint(2);
        SegmentedLog log = rig.logs.leader();
        log.committedBound(4);

        // when
        rig.tick();
        OptionalLong first = rig.checkpoint();
        log.committedBound(6);
        rig.tick();

        // then
        assertThat(first).hasValue(4);
        assertThat(rig.checkpoint()).hasValue(5);
        assertThat(rig.cleaner.checkpointResets()).isZero();
        assertThat(rig.cleaner.passes()).isEqualTo(2);
        assertThat(log.end().offset()).isEqualTo(6);
    }

    // S72: a log that begins behind its last key; what a pass finds is at least what the pass began with
    // Fails if: CleaningPass.finish takes the smaller of the two ends.
    @Test
    void shouldRecordAtLeastTheStartOfALogWhoseDirtyPartWasDeleted() {
        // given
        SegmentedLog log = rig.logs.leader();
        for (int i = 0; i < 6; i++) {
            CleanerRig.write(log, "k=" + i);
        }
        rig.tick();
        assertThat(rig.checkpoint()).hasValue(5);
        for (int i = 6; i < 9; i++) {
            CleanerRig.write(log, "k=" + i);
        }
        assertThat(log.advanceStartOffset(7)).isTrue();

        // when
        rig.tick();

        // then
        assertThat(rig.checkpoint()).hasValue(8);
        assertThat(CleanerRig.records(log)).containsExactly("7:k=7", "8:k=8");
    }

    // S74. Fails if: CleanerThread.advance goes on without the rest that the throttle asks for.
    @Test
    void shouldTakeAsLongAsTheThrottleSays() {
        // given: ten sealed segments, each read twice, once for its keys and once to be copied
        int bytesPerSecond = 10;
        CleanerRig slow = new CleanerRig(
                new LogRig(CleanerRig.compacted(1)),
                new CleanerConfig(1, 1 << 16, 1_024, bytesPerSecond, CleanerRig.BACKOFF));
        for (int i = 0; i <= 10; i++) {
            CleanerRig.write(slow.logs.leader(), "k=v");
        }
        Duration reading = Duration.ofSeconds(2L * 10 * CleanerRig.batch("k=v").remaining() / bytesPerSecond);

        // when
        slow.advance(reading);
        long passesThen = slow.cleaner.passes();
        slow.advance(reading);

        // then: what is written is less than that
        assertThat(passesThen).isZero();
        assertThat(slow.cleaner.passes()).isOne();
    }

    // S74: a log whose head goes faster than a pass ends is cleaned all the same, and lets the others have their turn
    // Fails if: CleaningPass gives up when retention has taken a segment that it maps, copies or swaps.
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5, 7})
    void shouldEndAPassWhileTheHeadGoesAgainAndAgain(int stepsPerSegment) {
        // given
        SegmentedLog log = rig.logs.leader();
        for (int i = 0; i < 20; i++) {
            CleanerRig.write(log, "k=" + i);
        }
        long first = 0;

        // when: one step of each round goes to the force of its roll
        while (rig.cleaner.passes() == 0 && first < 200) {
            for (int step = 0; step < stepsPerSegment; step++) {
                rig.step(CleanerRig.BACKOFF);
            }
            CleanerRig.write(log, "k=more");
            first++;
            log.advanceStartOffset(first);
            log.applyRetention(0);
        }

        // then
        assertThat(rig.cleaner.passes()).isPositive();
        assertThat(CleanerRig.replay(log)).isEqualTo(Map.of("k", "more"));
        rig.requireHealthy();
    }
}
