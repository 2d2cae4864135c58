package io.tidemark.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.Acks;
import io.tidemark.model.Isolation;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.ProducerStamp;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.MirrorFault.Action;
import io.tidemark.sim.plan.MirrorFault.Trouble;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Planted faults in fixed sequences, which no change of the mixes moves. Most strike after something that is excused. */
final class MirrorChecksTest {
    private static final int SEEDS = 20;

    // Fails if: LinkFinale leaves out that step
    @ParameterizedTest
    @CsvSource({
        "EPOCH_KEEPS_ITS_MARGIN, has an epoch above the leader's",
        "OWN_EPOCH_STAYS_OPEN, has the source's latest epoch",
        "RESET_AWAITS_CONSUMERS, a running consumer gets NONE",
        "REMOVED_POSITION_FAILS, a consumer that comes before the copy gets NONE",
        "RESET_MOVES_OWN_OFFSETS, a group resumes at 7 after a reset to 6",
        "COPY_NEEDS_NO_SOURCE_START, OFFSET_NOT_AVAILABLE",
        "PAUSE_RECHECKS_TOPIC_ID, which the source had lost"
    })
    void shouldFindAPlantedFaultInTheFinale(SafetyRule waived, String words) {
        MirrorRig rig = caughtUp(SafetyRules.without(waived));

        assertThatThrownBy(() -> playFinale(rig)).isInstanceOf(Violation.class).hasMessageContaining(words);
    }

    // Fails if: MirrorReach.mayGrowTo() ignores removedBelow
    @Test
    void shouldPassTheFinale() {
        MirrorRig rig = caughtUp(SafetyRules.ALL);

        playFinale(rig);

        assertThat(rig.readAll()).containsExactly("r0", "r1", "r2", "r3", "r4", "finale5", "finale6");
    }

    // Fails if: KafkaCleaner removes a marker although it keeps an empty batch of the transaction
    @Test
    void shouldPromoteAfterTheSourceHasEmptiedAnAbortedTransaction() {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_4, 0, "cleanup.policy=compact");
        ProducerStamp producer = new ProducerStamp(7, (short) 0, 0);
        rig.write(rig.batch(ProducedBatch.Kind.TRANSACTIONAL, producer, "k", "aborted"));
        rig.write(ProducedBatch.marker(
                false, producer, rig.cluster.world().clock().wallMs()));
        for (int pass = 0; pass < 3; pass++) {
            rig.write(2);
            rig.cluster.run(Duration.ofSeconds(1));
        }
        rig.createLink();

        rig.switchBy(Action.PROMOTE);

        assertThat(rig.readAll()).isEqualTo(MirrorRig.values(0, 6));
    }

    // Fails if: StopCause accepts any stop after a damaged response
    @Test
    void shouldNotExcuseAStopByOneDamagedResponse() {
        MirrorRig rig = caughtUp(SafetyRules.without(SafetyRule.STOP_IS_CONFIRMED));
        rig.link.misled();

        assertThatThrownBy(() -> {
                    // Not every wrong offset looks like a truncation.
                    for (int attempt = 0; attempt < 100; attempt++) {
                        rig.write(1);
                        rig.moveLeader();
                        var unused = rig.source.network().damage().damageOffset();
                        rig.settle();
                    }
                })
                .hasMessageContaining("is stopped without a cause");
    }

    // Fails if: StopCause accepts any reason once the source has lost a record; Comparison skips a stopped mirror
    @Test
    void shouldJudgeTheReasonAndTheRecordsOfAStoppedMirror() {
        MirrorRig rig = caughtUp(SafetyRules.ALL);
        rig.source.reelect(3);
        var unused = rig.awaitStop();

        assertThat(StopCause.of(rig.link, rig.log(), "was truncated")).contains(StopCause.LOST_RECORDS);
        assertThat(StopCause.of(rig.link, rig.log(), "ZooKeeper was restored")).isEmpty();
        assertThatThrownBy(() -> compareWithNothingRead(rig, 5)).hasMessageContainingAll("M1", "lacks");
    }

    // Fails if: Comparison skips a failed-over partition
    @Test
    void shouldCompareTheCopiedRecordsAfterAFailover() {
        MirrorRig rig = failedOver(SafetyRules.ALL);

        assertThatThrownBy(() -> compareWithNothingRead(rig, 2)).hasMessageContainingAll("M1", "lacks", "kept");
    }

    // Fails if: Comparison leaves out all keys of a compacted partition whose source has lost a record
    @Test
    void shouldCompareTheOtherKeysAfterTheSourcesLoss() {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_4, 0, "cleanup.policy=compact");
        rig.write(3);
        rig.source.reelect(2);
        rig.createLink();
        rig.settle();

        assertThatThrownBy(() -> compareWithNothingRead(rig, 2)).hasMessageContainingAll("M1", "has caught up with []");
    }

    // Fails if: Comparison skips a stopped mirror
    @Test
    void shouldFindKeysThatAStoppedMirrorHasDropped() {
        judge(stoppedAfterCleaning(SafetyRules.ALL));
        MirrorRig rig = stoppedAfterCleaning(SafetyRules.without(SafetyRule.CLEANER_KEEPS_QUIET_KEYS));

        assertThatThrownBy(() -> judge(rig)).hasMessageContainingAll("M1", "has copied up to 40, and lacks");
    }

    // Fails if: Comparison skips a compacted partition whose source has lost a record
    @Test
    void shouldFindDroppedKeysAfterTheSourcesLoss() {
        judge(cleanedAfterLossAtSource(SafetyRules.ALL));
        MirrorRig rig = cleanedAfterLossAtSource(SafetyRules.without(SafetyRule.CLEANER_KEEPS_QUIET_KEYS));

        assertThatThrownBy(() -> judge(rig)).hasMessageContainingAll("M1", "has caught up with");
    }

    // Fails if: Comparison skips a failed-over partition. The history leaves out a record that the source has lost.
    @Test
    void shouldFindADuplicateOfALostRecordAfterAFailover() {
        judge(retriedAfterLossAndFailover(SafetyRules.ALL));
        MirrorRig rig = retriedAfterLossAndFailover(SafetyRules.without(SafetyRule.FAILOVER_KEEPS_PRODUCERS));

        assertThatThrownBy(() -> judge(rig)).hasMessageContainingAll("M3", "for the second time");
    }

    // Fails if: Comparison skips a partition whose source has lost a record
    @Test
    void shouldCompareAPromotionAfterTheSourcesLoss() {
        MirrorRig rig = afterLossAtSource(SafetyRules.without(SafetyRule.PROOF_NEEDS_LOG_END));
        var unused = rig.source.strike(Trouble.STALL);
        rig.switchBy(Action.PROMOTE);

        assertThatThrownBy(() -> judge(rig)).hasMessageContainingAll("M3", "lacks", Writable.STALLED);
    }

    // Fails if: MissingRecords excuses what a promoted partition has not copied
    @Test
    void shouldFindALostRecordByTheHistoryAfterTheSourcesLoss() {
        MirrorRig rig = afterLossAtSource(SafetyRules.without(SafetyRule.SWITCH_NEEDS_ITS_PROOF));
        var unused = rig.operator.act(Action.DELAY_SWITCH);
        rig.switchBy(Action.PROMOTE);
        send(rig, rig.source, batch(rig, 3, "after the abort"));

        assertThatThrownBy(() -> rig.link.compare(true)).hasMessageStartingWith("history_unseen");
    }

    // Fails if: a failed-over partition is not judged
    @Test
    void shouldFindADuplicateByTheHistoryAfterAFailover() {
        MirrorRig rig = failedOver(SafetyRules.without(SafetyRule.FAILOVER_KEEPS_PRODUCERS));

        assertThatThrownBy(() -> rig.link.compare(false)).hasMessageStartingWith("history_duplicate");
    }

    // Fails if: MissingRecords excuses a copied record of a failed-over partition
    @Test
    void shouldExcuseOnlyTheLostAndTheUncopiedRecord() {
        MirrorRig rig = failedOver(SafetyRules.ALL);

        rig.link.compare(false);

        assertThat(rig.counts.all())
                .containsEntry(MirrorCoverage.JUDGED_RECORDS, 2L)
                .containsEntry(MirrorCoverage.EXCUSED_RECORDS, 2L);
        assertThat(rig.counts.excuses().used()).containsOnly(Excuse.LOST_AT_SOURCE, Excuse.UNCOPIED_AT_FAILOVER);
    }

    // Fails if: EpochReader takes the offset of a truncation for one that was committed here
    @Test
    void shouldCutOffAPositionAgainIfTheNextLeaderLacksUncommittedCopies() {
        MirrorRig rig = MirrorRig.linked();
        rig.write(3);
        rig.settle();
        int first = rig.cluster.leader().orElseThrow();
        rig.cluster.network().hold(MessageKind.FETCH_ANSWER, first, 1 + first % 3);
        rig.cluster.network().hold(MessageKind.FETCH_ANSWER, first, 1 + (first + 1) % 3);
        rig.write(2);
        rig.await("the leader has copied", () -> rig.leader().log().end().offset() == 5);
        var unused = rig.operator.act(Action.FAILOVER);
        rig.await("the topic is switched", rig.link::wasSwitched);
        rig.write(1);
        EpochReader reader = rig.startReader(-1, -1);
        reader.seekAhead(6, 0);
        rig.await("the position is cut off", () -> reader.position() == 5);

        rig.cluster.crash(first);
        rig.await("it is cut off again", () -> reader.position() < 5);

        assertThat(reader.position()).isEqualTo(3);
        assertThat(rig.counts.excuses().used()).containsOnly(Excuse.UNCOPIED_AT_FAILOVER);
    }

    // Fails if: ClientHistory.Reader takes every gap behind a loss at the source for a lost place
    @Test
    void shouldFindAConsumerThatSkipsInFrontOfALoss() {
        MirrorRig rig = linked(SafetyRules.ALL);
        for (int offset = 0; offset < 4; offset++) {
            send(rig, rig.source, batch(rig, offset, "v" + offset));
        }
        rig.settle();
        rig.source.reelect(3);
        var unused = rig.awaitStop();
        ClientHistory.Reader reader = rig.link.clientHistory().newReader(rig.log(), Isolation.READ_COMMITTED);
        reader.onPoll(List.of(new RecordMark(0, "k", "v0")));
        reader.onPoll(List.of(new RecordMark(2, "k", "v2")));

        assertThatThrownBy(() -> rig.link.compare(false)).hasMessageStartingWith("history_poll_skip");
    }

    // Fails if: ClientHistory.Reader takes a poll at the next offset for a continuation always, or never behind a loss
    @Test
    void shouldExcuseAPollAtTheNextOffsetOnlyBehindAReplacedRecord() {
        MirrorRig rig = linked(SafetyRules.ALL);
        IntStream.range(0, 5).forEach(id -> send(rig, rig.source, batch(rig, id, "v" + id)));
        rig.settle();
        ClientHistory.Reader early = rig.link.clientHistory().newReader(rig.log(), Isolation.READ_COMMITTED);
        early.onPoll(List.of(new RecordMark(3, "k", "v3"), new RecordMark(4, "k", "v4")));
        rig.cluster.brokerIds().forEach(rig.cluster::wipe);
        rig.source.reelect(4);
        rig.cluster.brokerIds().forEach(rig.cluster::start);
        IntStream.range(5, 7).forEach(id -> send(rig, rig.source, batch(rig, id, "v" + id)));
        rig.settle();

        ClientHistory.Reader late = rig.link.clientHistory().newReader(rig.log(), Isolation.READ_COMMITTED);
        late.onPoll(List.of(new RecordMark(4, "k", "v5")));
        late.onPoll(List.of(new RecordMark(5, "k", "v6")));
        assertThat(rig.counts.excuses().used()).doesNotContain(Excuse.POLL_BEHIND_LOSS);

        early.onPoll(List.of(new RecordMark(5, "k", "v6")));
        rig.link.compare(false);
        assertThat(rig.counts.excuses().used()).contains(Excuse.POLL_BEHIND_LOSS);
    }

    // Fails if: ReadChecks.onFall() accepts any position once the source has lost a record
    @Test
    void shouldJudgeAPositionInFrontOfTheSourcesLoss() {
        assertThat(readAheadOfTheCopy(SafetyRules.ALL)).isEqualTo(6);

        assertThatThrownBy(() -> readAheadOfTheCopy(SafetyRules.without(SafetyRule.POSITION_AWAITS_COPY)))
                .hasMessageContainingAll("M7", "at offset 6", "is out of range");
    }

    // Fails if: EpochReader accepts a truncation from a leader of an earlier epoch
    @Test
    void shouldFindADeposedLeaderThatReportsATruncation() {
        assertThat(returnToDeposedLeader(SafetyRules.ALL, -1)).isEqualTo(7);

        assertThatThrownBy(() -> returnToDeposedLeader(SafetyRules.without(SafetyRule.COPIED_EPOCH_STAYS_OPEN), -1))
                .hasMessageContainingAll("M7", "at offset 7", "ends at 5");
    }

    // Fails if: EpochReader accepts OFFSET_OUT_OF_RANGE from a leader of an earlier epoch
    @Test
    void shouldFindADeposedLeaderThatCallsAPositionOutOfRange() {
        assertThat(returnToDeposedLeader(SafetyRules.ALL, 7)).isEqualTo(7);

        assertThatThrownBy(() -> returnToDeposedLeader(SafetyRules.without(SafetyRule.POSITION_AWAITS_COPY), 7))
                .hasMessageContainingAll("M7", "at offset 7", "is out of range");
    }

    // Fails if: MovingGroup accepts any resumption once the source has lost a record
    @Test
    void shouldJudgeAResumptionInFrontOfTheSourcesLoss() {
        // One group in three never joins, and so does not resume.
        int seed = IntStream.rangeClosed(1, SEEDS)
                .filter(each -> moveGroupAheadOfTheCopy(each, SafetyRules.ALL))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no member resumes in " + SEEDS + " seeds"));

        assertThatThrownBy(() -> moveGroupAheadOfTheCopy(seed, SafetyRules.without(SafetyRule.MOVE_AWAITS_MIRROR)))
                .hasMessageContainingAll("M5", "resumes here at 5, and the group is at 7");
    }

    /**
     * The mirror has five records, the group has read seven, and the source loses its eighth. Returns whether a member has resumed at the
     * group's offset.
     */
    private static boolean moveGroupAheadOfTheCopy(long seed, SafetyRules rules) {
        MirrorRig rig = new MirrorRig(seed, rules, Origin.KAFKA_4, 0);
        SourceGroup atSource = rig.source.group();
        MovingGroup group = new MovingGroup(rig.link, rig.clients, atSource, rig.operator, rig.counts);
        group.start();
        rig.createLink(SourceGroup.NAME);
        rig.write(5);
        rig.await("it has copied", () -> rig.cluster.checks().durability().committedEnd(MirrorRig.PARTITION) == 5);
        Runnable liftQuota = rig.source.strike(Trouble.QUOTA);
        rig.cluster.run(MirrorWorkload.QUIET);
        rig.write(2);
        rig.await("the group commits", () -> atSource.committed().orElseThrow().offset() == 7);
        atSource.setMember(false);
        rig.write(1);
        rig.source.reelect(7);

        var unused = group.move();
        rig.cluster.run(Duration.ofSeconds(3));
        liftQuota.run();
        group.finish();
        return rig.counts.all().getOrDefault(MirrorCoverage.MOVED_GROUPS, 0L) == 1;
    }

    /** The mirror has five records, and the source loses its eighth. Returns where a consumer is that began at offset 6. */
    private static long readAheadOfTheCopy(SafetyRules rules) {
        MirrorRig rig = caughtUp(rules);
        var unused = rig.pause();
        rig.write(3);
        rig.source.reelect(7);
        EpochReader reader = rig.startReader(6, -1);
        rig.cluster.run(Duration.ofSeconds(1));
        return reader.position();
    }

    /**
     * A consumer gets to offset 7 at the next leader, and then reaches only the old one, which has five records. Returns its position.
     *
     * @param from where it begins, without an epoch; -1 for the log start
     */
    private static long returnToDeposedLeader(SafetyRules rules, long from) {
        MirrorRig rig = caughtUp(rules);
        SimCluster cluster = rig.cluster;
        int deposed = cluster.leader().orElseThrow();
        List<Integer> others =
                cluster.brokerIds().stream().filter(id -> id != deposed).toList();
        others.forEach(id -> cluster.cut(id, deposed));
        cluster.cutFromZooKeeper(deposed);
        cluster.pause(deposed);
        rig.await(
                "another leads", () -> cluster.leader().filter(others::contains).isPresent());
        rig.write(2);
        rig.await("it has copied", () -> cluster.checks().durability().committedEnd(MirrorRig.PARTITION) == 7);
        EpochReader reader = rig.startReader(from, -1);
        cluster.run(Duration.ofSeconds(3));
        assertThat(reader.position()).isEqualTo(7);

        var unused = rig.source.network().cut();
        others.forEach(cluster::crash);
        cluster.resume(deposed);
        cluster.run(Duration.ofSeconds(5));
        return reader.position();
    }

    private static MirrorRig linked(SafetyRules rules) {
        MirrorRig rig = new MirrorRig(rules, Origin.KAFKA_2_8, 0);
        rig.createLink();
        return rig;
    }

    private static MirrorRig caughtUp(SafetyRules rules) {
        MirrorRig rig = linked(rules);
        rig.write(5);
        rig.settle();
        return rig;
    }

    private static void compareWithNothingRead(MirrorRig rig, long endOffset) {
        new Comparison(rig.log(), List.of(), endOffset, new MissingRecords(rig.log(), endOffset, false)).check(false);
    }

    /** The checks with which a run ends. */
    private static void judge(MirrorRig rig) {
        rig.link.compare(rig.operator.hasPromoted());
        rig.cluster.checks().compareReplicas();
    }

    private static MirrorRig stoppedAfterCleaning(SafetyRules rules) {
        MirrorRig rig = compacted(rules);
        rig.createLink();
        cleanTwice(rig);
        rig.source.reelect(39);
        var unused = rig.awaitStop();
        return rig;
    }

    private static MirrorRig cleanedAfterLossAtSource(SafetyRules rules) {
        MirrorRig rig = compacted(rules);
        rig.write(3);
        rig.source.reelect(2);
        rig.createLink();
        cleanTwice(rig);
        return rig;
    }

    private static MirrorRig compacted(SafetyRules rules) {
        return new MirrorRig(rules, Origin.KAFKA_4, 0, "cleanup.policy=compact", "min.cleanable.dirty.ratio=0");
    }

    /** Forty records with keys of their own. */
    private static void cleanTwice(MirrorRig rig) {
        for (int pass = 0; pass < 2; pass++) {
            rig.write(20);
            rig.settle();
        }
    }

    /** The source loses a record that was copied, and its producer sends it again here. */
    private static MirrorRig retriedAfterLossAndFailover(SafetyRules rules) {
        MirrorRig rig = caughtUp(rules);
        ProducedBatch retried = batch(rig, 1, "retried");
        rig.write(retried);
        rig.settle();
        var unused = rig.pause();
        rig.source.reelect(5);
        rig.switchBy(Action.FAILOVER);
        send(rig, rig.writes, retried);
        rig.settle();
        return rig;
    }

    private static void playFinale(MirrorRig rig) {
        new LinkFinale(rig.link, rig.operator, rig.source, rig.clients).play();
    }

    /** The source has lost its second record before it was copied. */
    private static MirrorRig afterLossAtSource(SafetyRules rules) {
        MirrorRig rig = new MirrorRig(rules, Origin.KAFKA_4, 0);
        send(rig, rig.source, batch(rig, 1, "kept"));
        send(rig, rig.source, batch(rig, 2, "lost"));
        rig.source.reelect(1);
        rig.createLink();
        rig.settle();
        return rig;
    }

    /** One more record is not copied, and a copied one is sent again here. */
    private static MirrorRig failedOver(SafetyRules rules) {
        MirrorRig rig = afterLossAtSource(rules);
        ProducedBatch retried = batch(rig, 3, "retried");
        rig.write(retried);
        rig.settle();
        var unused = rig.pause();
        send(rig, rig.source, batch(rig, 4, "uncopied"));
        rig.switchBy(Action.FAILOVER);
        send(rig, rig.writes, retried);
        return rig;
    }

    private static ProducedBatch batch(MirrorRig rig, long producerId, String value) {
        return rig.batch(ProducedBatch.Kind.PLAIN, new ProducerStamp(producerId, (short) 0, 0), "k", value);
    }

    /** Until it is acknowledged. */
    private static void send(MirrorRig rig, Writable target, ProducedBatch batch) {
        ClientHistory.Writer writer = rig.link.clientHistory().newWriter(0, Acks.ALL);
        List<Writable.Outcome> outcomes = new ArrayList<>();
        while (outcomes.size() < 20 && !outcomes.contains(Writable.Outcome.ACKNOWLEDGED)) {
            int before = outcomes.size();
            writer.produce(target, batch, outcomes::add);
            rig.await("a response", () -> outcomes.size() > before);
        }
        assertThat(outcomes).contains(Writable.Outcome.ACKNOWLEDGED);
    }
}
