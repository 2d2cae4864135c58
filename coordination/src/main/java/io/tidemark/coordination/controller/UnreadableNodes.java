package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.cluster.Reassignment;
import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.cluster.VersionedLink;
import io.tidemark.coordination.cluster.VersionedPolicy;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.CleanupPause;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes that a controller could not read when it loaded its state, and what it leaves alone because of them until the next
 * election. No such node is written or deleted. Confined to the controller's loop.
 *
 * <pre>
 *   a node of a topic          the topic is not pushed, so brokers keep its logs and do not serve them; its name stays taken
 *   a node of a reassignment   the reassignment stands still, as does one that moves a topic which is left alone
 *   a purge                    it is not carried out, and the topic cannot be restored; a tiered topic of that id is left alone
 *   a link                     it counts as paused, and cannot be changed; its topics can still be switched
 *   a broker's incarnation     the broker counts as not registered
 *   the brokers' overrides     what a cluster default could delete is kept; brokers cannot be configured, drained or removed
 *   the producer id block      no more producer ids are allocated
 *   any                        the storage format cannot be raised
 * </pre>
 */
final class UnreadableNodes {
    private static final List<String> PARENTS_OF_ITEMS =
            List.of(ZkPaths.TOPICS, ZkPaths.REASSIGNMENTS, ZkPaths.BROKER_INCARNATIONS);

    /** Cluster defaults that must not fall back to the brokers' files. */
    private static final List<String> GUARDED_DEFAULTS = List.of(
            "log.cleaner.delete.retention.ms",
            "log.cleaner.min.compaction.lag.ms",
            CleanupPause.KEY,
            "log.cleanup.policy",
            "log.retention.bytes",
            "log.retention.ms",
            "min.insync.replicas",
            "unclean.leader.election.enable");

    /** The first problem of each item, by the path of the item's own node. */
    private final Map<String, String> problems = new TreeMap<>();

    /** Leaves alone the item that the node at {@code path} belongs to. */
    void add(String path, String problem) {
        problems.putIfAbsent(itemOf(path), problem);
    }

    /** Leaves the item alone if its node has other children than {@code known}: ZooKeeper would refuse to delete the node. */
    void requireChildren(String path, List<String> found, List<String> known) {
        Set<String> expected = new TreeSet<>(known);
        found.stream()
                .filter(name -> !expected.contains(name))
                .findFirst()
                .ifPresent(name -> add(path, "unknown node " + path + "/" + name));
    }

    /** Leaves a tiered topic alone if its purge is unreadable: recording another would fail, and end the term of every controller. */
    void requirePurge(String topic, TopicId id, Collection<VersionedState> partitions) {
        String purge = ZkPaths.purge(id.toString());
        if (problems.containsKey(purge)
                && partitions.stream().anyMatch(each -> each.state().tier().isTiered())) {
            add(ZkPaths.TOPICS + "/" + topic, purge + " cannot be read");
        }
    }

    /** The children that this version deletes with a topic, by parent. */
    static SortedMap<String, List<String>> knownChildren(String name, ZkContent.Topic topic) {
        SortedMap<String, List<String>> children = new TreeMap<>();
        children.put(ZkPaths.topicConfig(name), List.of());
        children.put(ZkPaths.topic(name), List.of("partitions"));
        children.put(ZkPaths.partitions(name), numbers(topic.partitions()));
        for (int number = 0; number < topic.partitions(); number++) {
            TopicPartition partition = new TopicPartition(name, number);
            children.put(ZkPaths.partition(partition), List.of("state"));
            children.put(ZkPaths.partitionState(partition), List.of());
        }
        return children;
    }

    /** The names of that many numbered children. */
    static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    boolean hasTopic(String name) {
        return problems.containsKey(ZkPaths.TOPICS + "/" + name);
    }

    /** Those that can go on. A move of a topic that is left alone would be recorded as cancelled by the topic's deletion. */
    List<Reassignment> usable(List<Reassignment> loaded) {
        for (Reassignment each : loaded) {
            if (!each.state().hasEnded()
                    && each.spec().moves().stream()
                            .anyMatch(move -> hasTopic(move.partition().topic()))) {
                add(ZkPaths.reassignment(each.id()), "it moves a topic that cannot be read");
            }
        }
        return loaded.stream()
                .filter(each -> !problems.containsKey(ZkPaths.reassignment(each.id())))
                .toList();
    }

    /** The loaded policy; in place of an unreadable one, a policy with values that no reader understands, so each takes its safe side. */
    VersionedPolicy usable(VersionedPolicy loaded) {
        if (!problems.containsKey(ZkPaths.BROKER_POLICY)) {
            return loaded;
        }
        SortedMap<String, String> unknown = new TreeMap<>();
        GUARDED_DEFAULTS.forEach(key -> unknown.put(key, "unreadable"));
        return new VersionedPolicy(BrokerPolicy.NONE.withConfigs(BrokerPolicy.CLUSTER, unknown), loaded.version());
    }

    /** The loaded links, and a paused one for each that is unreadable: brokers would take a missing link for deleted. */
    List<VersionedLink> withStandIns(List<VersionedLink> loaded) {
        MirrorLink.Scope nothing =
                new MirrorLink.Scope(List.of(), List.of(), List.of(), false, new TreeMap<>(), 0, new TreeMap<>());
        Stream<VersionedLink> standIns = problems.keySet().stream()
                .filter(item -> item.startsWith(ZkPaths.CONFIG + "/"))
                .flatMap(item -> ZkPaths.linkName(item.substring(ZkPaths.CONFIG.length() + 1)).stream())
                .map(name -> new VersionedLink(new MirrorLink(name, "", nothing, 0, true), StateWrite.NO_NODE));
        return Stream.concat(loaded.stream(), standIns).toList();
    }

    /** What brokers reported after a restore, without the parts that would be written to an unreadable node. */
    ClusterMark usable(ClusterMark reported) {
        SortedSet<Integer> brokers = new TreeSet<>(reported.brokers());
        brokers.removeIf(id -> problems.containsKey(ZkPaths.incarnation(id)));
        long nextProducerId = problems.containsKey(ZkPaths.PRODUCER_ID_BLOCK) ? 0 : reported.nextProducerId();
        return new ClusterMark(
                reported.count(), reported.controllerEpoch(), reported.partitionEpoch(), nextProducerId, brokers);
    }

    /** Those whose incarnation can be judged. */
    SortedMap<Integer, BrokerRegistration> usable(SortedMap<Integer, BrokerRegistration> registrations) {
        SortedMap<Integer, BrokerRegistration> usable = new TreeMap<>(registrations);
        usable.keySet().removeIf(id -> problems.containsKey(ZkPaths.incarnation(id)));
        return usable;
    }

    /** The response to a request about an item that is left alone; empty for any other. */
    Optional<Answer> refusal(ClusterEvent.Request request) {
        if (problems.isEmpty()) {
            return Optional.empty();
        }
        return NeededItems.of(request, problems.keySet())
                .filter(problems::containsKey)
                .findFirst()
                .map(item -> new Answer.Refused(ErrorCode.POLICY_VIOLATION, describe(item)));
    }

    /** One for each item. */
    List<Notice> notices() {
        return problems.keySet().stream()
                .map(item -> new Notice(Notice.Kind.UNREADABLE_NODE, describe(item)))
                .toList();
    }

    private String describe(String item) {
        return "the controller ignores " + item + ": " + problems.get(item)
                + "; upgrade the brokers or repair the node, then run tidemark cluster controller resign";
    }

    private static String itemOf(String path) {
        if (path.startsWith(ZkPaths.CONFIG_TOPICS + "/")) {
            return ZkPaths.TOPICS + path.substring(ZkPaths.CONFIG_TOPICS.length());
        }
        for (String parent : PARENTS_OF_ITEMS) {
            int end = path.indexOf('/', parent.length() + 1);
            if (path.startsWith(parent + "/") && end > 0) {
                return path.substring(0, end);
            }
        }
        return path;
    }
}
