package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Incarnation;
import io.tidemark.coordination.cluster.NextProducerIds;
import io.tidemark.coordination.cluster.PendingDeletion;
import io.tidemark.coordination.cluster.Reassignment;
import io.tidemark.coordination.cluster.Topic;
import io.tidemark.coordination.cluster.VersionedFormat;
import io.tidemark.coordination.cluster.VersionedLink;
import io.tidemark.coordination.cluster.VersionedPolicy;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredIdentity;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.ZkWatch;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all that a new controller starts from: ZooKeeper and nothing else. Reads are pipelined: first
 * the lists, then the topics and incarnations, then the partitions. Used once, on the session's loop.
 */
final class StateLoader {
    /** A partition's node has some hundred bytes; so many fit one answer even at 10 kB each. */
    private static final int PARTITIONS_PER_READ = 100;

    private final ZkSession session;
    private final Mandate mandate;
    private final Consumer<Loaded> done;

    private final List<Incarnation> incarnations = new ArrayList<>();
    private final SortedMap<String, TopicNodes> topics = new TreeMap<>();
    private final List<PendingDeletion> pendingDeletions = new ArrayList<>();
    private final List<TierPurge> purges = new ArrayList<>();
    private final List<VersionedLink> links = new ArrayList<>();
    private final List<Reassignment> reassignments = new ArrayList<>();
    private final SortedMap<String, String> carried = new TreeMap<>();
    private final UnreadableNodes unreadable = new UnreadableNodes();
    private NextProducerIds producerIds = NextProducerIds.NONE;
    private VersionedPolicy policy = VersionedPolicy.NONE;
    private VersionedFormat format;
    private @Nullable Loaded failure;
    private int open;
    private int maxTopics = Integer.MAX_VALUE;
    private int partitionsLeft = Integer.MAX_VALUE;

    /** What was found. */
    sealed interface Loaded {
        /**
         * @param carried fields of newer versions, by path
         * @param rollback steps that remove half-written partitions; {@code state} is what ZooKeeper holds after them
         */
        record State(
                ClusterState state,
                SortedMap<String, String> carried,
                UnreadableNodes unreadable,
                List<List<ZkOp>> rollback)
                implements Loaded {}

        /** A read failed: without it nothing may be decided. */
        record Failed(String problem) implements Loaded {}

        /** The connection or the session was lost meanwhile, which says nothing against the nodes. */
        record Disconnected(String problem) implements Loaded {}
    }

    /** A topic's nodes as they come in. */
    private static final class TopicNodes {
        private ZkContent.@Nullable Topic content;
        private int topicVersion;
        private int configVersion;
        private SortedMap<String, String> configs = new TreeMap<>();
        private final SortedMap<Integer, VersionedState> partitions = new TreeMap<>();
        private final List<Integer> staged = new ArrayList<>();
    }

    /** @param knownFormat the storage format that this broker has seen; a restored ZooKeeper may hold a lower one */
    StateLoader(ZkSession session, Mandate mandate, int knownFormat, Consumer<Loaded> done) {
        this.format = VersionedFormat.unread(knownFormat);
        this.session = session;
        this.mandate = mandate;
        this.done = done;
    }

    /**
     * Reads only so many topics, and their first partitions: so many in all, and at least one each. The state has no reassignments, which
     * might name the rest, and must never be acted on.
     */
    void startSample(int topicCount, int partitionCount) {
        maxTopics = topicCount;
        partitionsLeft = partitionCount;
        start();
    }

    private boolean isSample() {
        return maxTopics < Integer.MAX_VALUE;
    }

    void start() {
        open++;
        read(ZkPaths.BROKER_POLICY, ZkCodec::decodeBrokerPolicy, Missing.ALLOWED, (read, version) -> {
            policy = new VersionedPolicy(read, version);
        });
        list(ZkPaths.BROKER_INCARNATIONS, names -> names.forEach(this::incarnation));
        list(ZkPaths.TOPICS, names -> names.stream().limit(maxTopics).forEach(this::topic));
        list(ZkPaths.DELETIONS, names -> names.forEach(this::deletionOrPurge));
        list(ZkPaths.REASSIGNMENTS, names -> names.forEach(this::reassignment));
        list(
                ZkPaths.CONFIG,
                names -> names.forEach(name -> ZkPaths.linkName(name).ifPresent(this::link)));
        read(ZkPaths.PRODUCER_ID_BLOCK, ZkCodec::decodeProducerIdBlock, Missing.ALLOWED, (block, version) -> {
            producerIds = new NextProducerIds(block.nextId(), version);
        });
        if (format.format() < StorageFormat.LATEST) {
            read(ZkPaths.CLUSTER_ID, StoredIdentity::decode, Missing.ALLOWED, (read, version) -> {
                format = new VersionedFormat(read.clusterId(), Math.max(format.format(), read.format()), version);
            });
        }
        close();
    }

    private enum Missing {
        ALLOWED,
        IS_A_PROBLEM
    }

    /** Takes a node's value and version. */
    private interface Taker<T> {
        void take(T value, int version);
    }

    private void incarnation(String name) {
        int id = ZkPaths.number(name).orElse(-1);
        if (id < 0) {
            unreadable.add(ZkPaths.BROKER_INCARNATIONS + "/" + name, "not a broker id");
            return;
        }
        read(
                ZkPaths.incarnation(id),
                text -> ZkCodec.decodeIncarnation(id, text),
                Missing.IS_A_PROBLEM,
                (node, version) -> incarnations.add(new Incarnation(node.incarnation(), node.registration(), version)));
    }

    private void topic(String name) {
        TopicNodes nodes = new TopicNodes();
        topics.put(name, nodes);
        read(
                ZkPaths.topicConfig(name),
                text -> ZkCodec.decodeTopicConfig(name, text),
                Missing.IS_A_PROBLEM,
                (configs, version) -> {
                    nodes.configs = configs;
                    nodes.configVersion = version;
                });
        read(ZkPaths.topic(name), text -> ZkCodec.decodeTopic(name, text), Missing.IS_A_PROBLEM, (content, version) -> {
            nodes.content = content;
            nodes.topicVersion = version;
            if (content.deleting()) {
                UnreadableNodes.knownChildren(name, content).forEach(this::checkChildren);
            }
            if (content.staging()) {
                findStaged(name, content, nodes);
            }
            int count = Math.min(content.partitions(), Math.max(1, partitionsLeft));
            partitionsLeft -= count;
            List<Integer> numbers = IntStream.range(0, count).boxed().toList();
            for (int from = 0; from < numbers.size(); from += PARTITIONS_PER_READ) {
                partitions(
                        name,
                        numbers.subList(from, Math.min(numbers.size(), from + PARTITIONS_PER_READ)),
                        nodes,
                        content);
            }
        });
    }

    /** Also makes sure that the rollback can succeed: one that cannot would end the term of every controller. */
    private void findStaged(String topic, ZkContent.Topic content, TopicNodes nodes) {
        if (content.partitions() == 0) {
            checkChildren(ZkPaths.topic(topic), List.of("partitions"));
            checkChildren(ZkPaths.topicConfig(topic), List.of());
        }
        listOfTopic(ZkPaths.partitions(topic), names -> {
            for (String name : names) {
                int number = ZkPaths.number(name).orElse(-1);
                if (number < 0) {
                    unreadable.add(ZkPaths.topic(topic), "unknown node " + ZkPaths.partitions(topic) + "/" + name);
                } else if (number >= content.partitions()) {
                    TopicPartition partition = new TopicPartition(topic, number);
                    String state = ZkPaths.partitionState(partition);
                    nodes.staged.add(number);
                    checkChildren(ZkPaths.partition(partition), List.of("state"));
                    listOfTopic(state, found -> unreadable.requireChildren(state, found, List.of()));
                }
            }
        });
    }

    private void listOfTopic(String path, Consumer<List<String>> taker) {
        open++;
        session.children(path, ZkWatch.NONE, answer -> {
            List<String> names = answer.value();
            if (answer.isOk() && names != null) {
                taker.accept(names);
            } else if (answer.kind() == ZkResult.Kind.NO_NODE) {
                unreadable.add(path, path + " is missing");
            } else {
                fail("cannot list " + path, answer.kind());
            }
            close();
        });
    }

    private void partitions(String topic, List<Integer> numbers, TopicNodes nodes, ZkContent.Topic content) {
        Map<String, Consumer<ZkResult<ZkNode>>> readers = new LinkedHashMap<>();
        for (int number : numbers) {
            TopicPartition partition = new TopicPartition(topic, number);
            String path = ZkPaths.partitionState(partition);
            List<Integer> replicas = content.replicas().getOrDefault(number, List.of());
            readers.put(
                    path,
                    expect(
                            path,
                            text -> ZkCodec.decodePartition(partition, content.id(), replicas, text),
                            Missing.IS_A_PROBLEM,
                            (state, version) -> nodes.partitions.put(number, new VersionedState(state, version))));
        }
        session.getAll(
                List.copyOf(readers.keySet()),
                (path, answer) -> Objects.requireNonNull(readers.get(path)).accept(answer));
    }

    private void link(String name) {
        read(
                ZkPaths.link(name),
                text -> ZkCodec.decodeLink(name, text),
                Missing.IS_A_PROBLEM,
                (link, version) -> links.add(new VersionedLink(link, version)));
    }

    private void deletionOrPurge(String name) {
        ZkPaths.purgedTopicId(name).ifPresentOrElse(this::purge, () -> pendingDeletion(name));
    }

    private void purge(String topicId) {
        read(
                ZkPaths.purge(topicId),
                text -> ZkCodec.decodePurge(topicId, text),
                Missing.IS_A_PROBLEM,
                (purge, version) -> purges.add(purge));
    }

    private void pendingDeletion(String topicId) {
        read(
                ZkPaths.deletion(topicId),
                text -> ZkCodec.decodeDeletion(topicId, text),
                Missing.IS_A_PROBLEM,
                (node, version) -> pendingDeletions.add(
                        new PendingDeletion(node.topic(), new TreeSet<>(node.brokers()), version)));
    }

    private void reassignment(String id) {
        read(
                ZkPaths.reassignment(id),
                text -> ZkCodec.decodeReassignment(id, text),
                Missing.IS_A_PROBLEM,
                (header, version) -> chunks(id, header, version));
    }

    private void chunks(String id, ZkContent.Reassignment header, int version) {
        SortedMap<Integer, List<PartitionMove>> chunks = new TreeMap<>();
        Runnable assemble = () -> ReassignmentNodes.read(id, header, version, chunks.values())
                .ifPresentOrElse(
                        reassignments::add,
                        () -> unreadable.add(ZkPaths.reassignment(id), "its progress marks do not match its moves"));
        checkChildren(ZkPaths.reassignment(id), UnreadableNodes.numbers(header.chunks()));
        for (int number = 0; number < header.chunks(); number++) {
            int chunk = number;
            read(
                    ZkPaths.reassignmentChunk(id, chunk),
                    text -> ZkCodec.decodeMoves(id, chunk, text),
                    Missing.IS_A_PROBLEM,
                    (moves, unchanged) -> {
                        chunks.put(chunk, moves);
                        if (chunks.size() == header.chunks()) {
                            assemble.run();
                        }
                    });
        }
    }

    private void checkChildren(String path, List<String> known) {
        open++;
        session.children(path, ZkWatch.NONE, answer -> {
            unreadable.requireChildren(path, Objects.requireNonNullElse(answer.value(), List.of()), known);
            close();
        });
    }

    private void list(String path, Consumer<List<String>> taker) {
        open++;
        session.children(path, ZkWatch.NONE, answer -> {
            List<String> names = answer.value();
            if (answer.isOk() && names != null) {
                taker.accept(names);
            } else {
                fail("cannot list " + path, answer.kind());
            }
            close();
        });
    }

    private <T> void read(String path, Function<String, Decoded<T>> decoder, Missing missing, Taker<T> taker) {
        session.get(path, ZkWatch.NONE, expect(path, decoder, missing, taker));
    }

    /** What takes the answer to a read; the load is not over before it has. */
    private <T> Consumer<ZkResult<ZkNode>> expect(
            String path, Function<String, Decoded<T>> decoder, Missing missing, Taker<T> taker) {
        open++;
        return answer -> {
            ZkNode node = answer.value();
            if (answer.isOk() && node != null) {
                take(path, decoder.apply(node.data()), node.stat().version(), taker);
            } else if (answer.kind() != ZkResult.Kind.NO_NODE) {
                fail("cannot read " + path, answer.kind());
            } else if (missing == Missing.IS_A_PROBLEM) {
                unreadable.add(path, path + " is missing");
            }
            close();
        };
    }

    private <T> void take(String path, Decoded<T> decoded, int version, Taker<T> taker) {
        if (!decoded.isOk()) {
            unreadable.add(path, decoded.problem());
            return;
        }
        if (!decoded.carry().isEmpty()) {
            carried.put(path, decoded.carry());
        }
        taker.take(decoded.orThrow(), version);
    }

    private void fail(String what) {
        if (!(failure instanceof Loaded.Failed)) {
            failure = new Loaded.Failed(what);
        }
    }

    private void fail(String what, ZkResult.Kind kind) {
        if (kind != ZkResult.Kind.CONNECTION_LOST && kind != ZkResult.Kind.SESSION_EXPIRED) {
            fail(what + ": " + kind);
        } else if (failure == null) {
            failure = new Loaded.Disconnected(what + ": " + kind);
        }
    }

    private void close() {
        open--;
        if (open == 0) {
            done.accept(failure == null ? assembled() : failure);
        }
    }

    private Loaded assembled() {
        List<Topic> live = new ArrayList<>();
        List<Topic> deleting = new ArrayList<>();
        List<List<ZkOp>> rollback = new ArrayList<>();
        for (Map.Entry<String, TopicNodes> entry : topics.entrySet()) {
            TopicNodes nodes = entry.getValue();
            ZkContent.Topic content = nodes.content;
            if (content != null) {
                unreadable.requirePurge(entry.getKey(), content.id(), nodes.partitions.values());
            }
            if (content == null || unreadable.hasTopic(entry.getKey())) {
                continue;
            }
            if (content.staging()) {
                StagedTopic staged = new StagedTopic(entry.getKey(), content, nodes.topicVersion, nodes.staged);
                rollback.addAll(staged.rollback(carried.getOrDefault(ZkPaths.topic(entry.getKey()), "")));
                if (staged.isCreation()) {
                    continue;
                }
                nodes.topicVersion = staged.versionAfterRollback();
            }
            Topic topic = new Topic(
                    entry.getKey(),
                    content.id(),
                    nodes.topicVersion,
                    nodes.configVersion,
                    nodes.configs,
                    nodes.partitions);
            (content.deleting() ? deleting : live).add(topic);
        }
        return new Loaded.State(
                ClusterState.loaded(mandate.controllerEpoch(), incarnations, live, deleting, producerIds)
                        .withPolicy(unreadable.usable(policy))
                        .withFormat(format)
                        .withPendingDeletions(pendingDeletions)
                        .withPurges(purges)
                        .withLinks(unreadable.withStandIns(links))
                        .withReassignments(isSample() ? List.of() : unreadable.usable(reassignments)),
                carried,
                unreadable,
                rollback);
    }
}
