package io.tidemark.replication.internal.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.MemoryLog;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The epochs of a log whose older part is in its tier. */
final class TieredEpochsTest {
    // M7: a consumer that is told of no end for its epoch goes back to the log start.
    // Fails if: the tier's epochs count only while the local log has one
    @Test
    void shouldGiveTheEndsOfTheTiersEpochsWhileTheLocalLogHasNone() {
        MemoryLog log = new MemoryLog(new TopicPartition("mirrored", 0), TopicId.of(new UUID(1, 1)));
        log.truncateFullyAndStartAt(50);

        TieredEpochs epochs = new TieredEpochs(List.of(new EpochStart(2, 0), new EpochStart(5, 30)), log);

        assertThat(epochs.endOf(4)).contains(new EpochEnd(2, 30));
        assertThat(epochs.endOf(5)).contains(new EpochEnd(5, 50));
        assertThat(new TieredEpochs(List.of(), log).endOf(5)).isEmpty();
    }
}
