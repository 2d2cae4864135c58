package io.tidemark.sim.mirror;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.MirrorState;
import io.tidemark.runtime.EventLoop;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.mirror.SourceGroup.Commit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An application whose group commits at the source, and is redeployed here. It checks what the mirror's coordinator gives (M5). After the
 * move it commits here, and a straggler at the source commits once more.
 */
final class MovingGroup {
    private static final int ID = 560;
    private static final Duration TIMEOUT = Duration.ofMillis(700);
    private static final Duration USUAL_MOVE = Duration.ofSeconds(2);
    private static final int LONGEST_PAUSE_MS = 120;
    private static final int LAST_WITH_NAMES = 9;
    private static final int NEVER_JOINS_ONE_IN = 3;
    private static final String MEMBER = "redeployed";

    /** The metadata of what is committed here. */
    private static final String OWN = "own";

    private final Link link;
    private final SimCluster cluster;
    private final SourceGroup atSource;
    private final LinkOperator operator;
    private final Counts counts;
    private final ProcessThreads threads;
    private final EventLoop loop;
    private final SourceCluster brokers;
    private Phase phase = Phase.WATCHING;
    private long highestWatermark;
    private boolean isResting;

    /** What it does here. */
    private enum Phase {
        WATCHING,
        JOINING,
        RESUMING,
        LEAVING,
        COMMITTING,
        COMMITTED
    }

    MovingGroup(Link link, KafkaNetwork clients, SourceGroup atSource, LinkOperator operator, Counts counts) {
        this.link = link;
        this.cluster = link.cluster();
        this.atSource = atSource;
        this.operator = operator;
        this.counts = counts;
        this.threads = new ProcessThreads(cluster.world(), ID, "client/" + ID);
        this.loop = threads.open("group");
        this.brokers = new SourceCluster(clients.sourcesOf(threads), "mirror", "", loop, TIMEOUT);
    }

    /** Lets time pass until the offsets topic exists, so that every backup of ZooKeeper has it. */
    void start() {
        atSource.setMember(true);
        atSource.commits().add(new Commit(0, -1));
        cluster.world().afterEach(this::followWatermark);
        loop.execute(this::consumeAtSource);
        loop.execute(this::step);
        cluster.await(
                "the group has a coordinator",
                () -> cluster.leader(SimCluster.offsetsOf(SourceGroup.NAME)).isPresent(),
                MirrorWorkload.STARTED);
    }

    /** A consumer starts here, as a member or with partitions of its own choice. Returns the task that ends the one at the source. */
    Runnable move() {
        if (phase == Phase.WATCHING) {
            phase = threads.randomness().oneIn(NEVER_JOINS_ONE_IN) ? Phase.COMMITTING : Phase.JOINING;
        }
        return () -> atSource.setMember(false);
    }

    /** Until {@link #finish}: a coordinator writes for each fetch of offsets, so its replicas would not come to rest. */
    void rest() {
        isResting = true;
    }

    /** To be called when the link has settled. The group has to have moved, unless its mirror cannot reach its offset. */
    void finish() {
        isResting = false;
        if (phase != Phase.WATCHING && !staysForACause()) {
            MirrorRule.M5.await(
                    cluster,
                    () -> Optional.of("the group stays in the phase " + phase)
                            .filter(problem -> phase != Phase.COMMITTED));
            cluster.run(MirrorWorkload.QUIET);
        }
        threads.die();
        cluster.await("the replicas are at rest", cluster.checks()::isAtRest, MirrorWorkload.STARTED);
    }

    private boolean staysForACause() {
        boolean stays = isOffsetOutOfReach() && !cluster.world().runUntil(() -> phase == Phase.COMMITTED, USUAL_MOVE);
        return counts.excuses().useIf(Excuse.OFFSET_OUT_OF_REACH, stays);
    }

    private boolean isOffsetOutOfReach() {
        CopiedLog log = link.logs().getFirst();
        return log.state().mode() == MirrorState.Mode.STOPPED
                || log.history().wasDeleted()
                || log.history().hasLostBelow(atSource.committed().orElseThrow().offset());
    }

    private void followWatermark() {
        for (ReplicaMirror replica : cluster.checks().mirrors().of(SimCluster.PARTITION)) {
            highestWatermark = Math.max(highestWatermark, replica.highWatermark());
        }
    }

    private void consumeAtSource() {
        List<SourceHistory.Batch> log = link.source().histories().getFirst().current();
        if (atSource.hasMember() && !log.isEmpty()) {
            BatchMark last = log.getLast().mark;
            atSource.commits().add(new Commit(last.lastOffset() + 1, last.epoch()));
        }
        if (atSource.hasMember()) {
            afterPause(this::consumeAtSource);
        }
    }

    private void step() {
        if (isResting) {
            afterPause(this::step);
            return;
        }
        var request = new FindCoordinatorMessages.Request(0, List.of(SourceGroup.NAME));
        call(brokers.callAny(FindCoordinatorMessages.API, request), response -> {
            FindCoordinatorMessages.Coordinator found = response.coordinators().getFirst();
            if (found.errorCode() == KafkaError.NONE) {
                call(brokers.shared(found.nodeId()), this::stepAt);
            } else {
                retry();
            }
        });
    }

    private void stepAt(SourceConnection coordinator) {
        switch (phase) {
            case JOINING -> heartbeat(coordinator, 0, Phase.RESUMING);
            case LEAVING -> heartbeat(coordinator, -1, Phase.COMMITTING);
            case COMMITTING -> commit(coordinator);
            default -> fetch(coordinator, phase);
        }
    }

    private void heartbeat(SourceConnection coordinator, int memberEpoch, Phase next) {
        var request = new ConsumerGroupHeartbeatMessages.Request(
                SourceGroup.NAME,
                MEMBER,
                memberEpoch,
                null,
                null,
                SimSettings.GROUP_SESSION_MS,
                List.of(Source.TOPIC),
                null,
                null,
                List.of());
        call(brokers.call(coordinator, ConsumerGroupHeartbeatMessages.API, request), response -> {
            cluster.world().note(() -> "the group's member is " + phase + ": " + response.errorCode());
            if (response.errorCode() == KafkaError.NONE || next == Phase.COMMITTING) {
                phase = next;
            }
            afterPause(this::step);
        });
    }

    private void commit(SourceConnection coordinator) {
        var topic = new OffsetCommitMessages.Topic(
                Source.TOPIC, Absent.TOPIC_ID, List.of(new OffsetCommitMessages.Partition(0, 0, -1, OWN)));
        var request = new OffsetCommitMessages.Request(SourceGroup.NAME, -1, "", null, -1, List.of(topic));
        call(coordinator.call(OffsetCommitMessages.API, LAST_WITH_NAMES, request, TIMEOUT), response -> {
            KafkaError error =
                    response.topics().getFirst().partitions().getFirst().errorCode();
            cluster.world().note(() -> "the group commits here: " + error);
            if (error == KafkaError.NONE) {
                phase = Phase.COMMITTED;
                atSource.commits()
                        .add(new Commit(atSource.committed().orElseThrow().offset() + 1, -1));
            }
            counts.addIf(error == KafkaError.POLICY_VIOLATION, MirrorCoverage.REFUSED_COMMITS);
            afterPause(this::step);
        });
    }

    private void fetch(SourceConnection coordinator, Phase asked) {
        var topic = new OffsetFetchMessages.Topic(Source.TOPIC, Absent.TOPIC_ID, List.of(0));
        var request = new OffsetFetchMessages.Request(
                List.of(new OffsetFetchMessages.Group(SourceGroup.NAME, null, -1, List.of(topic))), false);
        call(coordinator.call(OffsetFetchMessages.API, LAST_WITH_NAMES, request, TIMEOUT), response -> {
            response.groups().stream()
                    .filter(group -> group.errorCode() == KafkaError.NONE)
                    .flatMap(group -> group.topics().stream())
                    .flatMap(each -> each.partitions().stream())
                    .filter(each -> each.errorCode() == KafkaError.NONE)
                    .forEach(each -> check(each, asked));
            afterPause(this::step);
        });
    }

    private void check(OffsetFetchMessages.PartitionResult found, Phase asked) {
        long offset = found.committedOffset();
        boolean isOwn = OWN.equals(found.metadata());
        if (offset >= 0 && !isOwn) {
            checkCopied(new Commit(offset, found.committedLeaderEpoch()));
        }
        if (asked == Phase.COMMITTED && !isOwn && areOffsetsKept()) {
            throw MirrorRule.M5.violation("the group's own offset is replaced by " + offset);
        }
        if (asked == Phase.RESUMING) {
            phase = Phase.LEAVING;
            checkResumes(offset);
        }
    }

    private boolean areOffsetsKept() {
        return !cluster.checks()
                .durability()
                .excusesLoss(SimCluster.offsetsOf(SourceGroup.NAME), Excuse.LOST_COPIED_OFFSETS);
    }

    private boolean mayResumeElsewhere(long offsetAtSource) {
        CopiedLog log = link.logs().getFirst();
        return log.excuses(Excuse.MOVED_BY_FAILOVER, operator.mayHaveFailedOver())
                || log.excuses(Excuse.OFFSET_OUT_OF_REACH, !log.isSoundPosition(offsetAtSource))
                || !areOffsetsKept();
    }

    /** An offset that was lowered has no epoch. */
    private void checkCopied(Commit copied) {
        counts.add(MirrorCoverage.COPIED_OFFSETS);
        boolean isOfSource = atSource.commits().stream()
                .anyMatch(
                        commit -> commit.equals(copied) || (copied.epoch() < 0 && copied.offset() <= commit.offset()));
        if (!isOfSource || copied.offset() > highestWatermark) {
            throw MirrorRule.M5.violation("the group has " + copied + " here, where the high watermark has reached "
                    + highestWatermark + "; at the source it has " + atSource.committed());
        }
    }

    private void checkResumes(long offset) {
        long last = atSource.committed().orElseThrow().offset();
        if (!atSource.hasMember() && offset == last) {
            counts.add(MirrorCoverage.MOVED_GROUPS);
        } else if (!mayResumeElsewhere(last)) {
            throw MirrorRule.M5.violation("a member resumes here at " + offset + ", and the group is at " + last
                    + " at the source" + (atSource.hasMember() ? ", where it still has a member" : ""));
        }
    }

    private void retry() {
        brokers.distrustMetadata();
        afterPause(this::step);
    }

    private void afterPause(Runnable task) {
        var _ = loop.schedule(Duration.ofMillis(1L + threads.randomness().nextInt(LONGEST_PAUSE_MS)), task);
    }

    private <T> void call(CompletableFuture<T> future, Consumer<T> onValue) {
        SourceException.settle(future, loop, onValue, failure -> retry());
    }
}
