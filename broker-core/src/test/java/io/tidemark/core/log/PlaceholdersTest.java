package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.LogConfig;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Codec;
import io.tidemark.record.Placeholder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the cleaner leaves of removed batches, and what followers and truncations make of it (decision 0007). */
final class PlaceholdersTest {
    private static final String KEYS = "xxxx" + "xaxx" + "b";
    private static final LogConfig CONFIG =
            CleanerRig.compacted(8 * CleanerRig.batch("a=0").remaining());

    private final CleanerRig cleaner = new CleanerRig(new LogRig(CONFIG));
    private final Log leader = cleaner.logs.log();
    private final LogRig followers = new LogRig(CONFIG);
    private final Log follower = followers.log();
    private List<RecordBatch> uncleaned;

    @BeforeEach
    void cleanTwoEpochs() {
        for (int offset = 0; offset < KEYS.length(); offset++) {
            int epoch = offset < 3 ? 0 : 1;
            leader.becomeLeader(epoch);
            LogRig.append(leader, epoch, CleanerRig.batch(KEYS.charAt(offset) + "=0"));
        }
        leader.committedBound(KEYS.length());
        uncleaned = CleanerRig.batches(leader);
        cleaner.tick();
        follower.becomeFollower(1);
    }

    // Fails if: Placeholder.isContinuedBy does not compare the epochs
    @Test
    void shouldLeaveOneForEachRunOfRemovedBatchesOfAnEpoch() {
        assertThat(LogRig.outline(leader)).containsExactly("0-2@0", "3-4@1", "5-5@1", "6-6@1", "7-7@1", "8-8@1");
        assertThat(CleanerRig.records(leader)).containsExactly("5:a=0", "7:x=0", "8:b=0");
        assertThat(denseFrom(cleaner.logs)).isZero();
    }

    // Fails if: Placeholder.isContinuedBy does not compare the offsets
    @Test
    void shouldNotHideAGap() {
        CleanerRig copying = new CleanerRig(followers);
        List.of(0, 1, 3, 4, 5, 6, 7, 8, 9, 10)
                .forEach(offset -> LogRig.copy(follower, 1, Batches.at(offset, 1, CleanerRig.batch("x=0"))));
        follower.committedBound(11);

        copying.tick();

        assertThat(LogRig.outline(follower)).containsExactly("0-1@1", "3-7@1", "8-8@1", "9-9@1", "10-10@1");
    }

    // Fails if: LogAppender.asFollower does not shorten the placeholder
    @Test
    void shouldGiveAFollowerTheRestOfOneInWhichItsLogEnds() {
        uncleaned.subList(0, 4).forEach(batch -> LogRig.copy(follower, 1, batch.bytes()));

        AppendResult.Appended copied =
                LogRig.copy(follower, 1, LogRig.read(leader, 4).batches());

        assertThat(copied.firstOffset()).isEqualTo(4);
        assertThat(LogRig.outline(follower))
                .containsExactly("0-0@0", "1-1@0", "2-2@0", "3-3@1", "4-4@1", "5-5@1", "6-6@1", "7-7@1");
        assertThat(CleanerRig.records(follower)).containsExactly("0:x=0", "1:x=0", "2:x=0", "3:x=0", "5:a=0", "7:x=0");
        assertThat(denseFrom(followers)).isZero();
    }

    // Fails if: Placeholder.in does not check the CRC
    @Test
    void shouldNotGiveADamagedOneANewChecksum() {
        LogRig.copy(follower, 1, uncleaned.get(0).bytes());
        ByteBuffer damaged = new Placeholder(0, 2, 0, 1_000).bytes();
        damaged.put(RecordBatch.ATTRIBUTES_AT + 5, (byte) 3);

        assertThat(follower.appendAsFollower(damaged, 1))
                .isInstanceOfSatisfying(
                        AppendResult.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE));
        assertThat(follower.end().offset()).isEqualTo(1);
    }

    // S10. Fails if: LogTruncator.apply does not append the rest
    @Test
    void shouldEndWhereItIsCutInsideOneAlsoAfterAStart() {
        LogEnd end = leader.truncateTo(4);

        assertThat(end).isEqualTo(new LogEnd(4, 2L * RecordBatch.HEADER_BYTES, 1));
        cleaner.logs.crash();
        assertThat(LogRig.outline(cleaner.logs.log())).containsExactly("0-2@0", "3-3@1");
        assertThat(denseFrom(cleaner.logs)).isZero();
    }

    // Fails if: RecordBatch.ageTimestampMs is always the largest timestamp
    @Test
    void shouldLetASegmentAgeThatBeginsWithOne() throws Exception {
        followers.config = CONFIG.with(CONFIG.compaction().withLags(Duration.ZERO, Duration.ofMinutes(1)));
        follower.reconfigure(followers.config);
        LogRig.copy(follower, 1, LogRig.read(leader, 0, 1).batches());
        follower.becomeLeader(2);

        LogRig.append(follower, 2, CleanerRig.batch(Codec.NONE, ProducerStamp.NONE, 61_001, "c=0"));

        assertThat(followers.filesWith(".log")).hasSize(2);
    }

    private static long denseFrom(LogRig rig) {
        return new PartitionMetadataFile(rig.io, rig.partitionDirectory())
                .read()
                .orElseThrow()
                .denseFrom();
    }
}
