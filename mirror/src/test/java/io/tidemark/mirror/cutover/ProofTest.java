package io.tidemark.mirror.cutover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.LogEnds.EpochEnd;
import io.tidemark.model.mirror.SourceEnds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ProofTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final UUID ID = new UUID(1, 1);
    private static final Proof.Level JUST_LEVEL = new Proof.Level(Duration.ofSeconds(5));

    private final Proof proof = new Proof(Proof.INTERVAL);
    private final SortedMap<Integer, LogEnds> source = new TreeMap<>(Map.of(0, ends(3, 10, 10, 10)));
    private LogEnds own = ends(900, 10, 10, 10);
    private MirrorState state = MirrorState.copying("old", ID, 0);
    private UUID sourceId = ID;
    private String fenceProblem = "";
    private String doubt = "";

    @Test
    void shouldHoldOnlyWhenAWholeIntervalLiesBetweenTwoRounds() {
        assertThat(round(0, 2)).isEqualTo(JUST_LEVEL);
        assertThat(round(6, 8)).isEqualTo(new Proof.Level(Duration.ZERO));
        assertThat(round(8, 8)).isEqualTo(new Proof.Holds(new TreeMap<>(Map.of(ORDERS, 10L))));
    }

    @Test
    void shouldBeginAgainAfterAWriteOrAnElectionOnEitherSide() {
        round(0, 0);
        source.put(0, ends(3, 11, 11, 11));
        own = ends(900, 11, 11, 11);
        assertThat(round(5, 5)).isEqualTo(JUST_LEVEL);
        source.put(0, ends(4, 11, 11, 11));
        assertThat(round(10, 10)).isEqualTo(JUST_LEVEL);
        own = ends(901, 11, 11, 11);
        assertThat(round(15, 15)).isEqualTo(JUST_LEVEL);
    }

    @Test
    void shouldCountNoTimeWithoutTheWholeFenceOrWithDoubtfulMetadata() {
        round(0, 0);
        fenceProblem = "broker 2 lacks it";
        assertThat(round(5, 5)).isEqualTo(new Proof.Waits(List.of(fenceProblem)));
        fenceProblem = "";
        assertThat(round(10, 10)).isEqualTo(JUST_LEVEL);
        doubt = "broker 3 is silent";
        assertThat(round(15, 15)).isEqualTo(new Proof.Waits(List.of(doubt)));
        doubt = "";
        assertThat(round(20, 20)).isEqualTo(JUST_LEVEL);
    }

    @Test
    void shouldWaitForEachEndThatDiffers() {
        source.put(0, ends(3, 12, 12, 12));
        assertWaits("orders-0: copied up to offset 10 of 12");
        // Acknowledged with acks=1.
        source.put(0, ends(3, 10, 10, 11));
        assertWaits("orders-0: the source has replicated up to offset 10 of 11");
        source.put(0, ends(3, 7, 10, 10));
        assertWaits("orders-0: a transaction is open at the source since offset 7");
        source.put(0, ends(3, 10, 10, 10));
        own = ends(900, 9, 9, 10);
        assertWaits("orders-0: replicated here up to offset 9 of 10");
        own = ends(900, 7, 10, 10);
        assertWaits("orders-0: the transaction at offset 7 has ended at the source, but has no marker here");
        own = LogEnds.unknown("no leader");
        assertWaits("orders-0: no leader");
    }

    @Test
    void shouldNotBeDeceivedByAnotherLogOfTheSameLength() {
        source.put(0, new LogEnds("", 4, 0, 10, 10, 10, new EpochEnd(3, 8)));
        assertWaits("orders-0: the source's log does not continue this mirror's");
        source.put(0, new LogEnds("", 4, 0, 10, 10, 10, new EpochEnd(2, 10)));
        assertWaits("orders-0: the source's log does not continue this mirror's");
        source.put(0, ends(3, 10, 10, 10));
        sourceId = new UUID(2, 2);
        assertWaits("orders-0: the topic was created anew at the source");
    }

    @Test
    void shouldWaitForPartitionsThatOnlyOneSideHas() {
        source.put(1, ends(0, 0, 0, 0));
        assertWaits("orders: the source has 2 partitions, and the mirror 1");
        source.remove(0);
        assertWaits("orders-0: the source has no such partition");
    }

    @Test
    void shouldRefuseAStoppedMirror() {
        state = new MirrorState(MirrorState.Mode.STOPPED, "old", ID, 0, -1, -1, 0, 0, "truncated");
        assertThat(round(0, 0)).isEqualTo(new Proof.Refused("the mirror orders-0 is stopped: truncated"));
    }

    private void assertWaits(String reason) {
        assertThat(round(0, 0)).isEqualTo(new Proof.Waits(List.of(reason)));
    }

    private Proof.Verdict round(int beganSeconds, int endedSeconds) {
        SourceEnds.Topic topic = new SourceEnds.Topic("", sourceId, Optional.empty(), source);
        return proof.onRound(new Proof.Round(
                Duration.ofSeconds(beganSeconds).toNanos(),
                fenceProblem,
                new TreeMap<>(Map.of(ORDERS, new Proof.Mirror(state, own))),
                new SourceEnds("kafka", doubt, new TreeMap<>(Map.of("orders", topic))),
                Duration.ofSeconds(endedSeconds).toNanos()));
    }

    private static LogEnds ends(int leaderEpoch, long stable, long committed, long end) {
        return new LogEnds("", leaderEpoch, 0, stable, committed, end, new EpochEnd(3, end));
    }
}
