package io.tidemark.sim.mirror;

import static io.tidemark.sim.mirror.MirrorRig.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Acks;
import io.tidemark.model.MirrorState;
import io.tidemark.record.ProducerStamp;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.mirror.ProducedBatch.Kind;
import io.tidemark.sim.mirror.Writable.Outcome;
import io.tidemark.sim.plan.MirrorFault.Action;
import io.tidemark.sim.plan.MirrorFault.Trouble;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How copying between clusters failed in other systems, and what happens here instead. */
final class MirrorFailuresTest {
    private static final Duration WHILE = Duration.ofSeconds(2);

    // M7; redpanda#31659: after a failover a new producer got the id of a copied one, and its writes were
    // dropped as repeats.
    @Test
    void shouldStoreTheFirstBatchOfANewProducerAndRecognizeARetryOfACopiedOne() {
        MirrorRig rig = MirrorRig.linked();
        ProducedBatch copied = rig.batch(Kind.PLAIN, new ProducerStamp(0, (short) 0, 0), "k", "old");
        rig.write(copied);
        rig.settle();
        assertThat(rig.writeHere(copied)).as("a write to a mirror").isEqualTo(Outcome.UNKNOWN);

        rig.switchBy(Action.FAILOVER);
        ProducerStamp fresh = new ProducerStamp(rig.newProducerId(), (short) 0, 0);

        assertThat(rig.writeHere(rig.batch(Kind.PLAIN, fresh, "k", "new"))).isEqualTo(Outcome.ACKNOWLEDGED);
        assertThat(rig.writeHere(copied)).isEqualTo(Outcome.ACKNOWLEDGED);
        assertThat(rig.readAll()).containsExactly("old", "new");
    }

    // M6; redpanda#30785: after a leader change the log start passed the source's.
    // Fails if: a mirror applies its own retention
    @Test
    void shouldKeepTheSourcesLogStartThroughLeaderChanges() {
        MirrorRig rig = MirrorRig.linked("retention.ms=100", "retention.bytes=1024");
        rig.write(40);
        rig.source.trim(5);
        rig.settle();

        for (int change = 0; change < 3; change++) {
            rig.moveLeader();
            rig.settle();
        }

        assertThat(rig.readAll()).isEqualTo(values(5, 40));
    }

    // M8; redpanda#30996: a trim that had to wait was never applied once the partition was idle.
    // Fails if: a trim is only tried when a response arrives
    @Test
    void shouldApplyATrimThatHadToWaitInAnIdlePartition() {
        MirrorRig rig = MirrorRig.linked();
        rig.settle();
        Runnable release = rig.cluster.network().block(rig.leader().view().leader(), kind -> kind == MessageKind.FETCH);
        rig.write(10);
        rig.await("all is copied", () -> rig.leader().log().end().offset() == 10);
        rig.source.trim(8);
        rig.cluster.run(MirrorWorkload.QUIET);
        assertThat(rig.leader().log().startOffset())
                .as("the start while little is committed")
                .isLessThan(8);

        release.run();
        rig.settle();

        assertThat(rig.readAll()).isEqualTo(values(8, 10));
    }

    // M1; redpanda#25913, redpanda#2316: a gap of more than 2^31 offsets overflowed a batch's offset delta.
    // Fails if: a gap gets one placeholder, whatever its size
    @Test
    void shouldCrossAGapOfMoreThanTwoBillionOffsets() {
        MirrorRig rig = MirrorRig.linked("cleanup.policy=compact");
        rig.write(2);
        var unused = rig.source.strike(Trouble.GAP);
        rig.write(2);
        rig.settle();
        int follower = 1 + rig.leader().view().leader() % 3;

        rig.cluster.wipe(follower);
        rig.cluster.start(follower);
        rig.settle();
        rig.moveLeader();
        rig.settle();

        assertThat(rig.leader().view().highWatermark())
                .isEqualTo(rig.history().endOffset())
                .isGreaterThan(Integer.MAX_VALUE);
        assertThat(rig.readAll()).isEqualTo(values(0, 4));
    }

    // M1; redpanda#29861: ListOffsets' -1 was taken for "from the start".
    // Fails if: an offset of -1 counts as the source's log start
    @Test
    void shouldAskAgainWhenTheSourceHasNoOffsetToGive() {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_4, 0);
        rig.write(10);
        rig.source.trim(6);
        rig.source.withholdOffsets(true);
        rig.createLink();
        rig.cluster.run(WHILE);
        assertThat(rig.log().state().mode()).isEqualTo(MirrorState.Mode.COPYING);
        assertThat(rig.leader().log().end().offset()).isZero();

        rig.source.withholdOffsets(false);
        rig.settle();

        assertThat(rig.readAll()).isEqualTo(values(6, 10));
        assertThat(rig.log().state().skippedOffsets()).isZero();
    }

    // redpanda#28417: a busy partition got a small share of each fetch. KAFKA-4668: a new topic was copied from
    // its end.
    // Fails if: a partition's limit is below that of the response
    @Test
    void shouldCopyABacklogFromItsStartInOneAppend() {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_4, 0);
        rig.write(200);

        rig.createLink();
        rig.await(
                "the first append",
                () -> rig.log()
                        .leader()
                        .filter(leader -> leader.log().end().offset() > 0)
                        .isPresent());

        assertThat(rig.source.firstFetch().topics().get(0).partitions().get(0).partitionMaxBytes())
                .isEqualTo(rig.source.firstFetch().maxBytes());
        assertThat(rig.leader().log().end().offset()).isEqualTo(200);
        rig.settle();
        assertThat(rig.readAll()).isEqualTo(values(0, 200));
    }

    // M4; redpanda#16295: a marker was compacted before it was copied, so that the next one ended the wrong
    // transaction.
    // Fails if: a mirror that was behind for longer than delete.retention.ms goes on over a gap
    @Test
    void shouldStopWhenAMarkerMayHaveBeenCompactedBeforeItWasCopied() {
        MirrorRig rig = MirrorRig.linked("cleanup.policy=compact", "delete.retention.ms=500");
        ProducerStamp producer = new ProducerStamp(7, (short) 0, 0);
        rig.write(rig.batch(Kind.TRANSACTIONAL, producer, "a", "aborted"));
        rig.settle();
        Runnable resume = rig.pause();
        rig.write(ProducedBatch.marker(
                false, producer, rig.cluster.world().clock().wallMs()));
        rig.write(rig.batch(Kind.TRANSACTIONAL, new ProducerStamp(7, (short) 0, 1), "b", "committed"));
        rig.write(
                ProducedBatch.marker(true, producer, rig.cluster.world().clock().wallMs()));
        for (int pass = 0; pass < 3; pass++) {
            rig.write(2);
            rig.cluster.run(Duration.ofSeconds(1));
        }

        resume.run();

        assertThat(rig.awaitStop()).contains("delete.retention.ms");
        assertThat(rig.leader().log().end().offset()).isEqualTo(1);
        assertThat(rig.leader().view().lastStableOffset()).isZero();
    }

    // M8; apache/kafka#22248: MirrorMaker 2 said nothing when retention overtook it.
    @Test
    void shouldCountTheOffsetsThatTheSourceDeletedBeforeTheyWereCopied() {
        MirrorRig rig = MirrorRig.linked();
        rig.write(5);
        rig.settle();
        Runnable resume = rig.pause();
        rig.write(10);
        rig.source.trim(12);

        resume.run();
        rig.settle();

        assertThat(rig.log().state().skippedOffsets()).isEqualTo(7);
        assertThat(rig.readAll()).isEqualTo(values(12, 15));
    }

    // M1, M6; apache/kafka#22248: MirrorMaker 2 went on in a topic that was created anew.
    // Fails if: neither the topic id nor the last batch is compared
    @ParameterizedTest
    @CsvSource({"KAFKA_2_4, another batch at offset 4", "KAFKA_2_8, created anew", "KAFKA_4, created anew"})
    void shouldStopAndKeepItsRecordsWhenTheTopicIsCreatedAnew(Origin origin, String reason) {
        MirrorRig rig = new MirrorRig(origin, 0);
        rig.createLink();
        rig.write(5);
        rig.settle();
        Runnable resume = rig.pause();
        rig.source.strike(Trouble.RECREATE).run();
        rig.write(10);

        resume.run();

        assertThat(rig.awaitStop()).contains(reason);
        assertThat(rig.readAll()).isEqualTo(values(0, 5));
    }

    // M1; KAFKA-18723: a fetch that had waited got the batches of a later leader epoch, and so of a log that it had not
    // checked.
    // Fails if: a batch may have a later epoch than the fetch
    @Test
    void shouldNotAppendWhatALateResponseHasOfALaterEpoch() {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_2_8, 0);
        rig.createLink();
        rig.write(5);
        rig.settle();

        // While the mirror's fetch waits, the same broker loses two records, leads again, and commits three others.
        rig.source.reelect(3);
        for (String value : List.of("x", "y", "z")) {
            rig.source.produce(0, rig.batch(Kind.PLAIN, ProducerStamp.NONE, value, value), Acks.LEADER, reply -> {});
        }

        assertThat(rig.awaitStop()).contains("truncated");
        assertThat(rig.readAll()).isEqualTo(values(0, 5));
    }

    // M7: the leader of an empty mirror has no epoch, and a consumer that is told of no end for its own resets its
    // position.
    // Fails if: such a leader responds with -1
    @Test
    void shouldConfirmAConsumersPositionAtTheEndOfAnEmptyMirror() {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_4, 3);
        rig.write(5);
        rig.source.trim(5);
        rig.createLink();
        rig.settle();

        OffsetLookup end = rig.leader().consumerReads().endOfEpoch(3, -1);

        assertThat(end).isEqualTo(new OffsetLookup.Found(5, rig.leader().view().leaderEpoch(), -1, 3));
    }

    // M7; the discussion of KIP-1279: a consumer whose committed epoch is above the leader's ignores that leader for
    // ever.
    // Fails if: a mirror's leader epoch is not raised above its source's
    @Test
    void shouldServeAConsumerWithTheEpochThatItCommittedAtTheSource() {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_4, 900_000_000);
        rig.createLink();
        rig.write(5);
        var unused = rig.source.strike(Trouble.ELECT);
        rig.write(5);
        rig.settle();
        assertThat(rig.readFrom(7, 900_000_001)).isEqualTo(values(7, 10));

        rig.switchBy(Action.PROMOTE);

        assertThat(rig.leader().view().leaderEpoch()).isGreaterThan(900_000_001);
        assertThat(rig.readFrom(5, 900_000_000)).isEqualTo(values(5, 10));
    }
}
