package io.tidemark.sim.mirror;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.Acks;
import io.tidemark.model.MirrorState;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.mirror.kafka.KafkaModel;
import io.tidemark.sim.plan.MirrorFault;
import io.tidemark.sim.plan.MirrorPlan;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Situations that random faults seldom make, played on a mirror that has caught up and is neither compacted nor tiered. All invariants go on.
 * No other fault strikes, so its own checks are exact.
 */
final class LinkFinale {
    /** Shorter than a reset lasts, and longer than the copy of one record takes. */
    private static final Duration CONSUMERS_PAUSE =
            MirrorWorkload.TIMES.longestPause().multipliedBy(3).dividedBy(2);

    private final Link link;
    private final SimCluster cluster;
    private final LinkOperator operator;
    private final KafkaModel source;
    private final CopiedLog log;
    private final ScriptedConsumer consumer;

    /** @param clients leads to the mirror's cluster */
    LinkFinale(Link link, LinkOperator operator, KafkaModel source, KafkaNetwork clients) {
        this.link = link;
        this.cluster = link.cluster();
        this.operator = operator;
        this.source = source;
        this.log = link.logs().getFirst();
        this.consumer = new ScriptedConsumer(cluster, clients, log.partition());
    }

    /** Lets time pass. */
    void play() {
        cluster.world().note("the link's finale begins");
        link.counts().add(MirrorCoverage.FINALES);
        operator.endRepairs();
        operator.undrain();
        // The session of a process that the last fault has ended may be yet to expire.
        cluster.run(cluster.settings().sessionTimeout());
        settle();
        bringNextEpoch();
        source.withholdStart(true);
        resetUnderConsumers();
        source.withholdStart(false);
        if (source.origin() != MirrorPlan.Origin.KAFKA_2_4) {
            recreateInPause();
        }
    }

    /** The source reaches the mirror's leader epoch twice. The second time a consumer brings a position of it before the link has seen it. */
    private void bringNextEpoch() {
        int epoch = leader().view().leaderEpoch();
        source.beginEpoch(epoch);
        write();
        settle();
        Runnable reconnect = source.network().cut();
        int raised = leader().view().leaderEpoch();
        source.beginEpoch(Math.max(raised, epoch + 2));
        long position = write();
        if (raised < epoch + 2) {
            new ReadChecks(log).onFall(position, "has an epoch above the leader's after two elections at the source");
        }
        OffsetLookup end = leader().consumerReads().reachOfEpoch(raised, raised);
        if (!(end instanceof OffsetLookup.Found found && found.offset() >= position)) {
            new ReadChecks(log).onFall(position, "has the source's latest epoch, and is told " + end);
        }
        reconnect.run();
        settle();
    }

    /** The last record is removed behind three consumers without epochs: a running one, a late one, and a stopped one with a group. */
    private void resetUnderConsumers() {
        long end = log.history().endOffset();
        consumer.commit(end);
        settle();
        operator.ask(new MirrorChange.Truncate(
                LinkOperator.LINK, Source.TOPIC, ofFirst(end - 1), Optional.empty(), ofFirst(end)));
        awaitLeaderIn(MirrorState.Mode.RESETTING);
        cluster.run(CONSUMERS_PAUSE);
        Runnable reconnect = source.network().cut();
        requireOutOfRange(end, "a running consumer");
        awaitLeaderIn(MirrorState.Mode.COPYING);
        requireOutOfRange(end, "a consumer that comes before the copy");
        reconnect.run();
        settle();
        long committed = consumer.committed();
        if (committed != end - 1) {
            throw MirrorRule.M5.violation("a group resumes at " + committed + " after a reset to " + (end - 1));
        }
        settle();
    }

    private void requireOutOfRange(long position, String who) {
        KafkaError error = consumer.fetch(position);
        if (error != KafkaError.OFFSET_OUT_OF_RANGE) {
            throw MirrorRule.M7.violation(
                    who + " gets " + error + " at offset " + position + ", and skips what replaces a removed record");
        }
    }

    /** Only the id tells the new topic from the old one. {@link CopiedLog} sees to it that nothing of it is appended. */
    private void recreateInPause() {
        Runnable resume = operator.act(MirrorFault.Action.PAUSE);
        cluster.run(MirrorWorkload.QUIET.multipliedBy(2));
        source.recreateAlike();
        write();
        resume.run();
        MirrorRule.M8.await(
                cluster,
                () -> link.logs().stream()
                        .filter(each -> each.state().mode() != MirrorState.Mode.STOPPED)
                        .findFirst()
                        .map(each -> each.partition() + " does not notice that its source was created anew"));
        settle();
    }

    /** One record at the source; returns the offset behind it. */
    private long write() {
        long end = log.history().endOffset();
        source.produce(
                0, ProducedBatch.single("finale" + end, cluster.world().clock().wallMs()), Acks.LEADER, reply -> {});
        cluster.await("the source commits", () -> log.history().endOffset() > end, MirrorWorkload.STARTED);
        return log.history().endOffset();
    }

    private void awaitLeaderIn(MirrorState.Mode mode) {
        cluster.await(
                "the mirror is led in the mode " + mode,
                () -> log.leader()
                        .flatMap(Partition::state)
                        .filter(state -> state.mirror().mode() == mode)
                        .isPresent(),
                MirrorWorkload.STARTED);
    }

    private void settle() {
        MirrorRule.M8.await(cluster, () -> link.unsettled().or(operator::unfinished));
    }

    private Partition leader() {
        return log.leader().orElseThrow();
    }

    private static SortedMap<Integer, Long> ofFirst(long offset) {
        SortedMap<Integer, Long> byPartition = new TreeMap<>();
        byPartition.put(0, offset);
        return byPartition;
    }
}
