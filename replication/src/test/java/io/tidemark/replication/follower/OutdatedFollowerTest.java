package io.tidemark.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.ScrubPoint;
import io.tidemark.core.log.UnknownProducers;
import io.tidemark.core.log.cleaner.internal.CleanerDeletions;
import io.tidemark.core.log.cleaner.internal.HeldDeletions;
import io.tidemark.core.log.cleaner.internal.LogDeletions;
import io.tidemark.model.Acks;
import io.tidemark.model.Finding;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.ReplicaSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower that was away while its leader forgot deletions. The tests play the cleaner, and the controller's new epoch. */
final class OutdatedFollowerTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final Duration WHILE = Duration.ofMillis(2_500);
    private static final int HAD = 5;
    private static final int FORGOTTEN = 8;

    private final TestCluster cluster = new TestCluster(FollowerFlush.NONE);
    private int written;

    @BeforeEach
    void start() {
        List.of(1, 2, 3).forEach(cluster::start);
        cluster.create(P0, 1, 2, 3);
        cluster.elect(P0, 1, 1, 2, 3);
        write(HAD);
    }

    @AfterEach
    void shouldHaveFailedNowhere() {
        cluster.assertNothingFailed();
    }

    private void write(int records) {
        for (int i = 0; i < records; i++) {
            cluster.broker(1).produce(Acks.LEADER, 0, P0, TestLogs.batch("value " + written++));
        }
        cluster.advance(WHILE);
    }

    private void missDeletions(Integer... away) {
        List.of(away).forEach(cluster::kill);
        cluster.setIsr(P0, Stream.of(1, 2, 3).filter(cluster::isUp).toArray(Integer[]::new));
        write(HAD);
        deletions(1).forgottenBelow(FORGOTTEN);
        List.of(away).forEach(cluster::start);
        cluster.advance(WHILE);
    }

    private Partition replica(int id) {
        return cluster.broker(id).partition(P0);
    }

    private LogDeletions deletions(int id) {
        return cluster.log(id, P0).deletions();
    }

    private long end(int id) {
        return cluster.log(id, P0).end().offset();
    }

    private List<Finding> findings(int id) {
        return replica(id).compaction().findings(1_000);
    }

    private void elect(int leader, Integer... isr) {
        cluster.elect(P0, leader, isr);
        cluster.advance(WHILE);
    }

    private void standStill() {
        cluster.advance(ReplicaSettings.DEFAULTS.replicaLagTimeMax());
        cluster.checkIsr();
        cluster.advance(WHILE);
    }

    // Fails if: MissedDeletions.screen() lets it append; takeRestart() gives nothing
    @Test
    void shouldAppendNothingAndCopyAfreshInTheEpochThatItAskedFor() {
        missDeletions(3);

        assertThat(end(3)).isEqualTo(HAD);
        assertThat(cluster.state(P0).isrIds()).containsExactly(1, 2);
        assertThat(replica(3).damageReport()).isPresent();
        assertThat(findings(3)).extracting(Finding::kind).containsExactly(Finding.Kind.REPLICA_OUTDATED);

        elect(1, 1, 2);

        assertThat(replica(3).compaction().restarts()).isOne();
        assertThat(cluster.batches(3, P0)).isEqualTo(cluster.batches(1, P0));
        assertThat(deletions(3).forgottenBelow()).isEqualTo(FORGOTTEN);
        assertThat(cluster.state(P0).isrIds()).contains(3);
        assertThat(replica(3).belowHighWatermarkCuts()).isZero();
        assertThat(findings(3)).isEmpty();
    }

    // Fails if: Partition.appendAsFollower() does not record the bound
    @Test
    void shouldKnowAfterARestartWhatItsCopyLacks() {
        missDeletions(3);
        elect(1, 1, 2);

        cluster.kill(3);
        cluster.start(3);

        assertThat(deletions(3).forgottenBelow()).isEqualTo(FORGOTTEN);
    }

    // Fails if: FollowerSide.restartIfOutdated() does not ask whyUncut()
    @Test
    void shouldKeepItsLogWhileItMayBeElected() {
        missDeletions(3);

        elect(1, 1, 2, 3);

        assertThat(replica(3).compaction().restarts()).isZero();
        assertThat(end(3)).isEqualTo(HAD);
    }

    // Fails if: MissedDeletions.takeRestart() goes by what an earlier leader has said
    @Test
    void shouldContinueItsLogUnderALeaderThatHasTheDeletions() {
        missDeletions(3);

        elect(2, 1, 2);

        assertThat(replica(3).compaction().restarts()).isZero();
        assertThat(cluster.batches(3, P0)).isEqualTo(cluster.batches(2, P0));
    }

    // Fails if: CompactedReplica.newsFor() ignores the leader's corruption
    @Test
    void shouldKeepTheLastCopyOfWhatIsCorruptInTheLeader() {
        cluster.flip(1, P0, 70);
        missDeletions(3);
        var unused = cluster.log(1, P0).scrub(ScrubPoint.FRONT, 1 << 20);
        assertThat(cluster.log(1, P0).damage()).isPresent();
        cluster.advance(WHILE);

        assertThat(replica(3).damageReport()).isEmpty();
        elect(1, 1, 2);
        assertThat(end(3)).isEqualTo(HAD);
    }

    // Fails if: DeletionProgress.allowRestart() is always true, or makes each wait for the other
    @Test
    void shouldEmptyOneReplicaAtATime() {
        missDeletions(2, 3);
        standStill();

        assertThat(replica(3).damageReport()).isEmpty();
        elect(1, 1);
        assertThat(List.of(end(2), end(3))).containsExactly(2L * HAD, (long) HAD);

        elect(1, 1, 2);
        assertThat(end(3)).isEqualTo(2L * HAD);
    }

    // Fails if: CompactedReplica.keepsLog() is false; DeletionProgress.allowRestart() waits for a replica without a
    // turn
    @Test
    void shouldNotAskToLeaveTheEligibleSetNorHoldUpAnotherReplica() {
        cluster.eligible(2);
        missDeletions(2, 3);
        standStill();

        assertThat(replica(2).damageReport()).isEmpty();
        assertThat(findings(2)).singleElement().asString().contains("min.insync.replicas");
        assertThat(replica(3).damageReport()).isPresent();

        elect(1, 1);
        assertThat(cluster.state(P0).isrIds()).containsExactly(1, 3);
        assertThat(replica(2).damageReport()).isPresent();
    }

    // Fails if: CompactedReplica.waiting() names a deadline for a replica that has missed one
    @Test
    void shouldSayOfAnAbsentReplicaThatItsTimeIsOver() {
        cluster.kill(3);
        cluster.setIsr(P0, 1, 2);
        write(HAD);
        cluster.log(1, P0)
                .reconfigure(LogConfig.DEFAULTS.with(CompactionConfig.DEFAULTS.withPolicy(CleanupPolicy.COMPACT)));
        ((CleanerDeletions) deletions(1)).onPassed(Optional.of(new HeldDeletions(FORGOTTEN, 0, FORGOTTEN)));
        standStill();
        cluster.checkIsr();
        assertThat(findings(1)).extracting(Finding::kind).containsExactly(Finding.Kind.DELETIONS_WAITING);

        deletions(1).forgottenBelow(FORGOTTEN);
        cluster.checkIsr();

        assertThat(findings(1)).singleElement().asString().contains("broker 3 lacks", "when it returns");
    }

    // Fails if: DeletionProgress.goesFirst() goes by the id
    @Test
    void shouldEmptyTheShortestLogFirst() {
        cluster.kill(3);
        write(1);
        cluster.kill(2);
        cluster.setIsr(P0, 1);
        write(HAD);
        deletions(1).forgottenBelow(FORGOTTEN);
        List.of(2, 3).forEach(cluster::start);
        cluster.advance(WHILE);
        standStill();

        assertThat(replica(2).damageReport()).isEmpty();
        assertThat(replica(3).damageReport()).isPresent();
    }

    // Fails if: DeletionProgress.goesFirst() ignores who was allowed to restart
    @Test
    void shouldNotGiveAReturningReplicaTheTurnThatAnotherMayBeUsing() {
        cluster.kill(2);
        missDeletions(3);
        standStill();
        assertThat(replica(3).damageReport()).isPresent();

        cluster.start(2);
        cluster.advance(WHILE);

        assertThat(findings(2)).extracting(Finding::kind).containsExactly(Finding.Kind.REPLICA_OUTDATED);
        assertThat(replica(2).damageReport()).isEmpty();
    }

    // Fails if: MissedDeletions.screen() ignores the log's own bound; onLeading() keeps it
    @Test
    void shouldGoOnWithACopyThatBeganAfterTheDeletionsWereForgotten() {
        missDeletions(2, 3);
        deletions(2).forgottenBelow(FORGOTTEN);
        cluster.advance(WHILE);
        assertThat(end(2)).isEqualTo(2L * HAD);

        deletions(3).forgottenBelow(FORGOTTEN);
        cluster.kill(1);
        cluster.kill(2);
        elect(3, 3);
        assertThat(deletions(3).forgottenBelow()).isEqualTo(HAD);
    }

    // Fails if: MissedDeletions.mayLackMarker() is false
    @Test
    void shouldNotGoOnWithAnInterruptedCopyThatHasAnOpenTransaction() {
        ByteBuffer batch = TestLogs.batch("open");
        RecordBatch.at(batch, 0).stampTransactional(new ProducerStamp(7, (short) 0, 0));
        cluster.log(1, P0).transactions().append(batch, 1, UnknownProducers.NEW_ONLY, 1);
        write(1);
        deletions(3).forgottenBelow(FORGOTTEN);

        missDeletions(3);

        assertThat(replica(3).damageReport()).isPresent();
    }

    // Fails if: FollowerProgress counts no ended wait; MissedDeletions ignores the count
    @ParameterizedTest
    @CsvSource({"6, false", "8, true"})
    void shouldStartACopyAgainThatStoodStillInATransactionForLongerThanTheWait(int days, boolean isOutdated) {
        ByteBuffer batch = TestLogs.batch("open");
        RecordBatch.at(batch, 0).stampTransactional(new ProducerStamp(7, (short) 0, 0));
        cluster.log(1, P0).transactions().append(batch, 1, UnknownProducers.NEW_ONLY, 1);
        write(1);
        cluster.pool(3).unfollow(P0);
        cluster.setIsr(P0, 1, 2);
        write(HAD);
        // As in a copy that began after that compaction, so that the bound alone shows nothing.
        deletions(3).forgottenBelow(FORGOTTEN);
        deletions(1).forgottenBelow(FORGOTTEN);

        var unused = replica(1)
                .checkIsr(cluster.broker(1).nowNs() + Duration.ofDays(days).toNanos());
        cluster.pool(3).follow(replica(3), 1, TestCluster.endpoint(1));
        cluster.advance(WHILE);

        assertThat(replica(3).damageReport().isPresent()).isEqualTo(isOutdated);
        assertThat(end(3)).isEqualTo(isOutdated ? HAD + 2 : end(1));
    }

    // Fails if: DeletionProgress.deliveredTo() counts only flushes, or none; FetchSession.dueRound() ignores compaction
    @Test
    void shouldReleaseDeletionsOfAnIdlePartitionAndNameWhoHoldsThem() {
        assertThat(deletions(1).hold().deliveredBelow()).isEqualTo(HAD);
        assertThat(deletions(2).hold().deliveredBelow()).isZero();

        deletions(1).forgottenBelow(2);
        cluster.advance(ReplicaSettings.DEFAULTS.replicaLagTimeMax());
        assertThat(deletions(2).hold().deliveredBelow()).isEqualTo(2);

        cluster.kill(3);
        elect(2, 1, 2);
        assertThat(deletions(2).hold().deliveredBelow()).isZero();
        cluster.log(2, P0)
                .reconfigure(LogConfig.DEFAULTS.with(CompactionConfig.DEFAULTS.withPolicy(CleanupPolicy.COMPACT)));
        ((CleanerDeletions) deletions(2)).onPassed(Optional.of(new HeldDeletions(3, 0, 3)));
        assertThat(findings(2))
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .contains("for brokers [3]", "1970-01-08T00:00:00Z");
    }
}
