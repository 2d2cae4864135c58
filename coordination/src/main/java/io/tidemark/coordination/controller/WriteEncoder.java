package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Incarnation;
import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.cluster.Topic;
import io.tidemark.coordination.cluster.VersionedState;
import io.tidemark.coordination.zookeeper.StoredIdentity;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkContent;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Turns the machine's writes into ZooKeeper operations, each guarded by its node's version. Pure but for {@code carry},
 * which answers what fields of a newer version a node holds.
 */
final class WriteEncoder {
    /** No release lists more in a topic's node, and a longer list would not always fit. Only storage format 3 has such topics. */
    private static final int MAX_LISTED_PARTITIONS = 1_000;

    private final Function<String, String> carry;

    WriteEncoder(Function<String, String> carry) {
        this.carry = carry;
    }

    /** The operations of one write, which belong into one multi. */
    List<ZkOp> encode(StateWrite write) {
        if (write instanceof StateWrite.PutPartitionState put) {
            String path = ZkPaths.partitionState(put.state().partition());
            return List.of(put(path, ZkCodec.encodePartition(put.state(), carry.apply(path)), put.expectedVersion()));
        }
        if (write instanceof StateWrite.PutIncarnation put) {
            Incarnation incarnation = put.incarnation();
            String path = ZkPaths.incarnation(incarnation.registration().id());
            ZkContent.Incarnation content = new ZkContent.Incarnation(incarnation.number(), incarnation.registration());
            return List.of(put(path, ZkCodec.encodeIncarnation(content, carry.apply(path)), put.expectedVersion()));
        }
        if (write instanceof StateWrite.PutBrokerPolicy put) {
            String path = ZkPaths.BROKER_POLICY;
            return List.of(
                    put(path, ZkCodec.encodeBrokerPolicy(put.policy(), carry.apply(path)), put.expectedVersion()));
        }
        if (write instanceof StateWrite.CreateTopic create) {
            return createTopic(create.topic());
        }
        if (write instanceof StateWrite.AddPartitions add) {
            return addPartitions(add);
        }
        if (write instanceof StateWrite.MarkTopicDeleting mark) {
            String path = ZkPaths.topic(mark.topic().name());
            String text = ZkCodec.encodeTopic(content(mark.topic(), Standing.DELETING), carry.apply(path));
            return List.of(new ZkOp.SetData(path, text, mark.expectedVersion()));
        }
        if (write instanceof StateWrite.RemoveTopic remove) {
            return removeTopic(remove.topic());
        }
        if (write instanceof StateWrite.PutTopicConfigs put) {
            String path = ZkPaths.topicConfig(put.topic());
            return List.of(
                    put(path, ZkCodec.encodeTopicConfig(put.configs(), carry.apply(path)), put.expectedVersion()));
        }
        if (write instanceof StateWrite.PutProducerIds put) {
            String path = ZkPaths.PRODUCER_ID_BLOCK;
            ZkContent.ProducerIdBlock block =
                    new ZkContent.ProducerIdBlock(put.brokerId(), put.firstId(), put.nextId());
            return List.of(put(path, ZkCodec.encodeProducerIdBlock(block, carry.apply(path)), put.expectedVersion()));
        }
        if (write instanceof StateWrite.PutFormat put) {
            String text = new StoredIdentity(put.clusterId(), put.format()).encode(carry.apply(ZkPaths.CLUSTER_ID));
            return List.of(new ZkOp.SetData(ZkPaths.CLUSTER_ID, text, put.expectedVersion()));
        }
        return encodeLink(write);
    }

    private List<ZkOp> encodeLink(StateWrite write) {
        if (write instanceof StateWrite.PutLink put) {
            String path = ZkPaths.link(put.link().name());
            return List.of(put(path, ZkCodec.encodeLink(put.link(), carry.apply(path)), put.expectedVersion()));
        }
        if (write instanceof StateWrite.RemoveLink remove) {
            return List.of(new ZkOp.Delete(ZkPaths.link(remove.name()), remove.expectedVersion()));
        }
        return encodePendingDeletion(write);
    }

    private List<ZkOp> encodePendingDeletion(StateWrite write) {
        if (write instanceof StateWrite.PutPendingDeletion put) {
            String path = ZkPaths.deletion(put.deletion().topic().id().toString());
            ZkContent.Deletion content = new ZkContent.Deletion(
                    put.deletion().topic(), List.copyOf(put.deletion().brokers()));
            return List.of(put(path, ZkCodec.encodeDeletion(content, carry.apply(path)), put.expectedVersion()));
        }
        if (write instanceof StateWrite.RemovePendingDeletion remove) {
            String path = ZkPaths.deletion(remove.deletion().topic().id().toString());
            return List.of(new ZkOp.Delete(path, remove.deletion().version()));
        }
        if (write instanceof StateWrite.CreatePurge create) {
            return List.of(
                    create(ZkPaths.purge(create.purge().topicId().toString()), ZkCodec.encodePurge(create.purge())));
        }
        if (write instanceof StateWrite.RemovePurge remove) {
            return List.of(
                    new ZkOp.Delete(ZkPaths.purge(remove.purge().topicId().toString()), ZkSession.ANY_VERSION));
        }
        return encodeReassignment(write);
    }

    private List<ZkOp> encodeReassignment(StateWrite write) {
        if (write instanceof StateWrite.PutReassignment put) {
            return ReassignmentNodes.put(
                    put, carry.apply(ZkPaths.reassignment(put.reassignment().id())));
        }
        if (write instanceof StateWrite.RemoveReassignment remove) {
            return ReassignmentNodes.remove(remove.reassignment());
        }
        throw new IllegalStateException("no encoding for " + write);
    }

    private enum Standing {
        LIVE,
        DELETING
    }

    private static ZkOp put(String path, String text, int expectedVersion) {
        return expectedVersion == StateWrite.NO_NODE
                ? new ZkOp.Create(path, text, CreateMode.PERSISTENT)
                : new ZkOp.SetData(path, text, expectedVersion);
    }

    private static ZkOp create(String path, String text) {
        return new ZkOp.Create(path, text, CreateMode.PERSISTENT);
    }

    /** The parts of the write, in order; each belongs into one multi. {@link StagedTopic} undoes any of them but the last. */
    List<List<ZkOp>> steps(StateWrite.StagePartitions write) {
        Topic topic = write.topic();
        String path = ZkPaths.topic(topic.name());
        String carried = write.first() == 0 ? ZkCodec.NOTHING_CARRIED : carry.apply(path);
        ZkContent.Topic staging = new ZkContent.Topic(topic.id(), new TreeMap<>(), false, write.first(), true);
        String text = ZkCodec.encodeTopic(staging, carried);
        List<List<ZkOp>> steps = new ArrayList<>();
        steps.add(write.first() == 0 ? createParents(topic, text) : List.of(put(path, text, write.expectedVersion())));
        topic.partitions().tailMap(write.first()).values().forEach(each -> steps.add(createPartitions(List.of(each))));
        steps.add(List.of(
                put(path, ZkCodec.encodeTopic(content(topic, Standing.LIVE), carried), write.expectedVersion() + 1)));
        return steps;
    }

    private static List<ZkOp> createParents(Topic topic, String text) {
        return List.of(
                create(ZkPaths.topic(topic.name()), text),
                create(
                        ZkPaths.topicConfig(topic.name()),
                        ZkCodec.encodeTopicConfig(topic.configs(), ZkCodec.NOTHING_CARRIED)),
                create(ZkPaths.partitions(topic.name()), ""));
    }

    private static List<ZkOp> createTopic(Topic topic) {
        String text = ZkCodec.encodeTopic(content(topic, Standing.LIVE), ZkCodec.NOTHING_CARRIED);
        List<ZkOp> operations = new ArrayList<>(createParents(topic, text));
        operations.addAll(createPartitions(topic.partitions().values()));
        return operations;
    }

    private List<ZkOp> addPartitions(StateWrite.AddPartitions add) {
        String path = ZkPaths.topic(add.topic().name());
        String text = ZkCodec.encodeTopic(content(add.topic(), Standing.LIVE), carry.apply(path));
        List<ZkOp> operations = new ArrayList<>(List.of(put(path, text, add.expectedVersion())));
        operations.addAll(
                createPartitions(add.topic().partitions().tailMap(add.first()).values()));
        return operations;
    }

    private static List<ZkOp> createPartitions(Collection<VersionedState> partitions) {
        List<ZkOp> operations = new ArrayList<>();
        for (VersionedState partition : partitions) {
            PartitionState state = partition.state();
            operations.add(create(ZkPaths.partition(state.partition()), ""));
            operations.add(create(
                    ZkPaths.partitionState(state.partition()),
                    ZkCodec.encodePartition(state, ZkCodec.NOTHING_CARRIED)));
        }
        return operations;
    }

    private static List<ZkOp> removeTopic(Topic topic) {
        List<ZkOp> operations = new ArrayList<>();
        for (VersionedState partition : topic.partitions().values()) {
            TopicPartition name = partition.state().partition();
            operations.add(new ZkOp.Delete(ZkPaths.partitionState(name), partition.version()));
            operations.add(new ZkOp.Delete(ZkPaths.partition(name), 0));
        }
        operations.add(new ZkOp.Delete(ZkPaths.partitions(topic.name()), 0));
        operations.add(new ZkOp.Delete(ZkPaths.topicConfig(topic.name()), topic.configVersion()));
        operations.add(new ZkOp.Delete(ZkPaths.topic(topic.name()), topic.topicVersion()));
        return operations;
    }

    private static ZkContent.Topic content(Topic topic, Standing standing) {
        int count = topic.partitions().size();
        if (count > MAX_LISTED_PARTITIONS) {
            return new ZkContent.Topic(topic.id(), new TreeMap<>(), standing == Standing.DELETING, count, false);
        }
        SortedMap<Integer, List<Integer>> replicas = new TreeMap<>();
        topic.partitions()
                .forEach((number, partition) ->
                        replicas.put(number, partition.state().replicas()));
        return new ZkContent.Topic(topic.id(), replicas, standing == Standing.DELETING);
    }
}
