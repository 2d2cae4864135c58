package io.tidemark.sim.mirror;

import io.tidemark.mirror.cutover.EndsQuery;
import io.tidemark.mirror.cutover.LocalQuery;
import io.tidemark.mirror.cutover.Proof;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.runtime.EventLoop;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.plan.MirrorFault;
import io.tidemark.wire.v1.SyncLinkRequest;
import io.tidemark.wire.v1.SyncLinkResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one link by what ZooKeeper holds: creates it, pauses and throttles it, gets stopped mirrors going, and switches. It knows where a
 * mirror and its source differ, as {@code mirror verify} would tell it.
 */
final class LinkOperator {
    static final String LINK = "source";
    private static final int ID = 530;
    private static final Duration TICK = Duration.ofMillis(80);
    private static final Duration PROOF_INTERVAL = Duration.ofMillis(150);
    private static final Duration TIMEOUT = Duration.ofMillis(400);
    private static final int THROTTLED_BYTES_PER_SECOND = 1_500;
    private static final int MOST_REPAIRS = 4;
    private static final List<String> TOPICS = List.of(Source.TOPIC);

    private final Link link;
    private final SimCluster cluster;
    private final Source source;
    private final ControllerCalls controller;
    private final ProcessThreads threads;
    private final EventLoop loop;
    private final SourceCluster brokers;
    private final Proof proof;
    private MirrorLink.Scope scope = MirrorLink.Scope.of(Source.TOPIC);
    private MirrorFault.@Nullable Action cutOver;
    private Optional<MirrorChange> reverse = Optional.empty();
    private int repairsLeft;
    private int pauses;
    private int throttles;
    private boolean isProving;
    private boolean hasSynced;
    private boolean isRefused;
    private boolean delaysSwitch;
    private @Nullable DelayedSwitch delayed;

    LinkOperator(Link link, boolean repairs) {
        this.link = link;
        this.cluster = link.cluster();
        this.source = link.source();
        this.controller = new ControllerCalls(cluster);
        this.threads = new ProcessThreads(cluster.world(), ID, "client/" + ID);
        this.loop = threads.open("operator");
        this.brokers = new SourceCluster(source.network().sourcesOf(threads), LINK, "", loop, TIMEOUT);
        this.proof = new Proof(PROOF_INTERVAL, cluster.settings().replica().rules());
        this.repairsLeft = repairs ? MOST_REPAIRS : 0;
    }

    /** The topic exists here, and becomes a mirror by that change. */
    void startReversed(MirrorChange.Reverse change, SortedMap<String, String> configs) {
        reverse = Optional.of(change);
        start(configs, List.of());
    }

    /**
     * @param configs what the link's topics get, whatever the source has
     * @param groups whose offsets are copied
     */
    void start(SortedMap<String, String> configs, List<String> groups) {
        scope = new MirrorLink.Scope(
                TOPICS, List.of(), groups, false, new TreeMap<>(), cluster.replicationFactor(), configs);
        var _ = loop.scheduleEvery(TICK, this::tick);
    }

    void stop() {
        threads.die();
    }

    /** Returns the task that ends what lasts. */
    Runnable act(MirrorFault.Action action) {
        return switch (action) {
            case PAUSE -> {
                pauses++;
                yield () -> pauses--;
            }
            case THROTTLE -> {
                throttles++;
                yield () -> throttles--;
            }
            case PROMOTE, FAILOVER -> {
                cutOver = cutOver == null ? action : cutOver;
                yield () -> {};
            }
            case DELAY_SWITCH -> {
                delaysSwitch = true;
                yield () -> {};
            }
            default -> throw new IllegalArgumentException(action + " is for the workload");
        };
    }

    boolean cutsOver() {
        return cutOver != null;
    }

    /** It gives the promotion up. */
    void failOverInstead() {
        cutOver = MirrorFault.Action.FAILOVER;
    }

    /** Whether the topic was switched on a proof. */
    boolean hasPromoted() {
        return cutOver == MirrorFault.Action.PROMOTE && link.wasSwitched();
    }

    /** Whether it was told to, or has had to after a restore of ZooKeeper. */
    boolean mayHaveFailedOver() {
        return cutOver == MirrorFault.Action.FAILOVER
                || (link.wasSwitched() && cluster.checks().durability().wasRestored());
    }

    /** What it still has to do. */
    Optional<String> unfinished() {
        if (delayed != null) {
            return Optional.of("the abort does not end");
        }
        if (controller.isBusy() || wantsPromotion()) {
            return Optional.of(wantsPromotion() ? "the promotion does not end" : "the controller does not respond");
        }
        return nextChange().map(change -> "the controller does not carry out " + change);
    }

    private void tick() {
        if (controller.isBusy() || isProving) {
            return;
        }
        if (link.lacksPartitions()) {
            undrain();
        }
        // The command ends at a stopped mirror, and is run again after the repair.
        hasSynced &= stopped().findAny().isEmpty();
        Optional<MirrorChange> change = nextChange();
        if (change.isPresent()) {
            repairsLeft -= change.equals(repair()) ? 1 : 0;
            ask(change.get());
        } else if (delayed != null) {
            if (delayed.tick()) {
                delayed = null;
                link.counts().add(MirrorCoverage.DELAYED_SWITCHES);
            }
        } else if (wantsPromotion() && hasSynced) {
            prove();
        } else if (wantsPromotion()) {
            controller.sync(
                    SyncLinkRequest.newBuilder()
                            .setLink(LINK)
                            .addAllTopics(TOPICS)
                            .build(),
                    this::onSynced);
        }
    }

    /** Asks once. The checks learn of a truncation from here, and not from what the cluster makes of it. */
    void ask(MirrorChange change) {
        if (change instanceof MirrorChange.Truncate truncate) {
            truncate.offsets()
                    .forEach((number, offset) -> link.logs().get(number).onResetAsked(offset));
        }
        controller.ask(change);
    }

    /** From now on a mirror that stops stays so. */
    void endRepairs() {
        repairsLeft = 0;
    }

    private void onSynced(SyncLinkResponse response) {
        hasSynced = response.getUnfinished().isEmpty();
        isRefused = hasSynced && response.getUnprotectedCount() > 0;
        link.counts().addIf(isRefused, MirrorCoverage.REFUSED_PROMOTIONS);
    }

    /** A plan can leave a broker drained, and a new partition then finds too few. */
    void undrain() {
        var _ = new Reassigner(cluster).undrainKnown();
    }

    private Optional<MirrorChange> nextChange() {
        boolean isHurried = cutOver != null;
        MirrorLink wanted = new MirrorLink(
                LINK,
                source.clusterId(),
                scope,
                throttles > 0 && !isHurried ? THROTTLED_BYTES_PER_SECOND : 0,
                pauses > 0);
        Optional<MirrorLink> stored = controller.link(LINK);
        if (stored.isEmpty()) {
            return Optional.of(new MirrorChange.CreateLink(wanted));
        }
        if (!stored.get().equals(wanted)) {
            return Optional.of(new MirrorChange.AlterLink(
                    LINK, Optional.empty(), OptionalLong.of(wanted.bytesPerSecond()), Optional.of(wanted.isPaused())));
        }
        if (link.wasSwitched()
                || (cutOver == MirrorFault.Action.FAILOVER && !link.logs().isEmpty())) {
            // Also after a restore of ZooKeeper has undone the switch.
            boolean isDone = link.logs().stream().allMatch(log -> log.state().isSwitched());
            return isDone ? Optional.empty() : Optional.of(new MirrorChange.Switch(LINK, TOPICS, true));
        }
        if (reverse.isPresent()
                && (link.lacksPartitions()
                        || stopped().anyMatch(log -> log.state().reason().contains("reverse")))) {
            return reverse;
        }
        boolean isRestored = stopped().anyMatch(log -> log.state().reason().startsWith("ZooKeeper was restored"));
        return isRestored ? Optional.of(new MirrorChange.Resume(LINK, TOPICS, false)) : repair();
    }

    private Stream<CopiedLog> stopped() {
        return link.logs().stream().filter(log -> log.state().mode() == MirrorState.Mode.STOPPED);
    }

    private Optional<MirrorChange> repair() {
        return repairsLeft == 0 ? Optional.empty() : stopped().findFirst().flatMap(this::repair);
    }

    /** A tier is never truncated. */
    private Optional<MirrorChange> repair(CopiedLog log) {
        SourceHistory history = log.history();
        boolean hasMissed = log.state().reason().contains("delete.retention.ms");
        if (!history.hasLost() && !hasMissed) {
            return Optional.of(new MirrorChange.Resume(LINK, TOPICS, false));
        }
        if (link.isTiered() || log.leader().isEmpty()) {
            return Optional.empty();
        }
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        SortedMap<Integer, Long> ends = new TreeMap<>();
        link.logs()
                .forEach(each -> each.leader()
                        .ifPresent(leader -> ends.put(
                                each.partition().partition(), leader.log().end().offset())));
        if (history.topicId().equals(log.state().sourceTopicId())) {
            offsets.put(log.partition().partition(), hasMissed ? 0 : commonEnd(log));
            return Optional.of(new MirrorChange.Truncate(LINK, Source.TOPIC, offsets, Optional.empty(), ends));
        }
        link.logs().forEach(each -> offsets.put(each.partition().partition(), 0L));
        return Optional.of(
                new MirrorChange.Truncate(LINK, Source.TOPIC, offsets, Optional.of(history.topicId()), ends));
    }

    private static long commonEnd(CopiedLog log) {
        List<SourceHistory.Batch> current = log.history().current();
        return LogContents.read(log.leader().orElseThrow().log(), 0).stream()
                .filter(batch -> !batch.records().isEmpty())
                .takeWhile(batch -> current.stream().anyMatch(original -> original.isOriginalOf(batch)))
                .mapToLong(batch -> batch.lastOffset() + 1)
                .max()
                .orElse(0);
    }

    private boolean wantsPromotion() {
        return cutOver == MirrorFault.Action.PROMOTE
                && !isRefused
                && !link.wasSwitched()
                && !link.logs().isEmpty()
                && stopped().findAny().isEmpty();
    }

    private void prove() {
        long beganNs = threads.clock().monotonicNs();
        source.fence();
        String fenceProblem = source.isFenced() ? "" : "a broker lacks the fence";
        SortedMap<TopicPartition, Proof.Mirror> mirrors = new TreeMap<>();
        for (CopiedLog log : link.logs()) {
            LogEnds ends = log.leader()
                    .flatMap(leader -> LocalQuery.ends(leader, LocalQuery.LAST_EPOCH))
                    .map(LocalEnds::ends)
                    .orElseGet(() -> LogEnds.unknown("it has no leader"));
            mirrors.put(log.partition(), new Proof.Mirror(log.state(), ends));
        }
        isProving = true;
        SourceException.settle(
                EndsQuery.ends(brokers, Proof.lastEpochs(mirrors)),
                loop,
                ends -> onVerdict(
                        proof.onRound(new Proof.Round(
                                beganNs,
                                fenceProblem,
                                mirrors,
                                ends,
                                threads.clock().monotonicNs())),
                        mirrors),
                failure -> isProving = false);
    }

    private void onVerdict(Proof.Verdict verdict, SortedMap<TopicPartition, Proof.Mirror> mirrors) {
        isProving = false;
        cluster.world().note(() -> "the proof says " + verdict);
        if (verdict instanceof Proof.Holds) {
            MirrorChange.Switch change = new MirrorChange.Switch(LINK, TOPICS, false, Proof.leaderEpochs(mirrors));
            if (delaysSwitch) {
                delaysSwitch = false;
                delayed = new DelayedSwitch(change, controller, link);
            } else {
                controller.ask(change);
            }
        }
    }
}
