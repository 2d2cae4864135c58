package io.tidemark.mirror.cutover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.LogEnds.EpochEnd;
import io.tidemark.model.mirror.SourceEnds;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ReversalTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final UUID OWN = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);

    @Test
    void shouldAcceptOnlyATopicThatWasLastTakenOverFromThisOne() {
        SourceEnds.Topic taken = other(Optional.of(new SourceEnds.Takeover(50, OWN)));
        assertThat(Reversal.refusal(taken, OWN, MirrorState.NONE, 1)).isEmpty();
        assertThat(Reversal.refusal(taken, OWN, switchedAt(40), 1)).isEmpty();
        assertThat(Reversal.refusal(taken, OWN, switchedAt(60), 1).orElseThrow())
                .endsWith("this one has taken it back since");
        assertThat(Reversal.refusal(taken, new UUID(3, 3), MirrorState.NONE, 1).orElseThrow())
                .endsWith("from a topic with another id");
        assertThat(Reversal.refusal(other(Optional.empty()), OWN, MirrorState.NONE, 1))
                .contains("the other cluster has not taken it over from this one");
        assertThat(Reversal.refusal(taken, OWN, MirrorState.NONE, 2))
                .contains("it has 2 partitions here, and 1 in the other cluster");
    }

    @Test
    void shouldKnowTheSwitchUntilRetentionReachesIt() {
        LogEnds own = log(0, 120, EpochEnd.NONE);
        assertThat(Reversal.isSwitchKnown(50, log(99, 200, new EpochEnd(49, 100)), own))
                .isTrue();
        assertThat(Reversal.isSwitchKnown(50, log(100, 100, new EpochEnd(7, 100)), own))
                .isTrue();
        assertThat(Reversal.isSwitchKnown(50, log(0, 200, new EpochEnd(49, 0)), own))
                .isTrue();
        assertThat(Reversal.isSwitchKnown(50, log(110, 200, new EpochEnd(49, 110)), own))
                .isFalse();
        assertThat(Reversal.isSwitchKnown(50, log(0, 200, EpochEnd.NONE), own)).isFalse();
        assertThat(Reversal.isSwitchKnown(50, log(110, 200, new EpochEnd(49, 110)), log(120, 120, EpochEnd.NONE)))
                .isTrue();
    }

    @Test
    void shouldTruncateWhereTheLogsDiverge() {
        Map<Integer, Long> other = Map.of(1, 60L, 3, 100L);
        assertThat(commonEnd(Map.of(1, 60L, 3, 120L, 4, 130L), other)).isEqualTo(100);
        // This side has lost the offsets from 90 on, and written them again.
        assertThat(commonEnd(Map.of(1, 60L, 3, 90L, 4, 130L), other)).isEqualTo(90);
        // A replica that never had epoch 3 was elected, with records of epoch 1 that were never committed.
        assertThat(commonEnd(Map.of(1, 70L, 4, 130L), other)).isEqualTo(60);
    }

    private static long commonEnd(Map<Integer, Long> own, Map<Integer, Long> other) {
        return Reversal.commonEnds(new TreeMap<>(Map.of(ORDERS, new EpochEnd(3, 100))), epochs(own), epochs(other))
                .getOrDefault(ORDERS, -1L);
    }

    private static Reversal.Epochs epochs(Map<Integer, Long> ends) {
        return asked -> {
            SortedMap<TopicPartition, EpochEnd> found = new TreeMap<>();
            asked.forEach((partition, epoch) -> {
                Map.Entry<Integer, Long> floor = new TreeMap<>(ends).floorEntry(epoch);
                found.put(partition, new EpochEnd(floor.getKey(), floor.getValue()));
            });
            return found;
        };
    }

    private static LogEnds log(long start, long end, EpochEnd epochEnd) {
        return new LogEnds("", 50, start, end, end, end, epochEnd);
    }

    private static MirrorState switchedAt(int firstOwnEpoch) {
        return new MirrorState(MirrorState.Mode.PROMOTED, "other", OTHER, 0, -1, firstOwnEpoch, 0, -1, "");
    }

    private static SourceEnds.Topic other(Optional<SourceEnds.Takeover> takeover) {
        return new SourceEnds.Topic("", OTHER, takeover, new TreeMap<>(Map.of(0, log(0, 0, EpochEnd.NONE))));
    }
}
