package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterState.Brokers;
import io.tidemark.coordination.cluster.ClusterState.Catalog;
import io.tidemark.coordination.cluster.ClusterState.Phase;
import io.tidemark.coordination.cluster.ClusterState.Progress;
import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.PersistentSortedMap;
import io.tidemark.model.mirror.MirrorLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A decision in the making: a state that is changed, with all that follows from the changes. Used by one decision. */
final class ClusterDraft {
    final CopyOnWrite<Integer, BrokerRegistration> registrations;
    final CopyOnWrite<Integer, Incarnation> incarnations;
    final CopyOnWrite<Integer, Question> questions;
    final CopyOnWrite<Integer, Departure> departures;
    final CopyOnWrite<Integer, Impairment> impairments;
    final CopyOnWrite<Integer, StoreReport> stores;
    final CopyOnWrite<String, Deletion> deletions;
    final CopyOnWrite<String, Reassignment> reassignments;
    final CopyOnWrite<TopicPartition, RecoveryRound> recoveries;
    private final ClusterState base;
    private final SafetyRules rules;
    private final long wallMs;
    private final PartitionChange changes;
    private TopicTable topics;
    private PersistentSortedMap<TopicId, PendingDeletion> pendingDeletions;
    private PersistentSortedMap<TopicId, TierPurge> purges;
    private PersistentSortedMap<String, VersionedLink> links;
    private NextProducerIds producerIds;
    private Phase phase;
    private VersionedPolicy stored;
    private VersionedFormat format;
    private @Nullable TopicDefaults topicDefaults;
    private long nextRound;
    private AutopilotTimes times;
    private final SortedMap<TopicPartition, PartitionState> changed = new TreeMap<>();
    private final List<StateWrite> writesBefore = new ArrayList<>();
    private final List<StateWrite> writesAfter = new ArrayList<>();
    private final Pushes pushes = new Pushes();
    private final List<Command> commands = new ArrayList<>();
    private final List<Command> replies = new ArrayList<>();
    private final List<Notice> notices = new ArrayList<>();

    /** Who is told what once the writes are committed. */
    private static final class Pushes {
        final SortedSet<Integer> full = new TreeSet<>();
        final SortedSet<TopicPartition> touched = new TreeSet<>();
        final List<Deletion> deleted = new ArrayList<>();
    }

    /** With every safety rule. */
    ClusterDraft(ClusterState base) {
        this(base, SafetyRules.ALL);
    }

    /** For a decision that does not depend on the time. */
    ClusterDraft(ClusterState base, SafetyRules rules) {
        this(base, rules, 0);
    }

    ClusterDraft(ClusterState base, SafetyRules rules, long wallMs) {
        this.wallMs = wallMs;
        this.base = base;
        this.rules = rules;
        this.changes = new PartitionChange(rules);
        registrations = new CopyOnWrite<>(base.registrations());
        incarnations = new CopyOnWrite<>(base.incarnations());
        questions = new CopyOnWrite<>(base.questions());
        departures = new CopyOnWrite<>(base.departures());
        impairments = new CopyOnWrite<>(base.impairments());
        stores = new CopyOnWrite<>(base.stores());
        topics = base.topicTable();
        deletions = new CopyOnWrite<>(base.deletions());
        pendingDeletions = PersistentSortedMap.copyOf(base.pendingDeletions());
        purges = PersistentSortedMap.copyOf(base.purges());
        links = PersistentSortedMap.copyOf(base.storedLinks());
        reassignments = new CopyOnWrite<>(base.reassignments());
        recoveries = new CopyOnWrite<>(base.recoveries());
        producerIds = base.producerIds();
        phase = base.phase();
        stored = base.storedPolicy();
        format = base.format();
        nextRound = base.nextRound();
        times = base.times();
    }

    /** The safety rules that are kept. */
    SafetyRules rules() {
        return rules;
    }

    /** The ways to change a partition, under these rules. */
    PartitionChange changes() {
        return changes;
    }

    /** As in {@link ClusterMachine#decide(ClusterState, ClusterEvent, long)}. */
    long wallMs() {
        return wallMs;
    }

    /** What this decision changes about brokers and settings shows in the next one's. */
    AutopilotTimes times() {
        return times;
    }

    void timesAre(AutopilotTimes next) {
        times = next;
    }

    int controllerEpoch() {
        return base.controllerEpoch();
    }

    Phase phase() {
        return phase;
    }

    void enter(Phase next) {
        phase = next;
    }

    NextProducerIds producerIds() {
        return producerIds;
    }

    /** Changes of partitions show in {@link #partition} only. */
    SortedMap<String, Topic> topics() {
        return topics.byName();
    }

    TopicTable topicTable() {
        return topics;
    }

    SortedMap<TopicId, PendingDeletion> pendingDeletions() {
        return pendingDeletions;
    }

    long takeRound() {
        return nextRound++;
    }

    SortedMap<Integer, BrokerRegistration> reachable() {
        return ClusterState.reachable(registrations.now(), questions.now());
    }

    /** What the brokers are good for now, none of them restarted. */
    BrokerView view() {
        return view(new TreeSet<>());
    }

    BrokerView view(SortedSet<Integer> restarted) {
        return new BrokerView(
                new Brokers(
                        registrations.now(),
                        incarnations.now(),
                        questions.now(),
                        departures.now(),
                        impairments.now(),
                        stores.now(),
                        stored),
                restarted);
    }

    /** The partition with this decision's changes, or null if there is none. */
    @Nullable
    PartitionState partition(TopicPartition partition) {
        PartitionState already = changed.get(partition);
        if (already != null) {
            return already;
        }
        Topic topic = topics().get(partition.topic());
        VersionedState found = topic == null ? null : topic.partitions().get(partition.partition());
        return found == null ? null : found.state();
    }

    /** Every partition with this decision's changes, in order; {@code action} may put what it is given. */
    void forEachPartition(Consumer<PartitionState> action) {
        forEachPartition(Scope.CLUSTER, action);
    }

    void forEachPartition(Scope scope, Consumer<PartitionState> action) {
        for (Topic topic : scope.topicsOf(topics())) {
            for (VersionedState each : topic.partitions().values()) {
                PartitionState already = changed.get(each.state().partition());
                action.accept(already == null ? each.state() : already);
            }
        }
    }

    /** Writes {@code next} over what the partition had, and tells brokers; returns it as it is written. */
    PartitionState put(PartitionState next) {
        VersionedState before = base.partition(next.partition());
        if (before == null) {
            throw new IllegalStateException("no such partition: " + next.partition());
        }
        PartitionState stamped = changes.stamped(before.state(), next, controllerEpoch());
        changed.put(next.partition(), stamped);
        return stamped;
    }

    /** Records an incarnation, after the partitions that it concerns. */
    void record(long number, BrokerRegistration registration) {
        Incarnation old = incarnations.now().get(registration.id());
        int expected = old == null ? StateWrite.NO_NODE : old.version();
        Incarnation next = new Incarnation(number, registration, expected + 1);
        incarnations.change().put(registration.id(), next);
        writesAfter.add(new StateWrite.PutIncarnation(next, expected));
    }

    void create(Topic topic) {
        topics = topics.with(topic);
        writesBefore.add(new StateWrite.CreateTopic(topic));
        topic.partitions()
                .values()
                .forEach(each -> pushes.touched.add(each.state().partition()));
    }

    /** Gives the topic more partitions, in one write. */
    void addPartitions(Topic topic, SortedMap<Integer, VersionedState> added) {
        Topic grown = topic.putting(added).withTopicVersion(topic.topicVersion() + 1);
        topics = topics.with(grown);
        writesBefore.add(new StateWrite.AddPartitions(grown, added.firstKey(), topic.topicVersion()));
        added.values().forEach(each -> pushes.touched.add(each.state().partition()));
    }

    /** Creates the topic if it has no partitions yet, else gives it more, in a write that need not fit one request. */
    void stagePartitions(Topic topic, SortedMap<Integer, VersionedState> added) {
        int expected = topic.partitions().isEmpty() ? StateWrite.NO_NODE : topic.topicVersion();
        Topic grown = topic.putting(added).withTopicVersion(expected + 2);
        topics = topics.with(grown);
        writesBefore.add(new StateWrite.StagePartitions(grown, added.firstKey(), expected));
        added.values().forEach(each -> pushes.touched.add(each.state().partition()));
    }

    /** Takes the topic out of the cluster and tells brokers to delete it. */
    void beginDeletion(Deletion deletion, int expectedVersion) {
        String name = deletion.topic().name();
        topics = topics.without(name);
        deletions.change().put(name, deletion);
        recoveries.change().keySet().removeIf(partition -> partition.topic().equals(name));
        writesBefore.add(new StateWrite.MarkTopicDeleting(deletion.topic(), expectedVersion));
        pushes.deleted.add(deletion);
    }

    /** Removes the nodes of a topic that nobody reachable holds any more. */
    void finishDeletion(Deletion deletion) {
        deletions.change().remove(deletion.topic().name());
        writesBefore.add(new StateWrite.RemoveTopic(deletion.topic()));
        deletion.waiting().forEach(token -> reply(token, new Answer.Done()));
    }

    void putPendingDeletion(PendingDeletion next) {
        pendingDeletions = pendingDeletions.with(next.topic().id(), next);
        writesBefore.add(new StateWrite.PutPendingDeletion(next, next.version() - 1));
    }

    void removePendingDeletion(PendingDeletion done) {
        pendingDeletions = pendingDeletions.without(done.topic().id());
        writesBefore.add(new StateWrite.RemovePendingDeletion(done));
    }

    SortedMap<TopicId, TierPurge> purges() {
        return purges;
    }

    void createPurge(TierPurge purge) {
        purges = purges.with(purge.topicId(), purge);
        writesBefore.add(new StateWrite.CreatePurge(purge));
    }

    void removePurge(TierPurge done) {
        purges = purges.without(done.topicId());
        writesBefore.add(new StateWrite.RemovePurge(done));
    }

    SortedMap<String, VersionedLink> links() {
        return links;
    }

    void putLink(MirrorLink next) {
        VersionedLink old = links.get(next.name());
        int expected = old == null ? StateWrite.NO_NODE : old.version();
        links = links.with(next.name(), new VersionedLink(next, expected + 1));
        writesBefore.add(new StateWrite.PutLink(next, expected));
    }

    void removeLink(VersionedLink old) {
        links = links.without(old.link().name());
        writesBefore.add(new StateWrite.RemoveLink(old.link().name(), old.version()));
    }

    /** Gives the topic these overrides, and tells brokers, who hear of a topic with each of its partitions. */
    void putConfigs(Topic topic, SortedMap<String, String> configs) {
        topics = topics.with(topic.withConfigs(configs));
        topic.partitions().keySet().forEach(number -> pushes.touched.add(new TopicPartition(topic.name(), number)));
        writesBefore.add(new StateWrite.PutTopicConfigs(topic.name(), configs, topic.configVersion()));
    }

    BrokerPolicy policy() {
        return stored.policy();
    }

    /** The cluster's overrides on {@code file}, the controller's own defaults; parsed once, since each partition asks. */
    TopicDefaults topicDefaults(TopicDefaults file) {
        if (topicDefaults == null) {
            topicDefaults = LiveConfig.topicDefaults(file, policy());
        }
        return topicDefaults;
    }

    /** Writes the policy before the partitions that it concerns: a new controller finishes what follows from it. */
    void putPolicy(BrokerPolicy next) {
        if (!next.configs().equals(policy().configs())) {
            // A log takes its settings whenever its broker hears of its partition.
            Predicate<Integer> differs = id -> !next.configsOf(id).equals(policy().configsOf(id));
            boolean all = differs.test(BrokerPolicy.CLUSTER);
            forEachPartition(each -> {
                if (all || each.replicas().stream().anyMatch(differs)) {
                    pushes.touched.add(each.partition());
                }
            });
        }
        writesBefore.add(new StateWrite.PutBrokerPolicy(next, stored.version()));
        stored = new VersionedPolicy(next, stored.version() + 1);
        topicDefaults = null;
    }

    int format() {
        return format.format();
    }

    void putFormat(int next) {
        writesBefore.add(new StateWrite.PutFormat(format.clusterId(), next, format.version()));
        format = new VersionedFormat(format.clusterId(), next, format.version() + 1);
    }

    void putProducerIds(int brokerId, long nextId) {
        writesBefore.add(new StateWrite.PutProducerIds(brokerId, producerIds.nextId(), nextId, producerIds.version()));
        producerIds = new NextProducerIds(nextId, producerIds.version() + 1);
    }

    /** Records a reassignment, after the partitions that its marks speak of. */
    void putReassignment(Reassignment next) {
        putReassignment(next, writesAfter);
    }

    private void putReassignment(Reassignment next, List<StateWrite> writes) {
        Reassignment written = next.written();
        reassignments.change().put(next.id(), written);
        writes.add(new StateWrite.PutReassignment(written, next.version()));
    }

    /** Records a wish before the partitions that follow from it; returns the reassignment as it is written. */
    Reassignment putReassignmentFirst(Reassignment next) {
        putReassignment(next, writesBefore);
        return next.written();
    }

    void removeReassignment(Reassignment ended) {
        reassignments.change().remove(ended.id());
        writesAfter.add(new StateWrite.RemoveReassignment(ended));
    }

    boolean hasWrites() {
        return !changed.isEmpty() || !writesBefore.isEmpty() || !writesAfter.isEmpty();
    }

    void pushFull(int brokerId) {
        pushes.full.add(brokerId);
    }

    void command(Command command) {
        commands.add(command);
    }

    void reply(long token, Answer answer) {
        replies.add(new Command.Reply(token, answer));
    }

    void refuse(long token, ErrorCode error, String message) {
        reply(token, new Answer.Refused(error, message));
    }

    void notice(Notice.Kind kind, String text) {
        notices.add(new Notice(kind, text));
    }

    /** The decision; the draft is not to be used any more. */
    Decision decide() {
        List<StateWrite> writes = new ArrayList<>(writesBefore);
        adoptPartitions(writes);
        writes.addAll(writesAfter);
        List<Command> all = new ArrayList<>();
        if (phase == Phase.RUNNING) {
            addPushes(all);
        }
        all.addAll(commands);
        all.addAll(replies);
        ClusterState next = new ClusterState(
                base.controllerEpoch(),
                new Brokers(
                        registrations.now(),
                        incarnations.now(),
                        questions.now(),
                        departures.now(),
                        impairments.now(),
                        stores.now(),
                        stored),
                new Catalog(topics, deletions.now(), pendingDeletions, purges, reassignments.now(), producerIds, links),
                new Progress(phase, nextRound, recoveries.now(), times),
                format);
        return new Decision(next, writes, all, notices);
    }

    private void adoptPartitions(List<StateWrite> writes) {
        SortedMap<String, SortedMap<Integer, VersionedState>> byTopic = new TreeMap<>();
        changed.forEach((partition, next) -> {
            int version = Objects.requireNonNull(base.partition(partition)).version();
            byTopic.computeIfAbsent(partition.topic(), name -> new TreeMap<>())
                    .put(partition.partition(), new VersionedState(next, version + 1));
            writes.add(new StateWrite.PutPartitionState(next, version));
        });
        byTopic.forEach((name, states) ->
                topics = topics.with(Objects.requireNonNull(topics().get(name)).putting(states)));
    }

    private void addPushes(List<Command> all) {
        SortedMap<Integer, BrokerRegistration> reachable = reachable();
        pushes.full.retainAll(reachable.keySet());
        pushes.full.forEach(brokerId -> all.add(new Command.PushFull(brokerId)));
        SortedSet<TopicPartition> partitions = new TreeSet<>(changed.keySet());
        partitions.addAll(pushes.touched);
        SlowDemotion.onChanged(this, partitions);
        boolean anything = !partitions.isEmpty()
                || !pushes.deleted.isEmpty()
                || !reachable.equals(base.reachable())
                || !stored.equals(base.storedPolicy())
                || SlowDemotion.excluded(view()) != base.excluded()
                || !links.equals(base.storedLinks())
                || !format.equals(base.format());
        if (anything && !pushes.full.equals(reachable.keySet())) {
            all.add(new Command.PushChanges(
                    List.copyOf(partitions),
                    pushes.deleted.stream().map(Deletion::command).toList()));
        }
    }
}
