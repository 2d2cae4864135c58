package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cleaned log still knows of its producers. */
final class CleanedProducersTest {
    private static final int ONE_BATCH_BYTES = 70;

    private final CleanerRig rig = new CleanerRig(new LogRig(CleanerRig.compacted(ONE_BATCH_BYTES)));

    @AfterEach
    void shouldFailNowhere() {
        assertThat(rig.logs.failures).isEmpty();
        assertThat(rig.storageFailures).isEmpty();
        assertThat(rig.cleaner.deadThreads()).isZero();
    }

    // producer state is rebuilt from the log and stays right
    // Fails if: BatchFilter.isProducersLast is false.
    @Test
    void shouldKnowAProducersLastSequenceFromTheCleanedLog() throws Exception {
        // given: all records of producer 7 are replaced by somebody else's
        SegmentedLog log = rig.logs.leader();
        for (int i = 0; i < 5; i++) {
            CleanerRig.write(log, CleanerRig.batch(Codec.NONE, new ProducerStamp(7, (short) 1, i), 1, "k=" + i));
        }
        CleanerRig.write(log, "k=other");
        CleanerRig.write(log, "x=1");
        log.reconfigure(CleanerRig.compacted(1_000));
        rig.tick();
        assertThat(LogRig.outline(log)).containsExactly("0-3@0", "4-4@0", "5-5@0", "6-6@0");

        // when: nothing but the log is left
        SegmentedLog loaded = startWithoutSnapshots();

        // then
        assertThat(CleanerRig.records(loaded)).containsExactly("5:k=other", "6:x=1");
        assertThat(loaded.appendAsLeader(CleanerRig.batch(Codec.NONE, new ProducerStamp(7, (short) 1, 4), 1, "k=4"), 0))
                .isInstanceOf(AppendResult.Duplicate.class);
        assertThat(loaded.appendAsLeader(CleanerRig.batch(Codec.NONE, new ProducerStamp(7, (short) 1, 5), 1, "k=5"), 0))
                .isInstanceOf(AppendResult.Appended.class);
    }

    // A new leader may not have what is not committed. With more of it than a producer's state remembers, too.
    // Fails if: LogCleaning.keptFrom counts on batches above the committed bound
    @ParameterizedTest
    @ValueSource(ints = {1, ProducerState.WINDOW + 2})
    void shouldKeepAProducersLastCommittedBatchThoughLaterOnesFollow(int uncommitted) throws Exception {
        // given: the only committed record of producer 7 is replaced
        SegmentedLog log = rig.logs.leader();
        CleanerRig.write(log, CleanerRig.batch(Codec.NONE, new ProducerStamp(7, (short) 1, 0), 1, "k=0"));
        CleanerRig.write(log, "k=other");
        CleanerRig.write(log, "x=1");
        for (int i = 1; i <= uncommitted; i++) {
            LogRig.append(log, 0, CleanerRig.batch(Codec.NONE, new ProducerStamp(7, (short) 1, i), 1, "y=" + i));
        }
        LogRig.append(log, 0, CleanerRig.batch(Codec.NONE, ProducerStamp.NONE, 1, "z=1"));
        rig.tick();
        assertThat(CleanerRig.records(log)).doesNotContain("0:k=0");

        // when: the others are cut off, and nothing but the log is left
        log.truncateTo(3);
        SegmentedLog loaded = startWithoutSnapshots();

        // then
        assertThat(loaded.appendAsLeader(CleanerRig.batch(Codec.NONE, new ProducerStamp(7, (short) 1, 1), 1, "y=1"), 0))
                .isInstanceOf(AppendResult.Appended.class);
    }

    private SegmentedLog startWithoutSnapshots() throws Exception {
        rig.stop();
        rig.logs.directories.closeCleanly();
        for (String name : rig.logs.filesWith(".snapshot")) {
            rig.logs.io.delete(rig.logs.partitionDirectory().resolve(name));
        }
        rig.logs.start();
        rig.start();
        return rig.logs.leader();
    }
}
