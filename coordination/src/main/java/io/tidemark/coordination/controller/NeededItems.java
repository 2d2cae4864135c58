package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.TierRestore;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says which items a request needs, so that {@link UnreadableNodes} can refuse it if one of them is left alone. Each class of request has a
 * row. The rows join paths themselves, because the methods of {@link ZkPaths} throw for names that nobody has checked yet. Pure.
 */
final class NeededItems {
    private static final Map<Class<?>, Row<ClusterEvent.Request>> ROWS = new LinkedHashMap<>();

    @FunctionalInterface
    private interface Row<R> {
        Stream<String> items(R request, Set<String> unreadable);
    }

    static {
        add(
                ClusterEvent.TopicCreationRequested.class,
                (request, unreadable) -> topic(request.spec().name()));
        add(ClusterEvent.TopicDeletionRequested.class, (request, unreadable) -> topic(request.topic()));
        add(ClusterEvent.TopicConfigsRequested.class, (request, unreadable) -> topic(request.topic()));
        add(ClusterEvent.PartitionsRequested.class, (request, unreadable) -> topic(request.topic()));
        add(
                ClusterEvent.AdoptionRequested.class,
                (request, unreadable) -> topic(request.adoption().name()));
        add(ClusterEvent.TierRestoreRequested.class, (request, unreadable) -> ofRestore(request.wanted()));
        add(ClusterEvent.MirrorRequested.class, (request, unreadable) -> ofMirror(request.change(), unreadable));
        // The replicas of a topic that is left alone look stray, and must not be removed as such.
        add(ClusterEvent.AssignmentAsked.class, (request, unreadable) -> topicsIn(unreadable));
        add(
                ClusterEvent.ReassignmentRequested.class,
                (request, unreadable) -> reassignment(request.spec().id()));
        add(ClusterEvent.ReassignmentAltered.class, (request, unreadable) -> reassignment(request.id()));
        add(
                ClusterEvent.AutopilotOrdered.class,
                (request, unreadable) -> reassignment(request.order().id()));
        add(ClusterEvent.ProducerIdsRequested.class, (request, unreadable) -> Stream.of(ZkPaths.PRODUCER_ID_BLOCK));
        add(ClusterEvent.BrokerConfigsRequested.class, (request, unreadable) -> Stream.of(ZkPaths.BROKER_POLICY));
        add(ClusterEvent.BrokerAltered.class, NeededItems::ofBroker);
        // Any unreadable item may hide an older broker, or the replicas of one.
        add(ClusterEvent.FormatUpgradeRequested.class, (request, unreadable) -> unreadable.stream());

        addUnguarded(ClusterEvent.IsrProposed.class);
        addUnguarded(ClusterEvent.DamageReported.class);
        addUnguarded(ClusterEvent.ControlledShutdownRequested.class);
        addUnguarded(ClusterEvent.TierPurged.class);
        addUnguarded(ClusterEvent.TiersReported.class);
        addUnguarded(ClusterEvent.MirrorsReported.class);
        addUnguarded(ClusterEvent.BrokersAsked.class);
        addUnguarded(ClusterEvent.StopAsked.class);
        addUnguarded(ClusterEvent.ResignationRequested.class);
        addUnguarded(ClusterEvent.ElectionRequested.class);
        addUnguarded(ClusterEvent.LeaderTransferRequested.class);
        addUnguarded(ClusterEvent.ReassignmentsAsked.class);
        addUnguarded(ClusterEvent.AutopilotAsked.class);
        addUnguarded(ClusterEvent.MovesRequested.class);
    }

    private NeededItems() {}

    /** The paths of the items that the request needs, given those of the unreadable ones. */
    static Stream<String> of(ClusterEvent.Request request, Set<String> unreadable) {
        return Objects.requireNonNull(ROWS.get(request.getClass()), "the request has no row")
                .items(request, unreadable);
    }

    /** The classes of request that have a row. */
    static Set<Class<?>> requests() {
        return Collections.unmodifiableSet(ROWS.keySet());
    }

    private static <R extends ClusterEvent.Request> void add(Class<R> type, Row<R> row) {
        ROWS.put(type, (request, unreadable) -> row.items(type.cast(request), unreadable));
    }

    /** Adds the row of a request that no unreadable item refuses. */
    private static void addUnguarded(Class<? extends ClusterEvent.Request> type) {
        ROWS.put(type, (request, unreadable) -> Stream.empty());
    }

    private static Stream<String> ofRestore(TierRestore wanted) {
        String id = wanted.topicId().toString();
        return Stream.concat(
                topic(wanted.name()), Stream.of(ZkPaths.deletion(id), ZkPaths.purge(id), ZkPaths.PRODUCER_ID_BLOCK));
    }

    private static Stream<String> ofBroker(ClusterEvent.BrokerAltered altered, Set<String> unreadable) {
        // Nobody knows whether the broker holds replicas of a topic that is left alone.
        Stream<String> topics = altered.action() == BrokerAction.REMOVE ? topicsIn(unreadable) : Stream.empty();
        return Stream.concat(Stream.of(ZkPaths.BROKER_POLICY), topics);
    }

    private static Stream<String> ofMirror(MirrorChange change, Set<String> unreadable) {
        Stream<String> link = MirrorLink.isLegalName(change.link()) && !(change instanceof MirrorChange.Switch)
                ? Stream.of(ZkPaths.link(change.link()))
                : Stream.empty();
        // A topic that is left alone may be one of the link's mirrors.
        Stream<String> topics = change instanceof MirrorChange.DeleteLink
                ? topicsIn(unreadable)
                : change.topics().stream().flatMap(NeededItems::topic);
        return Stream.concat(link, topics);
    }

    private static Stream<String> topic(String name) {
        return Stream.of(ZkPaths.TOPICS + "/" + name);
    }

    private static Stream<String> reassignment(String id) {
        return Stream.of(ZkPaths.REASSIGNMENTS + "/" + id);
    }

    private static Stream<String> topicsIn(Set<String> unreadable) {
        return unreadable.stream().filter(item -> item.startsWith(ZkPaths.TOPICS));
    }
}
