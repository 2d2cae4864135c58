package io.tidemark.coordination.cluster;

import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.PersistentSortedMap;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All that a controller knows: what ZooKeeper holds with the versions of its nodes, and what is under way in this term.
 * Immutable; may be read by any thread.
 *
 * <p>In ZooKeeper stand incarnations, the brokers' policy, topics, deletions, purges, links, reassignments and the next producer id; registrations are a copy of the broker
 * nodes; questions, departures and recovery rounds are this term's own and end with it.
 */
public final class ClusterState {
    private final int controllerEpoch;
    private final Brokers brokers;
    private final Catalog catalog;
    private final Progress progress;
    private final VersionedFormat format;

    /** What is known of brokers, each map by broker id. */
    record Brokers(
            SortedMap<Integer, BrokerRegistration> registrations,
            SortedMap<Integer, Incarnation> incarnations,
            SortedMap<Integer, Question> questions,
            SortedMap<Integer, Departure> departures,
            SortedMap<Integer, Impairment> impairments,
            SortedMap<Integer, StoreReport> stores,
            VersionedPolicy stored) {
        Brokers {
            registrations = frozen(registrations);
            incarnations = frozen(incarnations);
            questions = frozen(questions);
            departures = frozen(departures);
            impairments = frozen(impairments);
            stores = frozen(stores);
        }
    }

    /** What brokers hold: topics, deletions and links by name, reassignments by id, and the ids given to producers. */
    record Catalog(
            TopicTable topics,
            SortedMap<String, Deletion> deletions,
            SortedMap<TopicId, PendingDeletion> pendingDeletions,
            SortedMap<TopicId, TierPurge> purges,
            SortedMap<String, Reassignment> reassignments,
            NextProducerIds producerIds,
            SortedMap<String, VersionedLink> links) {
        Catalog {
            links = PersistentSortedMap.copyOf(links);
            deletions = frozen(deletions);
            pendingDeletions = PersistentSortedMap.copyOf(pendingDeletions);
            purges = PersistentSortedMap.copyOf(purges);
            reassignments = frozen(reassignments);
        }
    }

    /** How far a controller's term is. */
    enum Phase {
        /** The broker nodes have not been read yet. */
        LOADED,
        /** Brokers named in assignments that have no node are asked who they are: no election before. */
        ASKING,
        /** Deciding. */
        RUNNING
    }

    /** @param nextRound number of the next recovery round */
    record Progress(
            Phase phase, long nextRound, SortedMap<TopicPartition, RecoveryRound> recoveries, AutopilotTimes times) {
        Progress {
            recoveries = frozen(recoveries);
        }
    }

    /** Before the storage format is read. */
    ClusterState(int controllerEpoch, Brokers brokers, Catalog catalog, Progress progress) {
        this(controllerEpoch, brokers, catalog, progress, VersionedFormat.unread(StorageFormat.FIRST));
    }

    ClusterState(int controllerEpoch, Brokers brokers, Catalog catalog, Progress progress, VersionedFormat format) {
        this.controllerEpoch = controllerEpoch;
        this.brokers = brokers;
        this.catalog = catalog;
        this.progress = progress;
        this.format = format;
    }

    /**
     * What a new controller read from ZooKeeper. The first event is to be {@link ClusterEvent.BrokersChanged}; until the
     * brokers without a node have been asked, requests are refused with NOT_CONTROLLER.
     *
     * @param deleting topics whose node is marked for deletion
     */
    public static ClusterState loaded(
            int controllerEpoch,
            Collection<Incarnation> incarnations,
            Collection<Topic> topics,
            Collection<Topic> deleting,
            NextProducerIds producerIds) {
        SortedMap<Integer, Incarnation> byId = new TreeMap<>();
        incarnations.forEach(each -> byId.put(each.registration().id(), each));
        SortedMap<String, Deletion> deletions = new TreeMap<>();
        deleting.forEach(each -> deletions.put(each.name(), Deletion.resumed(each)));
        return new ClusterState(
                controllerEpoch,
                new Brokers(
                        new TreeMap<>(),
                        byId,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        VersionedPolicy.NONE),
                new Catalog(
                        TopicTable.of(topics),
                        deletions,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        producerIds,
                        new TreeMap<>()),
                new Progress(Phase.LOADED, 1, new TreeMap<>(), AutopilotTimes.NONE));
    }

    /** This with the topics of an earlier term: the fault that {@link SafetyRule#TERM_STARTS_FROM_ZOOKEEPER} rules out. */
    public ClusterState remembering(ClusterState earlier) {
        return new ClusterState(controllerEpoch, brokers, earlier.catalog, progress, format);
    }

    /** A {@link #loaded} state with the reassignments that were read. */
    public ClusterState withReassignments(Collection<Reassignment> read) {
        SortedMap<String, Reassignment> byId = new TreeMap<>();
        read.forEach(each -> byId.put(each.id(), each));
        return new ClusterState(
                controllerEpoch,
                brokers,
                new Catalog(
                        topicTable(), deletions(), pendingDeletions(), purges(), byId, producerIds(), storedLinks()),
                progress,
                format);
    }

    /** This with another start of the next block of producer ids. */
    ClusterState withProducerIds(NextProducerIds ids) {
        return new ClusterState(
                controllerEpoch,
                brokers,
                new Catalog(
                        topicTable(), deletions(), pendingDeletions(), purges(), reassignments(), ids, storedLinks()),
                progress,
                format);
    }

    /** Epoch of the controller whose state this is. */
    public int controllerEpoch() {
        return controllerEpoch;
    }

    /** Whether brokers without a node have yet to be asked before the first election. */
    public boolean isStarting() {
        return progress.phase() != Phase.RUNNING;
    }

    /** Brokers that have a node. */
    public SortedMap<Integer, BrokerRegistration> registrations() {
        return brokers.registrations();
    }

    /**
     * Brokers that are listed in pushes and pushed to: those that have a node, and those in question under their last
     * registration, for a leader without a session goes on serving.
     */
    public SortedMap<Integer, BrokerRegistration> reachable() {
        return reachable(brokers.registrations(), brokers.questions());
    }

    /** What is recorded of each broker that ever registered. */
    public SortedMap<Integer, Incarnation> incarnations() {
        return brokers.incarnations();
    }

    /** Brokers whose node vanished and which are not yet taken for lost. */
    public SortedMap<Integer, Question> questions() {
        return brokers.questions();
    }

    /** Registered brokers that said they are going. */
    public SortedMap<Integer, Departure> departures() {
        return brokers.departures();
    }

    /** By broker id. Not part of the API. */
    public SortedMap<Integer, Impairment> impairments() {
        return brokers.impairments();
    }

    SortedMap<Integer, StoreReport> stores() {
        return brokers.stores();
    }

    /** What operators have decided about brokers. */
    public BrokerPolicy policy() {
        return brokers.stored().policy();
    }

    /** A state that was just {@link #loaded}, with the policy that ZooKeeper holds. */
    public ClusterState withPolicy(VersionedPolicy stored) {
        return new ClusterState(
                controllerEpoch,
                new Brokers(
                        registrations(), incarnations(), questions(), departures(), impairments(), stores(), stored),
                catalog,
                progress,
                format);
    }

    /** The cluster's storage format. */
    public VersionedFormat format() {
        return format;
    }

    /** A state that was just {@link #loaded}, with the cluster's storage format. */
    public ClusterState withFormat(VersionedFormat stored) {
        return new ClusterState(controllerEpoch, brokers, catalog, progress, stored);
    }

    /** {@link SlowDemotion#excluded}. */
    int excluded() {
        return SlowDemotion.excluded(new BrokerView(brokers, new TreeSet<>()));
    }

    /** Ids of the brokers that ever registered and were not removed; a copy. */
    public SortedSet<Integer> knownBrokers() {
        return new BrokerView(brokers, new TreeSet<>()).known();
    }

    VersionedPolicy storedPolicy() {
        return brokers.stored();
    }

    /** Topics by name, without those that are being deleted. */
    public SortedMap<String, Topic> topics() {
        return catalog.topics().byName();
    }

    TopicTable topicTable() {
        return catalog.topics();
    }

    /** Topics that are being deleted, by name. */
    public SortedMap<String, Deletion> deletions() {
        return catalog.deletions();
    }

    /** Deletions that brokers which were down have yet to confirm, by topic id. */
    public SortedMap<TopicId, PendingDeletion> pendingDeletions() {
        return catalog.pendingDeletions();
    }

    /** A {@link #loaded} state with the pending deletions that were read. */
    public ClusterState withPendingDeletions(Collection<PendingDeletion> read) {
        SortedMap<TopicId, PendingDeletion> byId = new TreeMap<>();
        read.forEach(each -> byId.put(each.topic().id(), each));
        return new ClusterState(
                controllerEpoch,
                brokers,
                new Catalog(topicTable(), deletions(), byId, purges(), reassignments(), producerIds(), storedLinks()),
                progress,
                format);
    }

    /** The purges of tiers that are not complete, by topic id. */
    public SortedMap<TopicId, TierPurge> purges() {
        return catalog.purges();
    }

    /** A {@link #loaded} state with the purges that were read. */
    public ClusterState withPurges(Collection<TierPurge> read) {
        SortedMap<TopicId, TierPurge> byId = new TreeMap<>();
        read.forEach(each -> byId.put(each.topicId(), each));
        return new ClusterState(
                controllerEpoch,
                brokers,
                new Catalog(
                        topicTable(),
                        deletions(),
                        pendingDeletions(),
                        byId,
                        reassignments(),
                        producerIds(),
                        storedLinks()),
                progress,
                format);
    }

    /** The links by name. */
    public SortedMap<String, MirrorLink> links() {
        return PersistentSortedMap.copyOf(storedLinks()).mapValues(VersionedLink::link);
    }

    SortedMap<String, VersionedLink> storedLinks() {
        return catalog.links();
    }

    /** A {@link #loaded} state with the links that were read. */
    public ClusterState withLinks(Collection<VersionedLink> read) {
        SortedMap<String, VersionedLink> byName = new TreeMap<>();
        read.forEach(each -> byName.put(each.link().name(), each));
        return new ClusterState(
                controllerEpoch,
                brokers,
                new Catalog(
                        topicTable(),
                        deletions(),
                        pendingDeletions(),
                        purges(),
                        reassignments(),
                        producerIds(),
                        byName),
                progress,
                format);
    }

    /** Reassignments by id: those under way, and the latest that have ended. */
    public SortedMap<String, Reassignment> reassignments() {
        return catalog.reassignments();
    }

    /** Where the next block of producer ids starts. */
    public NextProducerIds producerIds() {
        return catalog.producerIds();
    }

    /** Recovery elections that wait for answers. */
    public SortedMap<TopicPartition, RecoveryRound> recoveries() {
        return progress.recoveries();
    }

    /** The partition's state, or null if there is no such topic or partition. */
    public @Nullable VersionedState partition(TopicPartition partition) {
        Topic topic = topics().get(partition.topic());
        return topic == null ? null : topic.partitions().get(partition.partition());
    }

    Phase phase() {
        return progress.phase();
    }

    AutopilotTimes times() {
        return progress.times();
    }

    ClusterState withTimes(AutopilotTimes times) {
        return new ClusterState(
                controllerEpoch, brokers, catalog, new Progress(phase(), nextRound(), recoveries(), times), format);
    }

    long nextRound() {
        return progress.nextRound();
    }

    static SortedMap<Integer, BrokerRegistration> reachable(
            SortedMap<Integer, BrokerRegistration> registrations, SortedMap<Integer, Question> questions) {
        SortedMap<Integer, BrokerRegistration> all = new TreeMap<>(registrations);
        questions.forEach((id, question) -> all.putIfAbsent(id, question.registration()));
        return frozen(all);
    }

    private static <K, V> SortedMap<K, V> frozen(SortedMap<K, V> map) {
        return Collections.unmodifiableSortedMap(map);
    }
}
