package io.tidemark.coordination.zookeeper;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.tidemark.coordination.zookeeper.ZkContent.Controller;
import io.tidemark.coordination.zookeeper.ZkContent.Incarnation;
import io.tidemark.coordination.zookeeper.ZkContent.ProducerIdBlock;
import io.tidemark.coordination.zookeeper.ZkContent.Topic;
import io.tidemark.core.config.StoredSettings;
import io.tidemark.model.Acl;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate.DeletedTopic;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.wire.store.v1.AclsNode;
import io.tidemark.wire.store.v1.BrokerNode;
import io.tidemark.wire.store.v1.BrokerPolicyNode;
import io.tidemark.wire.store.v1.ControllerEpochNode;
import io.tidemark.wire.store.v1.ControllerNode;
import io.tidemark.wire.store.v1.DeletionNode;
import io.tidemark.wire.store.v1.IncarnationNode;
import io.tidemark.wire.store.v1.LinkNode;
import io.tidemark.wire.store.v1.PartitionStateNode;
import io.tidemark.wire.store.v1.ProducerIdBlockNode;
import io.tidemark.wire.store.v1.PurgeNode;
import io.tidemark.wire.store.v1.ReassignmentChunkNode;
import io.tidemark.wire.store.v1.ReassignmentNode;
import io.tidemark.wire.store.v1.StoredOverrides;
import io.tidemark.wire.store.v1.TopicConfigNode;
import io.tidemark.wire.store.v1.TopicNode;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Between records and the text of nodes: one line of JSON as {@code store.proto} describes it, with defaults printed, so
 * that a person with a ZooKeeper shell can read it. Pure.
 *
 * <p>A decoder answers a {@link Decoded}, never throws. Whoever rewrites a node hands {@link Decoded#carry} of what was
 * read to the encoder, so that fields of a newer version survive; for a new node that is {@link #NOTHING_CARRIED}.
 */
public final class ZkCodec {
    /** The {@code carry} of a node that did not exist. */
    public static final String NOTHING_CARRIED = "";

    private ZkCodec() {}

    /** Of a cluster with the first storage format; {@link StoredIdentity} writes any. */
    public static String encodeClusterId(String clusterId) {
        return new StoredIdentity(clusterId, StorageFormat.FIRST).encode(NOTHING_CARRIED);
    }

    /** The id in {@link ZkPaths#CLUSTER_ID}. */
    public static Decoded<String> decodeClusterId(String text) {
        Decoded<StoredIdentity> read = StoredIdentity.decode(text);
        return new Decoded<>(
                read.path(),
                read.toOptional().map(StoredIdentity::clusterId).orElse(null),
                read.carry(),
                read.problem());
    }

    /** Everything but id and broker epoch, which are the node's name and its czxid. */
    public static String encodeBroker(BrokerRegistration registration) {
        return ZkJson.print(ZkMessages.broker(registration), NOTHING_CARRIED);
    }

    /** A broker's registration; its epoch is the node's czxid. */
    public static Decoded<BrokerRegistration> decodeBroker(int brokerId, ZkNode node) {
        return decode(
                ZkPaths.broker(brokerId),
                node.data(),
                BrokerNode.newBuilder(),
                read -> ZkMessages.broker(brokerId, node.stat().czxid(), read.build()));
    }

    public static String encodeIncarnation(Incarnation incarnation, String carry) {
        return ZkJson.print(
                IncarnationNode.newBuilder()
                        .setVersion(ZkMessages.VERSION)
                        .setIncarnation(incarnation.incarnation())
                        .setBrokerEpoch(incarnation.registration().brokerEpoch())
                        .addAllDirectoryIds(incarnation.registration().directoryIds())
                        .setRegistration(ZkMessages.broker(incarnation.registration()))
                        .build(),
                carry);
    }

    public static Decoded<Incarnation> decodeIncarnation(int brokerId, String text) {
        return decode(
                ZkPaths.incarnation(brokerId),
                text,
                IncarnationNode.newBuilder(),
                read -> new Incarnation(
                        read.getIncarnation(),
                        ZkMessages.broker(brokerId, read.getBrokerEpoch(), read.getRegistration())));
    }

    public static String encodeController(Controller controller) {
        return ZkJson.print(
                ControllerNode.newBuilder()
                        .setVersion(ZkMessages.VERSION)
                        .setBrokerId(controller.brokerId())
                        .setPeer(ZkMessages.endpoint(controller.peer()))
                        .setControllerEpoch(controller.controllerEpoch())
                        .build(),
                NOTHING_CARRIED);
    }

    /** Content of {@link ZkPaths#CONTROLLER}. */
    public static Decoded<Controller> decodeController(String text) {
        return decode(
                ZkPaths.CONTROLLER,
                text,
                ControllerNode.newBuilder(),
                read -> new Controller(
                        read.getBrokerId(), ZkMessages.endpoint(read.getPeer()), read.getControllerEpoch()));
    }

    public static String encodeControllerEpoch(int controllerEpoch, String carry) {
        return ZkJson.print(
                ControllerEpochNode.newBuilder()
                        .setVersion(ZkMessages.VERSION)
                        .setControllerEpoch(controllerEpoch)
                        .build(),
                carry);
    }

    /** Content of {@link ZkPaths#CONTROLLER_EPOCH}. */
    public static Decoded<Integer> decodeControllerEpoch(String text) {
        return decode(
                ZkPaths.CONTROLLER_EPOCH,
                text,
                ControllerEpochNode.newBuilder(),
                ControllerEpochNode.Builder::getControllerEpoch);
    }

    public static String encodeTopic(Topic topic, String carry) {
        return ZkJson.print(ZkMessages.topic(topic), carry);
    }

    public static Decoded<Topic> decodeTopic(String topic, String text) {
        return decode(ZkPaths.topic(topic), text, TopicNode.newBuilder(), read -> ZkMessages.topic(read.build()));
    }

    /** Text of {@link ZkPaths#deletion}. */
    public static String encodeDeletion(ZkContent.Deletion deletion, String carry) {
        return ZkJson.print(
                DeletionNode.newBuilder()
                        .setVersion(ZkMessages.VERSION)
                        .setTopic(deletion.topic().name())
                        .addAllBrokers(deletion.brokers())
                        .build(),
                carry);
    }

    /** Content of {@link ZkPaths#deletion}. */
    public static Decoded<ZkContent.Deletion> decodeDeletion(String topicId, String text) {
        return decode(
                ZkPaths.deletion(topicId),
                text,
                DeletionNode.newBuilder(),
                read -> new ZkContent.Deletion(
                        new DeletedTopic(read.getTopic(), TopicId.parse(topicId)), List.copyOf(read.getBrokersList())));
    }

    /** Text of {@link ZkPaths#purge}. */
    public static String encodePurge(TierPurge purge) {
        return ZkJson.print(ZkMessages.purge(purge), NOTHING_CARRIED);
    }

    /** Content of {@link ZkPaths#purge}. */
    public static Decoded<TierPurge> decodePurge(String topicId, String text) {
        return decode(
                ZkPaths.purge(topicId),
                text,
                PurgeNode.newBuilder(),
                read -> ZkMessages.purge(TopicId.parse(topicId), read.build()));
    }

    /** Text of {@link ZkPaths#link}. */
    public static String encodeLink(MirrorLink link, String carry) {
        return ZkJson.print(MirrorMessages.link(link), carry);
    }

    /** Content of {@link ZkPaths#link}. */
    public static Decoded<MirrorLink> decodeLink(String name, String text) {
        return decode(ZkPaths.link(name), text, LinkNode.newBuilder(), read -> MirrorMessages.link(name, read.build()));
    }

    /** Everything but the topic id, which is the topic node's. */
    public static String encodePartition(PartitionState state, String carry) {
        return ZkJson.print(ZkMessages.partition(state), carry);
    }

    /** A partition's state; {@code replicas}, the topic node's, count only if the text names none. */
    public static Decoded<PartitionState> decodePartition(
            TopicPartition partition, TopicId topicId, List<Integer> replicas, String text) {
        return decode(
                ZkPaths.partitionState(partition),
                text,
                PartitionStateNode.newBuilder(),
                read -> ZkMessages.partition(partition, topicId, replicas, read.build()));
    }

    public static String encodeTopicConfig(SortedMap<String, String> configs, String carry) {
        TopicConfigNode.Builder node = TopicConfigNode.newBuilder()
                .setVersion(ZkMessages.VERSION)
                .putAllConfigs(StoredSettings.original(configs));
        SortedMap<String, String> added = StoredSettings.added(configs);
        if (!added.isEmpty()) {
            node.getAddedBuilder().putAllConfigs(added);
        }
        return ZkJson.print(node.build(), carry);
    }

    public static Decoded<SortedMap<String, String>> decodeTopicConfig(String topic, String text) {
        return decode(
                ZkPaths.topicConfig(topic),
                text,
                TopicConfigNode.newBuilder(),
                read -> Collections.unmodifiableSortedMap(StoredSettings.joined(
                        read.getConfigsMap(), read.getAdded().getConfigsMap())));
    }

    /** Text of {@link ZkPaths#BROKER_POLICY}. */
    public static String encodeBrokerPolicy(BrokerPolicy policy, String carry) {
        BrokerPolicyNode.Builder node = BrokerPolicyNode.newBuilder()
                .setVersion(ZkMessages.VERSION)
                .addAllDrained(policy.drained())
                .addAllRemoved(policy.removed());
        node.putAllOverrides(overrides(policy, StoredSettings::isOriginalBrokerKey));
        SortedMap<Integer, StoredOverrides> added = overrides(policy, key -> !StoredSettings.isOriginalBrokerKey(key));
        if (!added.isEmpty()) {
            node.getAddedBuilder().putAllOverrides(added);
        }
        if (!policy.emptied().isEmpty()) {
            node.getEmptiedBuilder().addAllReplicas(policy.emptied());
        }
        return ZkJson.print(node.build(), carry);
    }

    private static SortedMap<Integer, StoredOverrides> overrides(BrokerPolicy policy, Predicate<String> keys) {
        SortedMap<Integer, StoredOverrides> byBroker = new TreeMap<>();
        policy.configs().forEach((id, configs) -> {
            SortedMap<String, String> selected = new TreeMap<>(configs);
            selected.keySet().removeIf(keys.negate());
            if (!selected.isEmpty()) {
                byBroker.put(
                        id, StoredOverrides.newBuilder().putAllConfigs(selected).build());
            }
        });
        return byBroker;
    }

    /** Content of {@link ZkPaths#BROKER_POLICY}. */
    public static Decoded<BrokerPolicy> decodeBrokerPolicy(String text) {
        return decode(ZkPaths.BROKER_POLICY, text, BrokerPolicyNode.newBuilder(), read -> {
            SortedMap<Integer, SortedMap<String, String>> configs = new TreeMap<>();
            for (var part : List.of(read.getAdded().getOverridesMap(), read.getOverridesMap())) {
                part.forEach((id, stored) ->
                        configs.computeIfAbsent(id, any -> new TreeMap<>()).putAll(stored.getConfigsMap()));
            }
            // The first release leaves the added overrides behind when it removes a broker.
            configs.keySet().removeAll(read.getRemovedList());
            return new BrokerPolicy(
                    new TreeSet<>(read.getDrainedList()),
                    new TreeSet<>(read.getRemovedList()),
                    configs,
                    new TreeSet<>(read.getEmptied().getReplicasList()));
        });
    }

    public static String encodeReassignment(ZkContent.Reassignment header, String carry) {
        return ZkJson.print(ZkMessages.reassignment(header), carry);
    }

    /** Content of {@link ZkPaths#reassignment}. */
    public static Decoded<ZkContent.Reassignment> decodeReassignment(String id, String text) {
        return decode(
                ZkPaths.reassignment(id),
                text,
                ReassignmentNode.newBuilder(),
                read -> ZkMessages.reassignment(read.build()));
    }

    public static String encodeMoves(List<PartitionMove> moves) {
        ReassignmentChunkNode.Builder node = ReassignmentChunkNode.newBuilder().setVersion(ZkMessages.VERSION);
        moves.forEach(move -> node.addMoves(ZkMessages.move(move)));
        return ZkJson.print(node.build(), NOTHING_CARRIED);
    }

    /** Content of {@link ZkPaths#reassignmentChunk}. */
    public static Decoded<List<PartitionMove>> decodeMoves(String id, int chunk, String text) {
        return decode(
                ZkPaths.reassignmentChunk(id, chunk),
                text,
                ReassignmentChunkNode.newBuilder(),
                read -> read.getMovesList().stream().map(ZkMessages::move).toList());
    }

    public static String encodeProducerIdBlock(ProducerIdBlock block, String carry) {
        return ZkJson.print(
                ProducerIdBlockNode.newBuilder()
                        .setVersion(ZkMessages.VERSION)
                        .setBrokerId(block.brokerId())
                        .setFirstId(block.firstId())
                        .setNextId(block.nextId())
                        .build(),
                carry);
    }

    /** Content of {@link ZkPaths#PRODUCER_ID_BLOCK}. */
    public static Decoded<ProducerIdBlock> decodeProducerIdBlock(String text) {
        return decode(
                ZkPaths.PRODUCER_ID_BLOCK,
                text,
                ProducerIdBlockNode.newBuilder(),
                read -> ZkMessages.producerIdBlock(read.build()));
    }

    /** Text of {@link ZkPaths#ACLS}. */
    public static String encodeAcls(List<Acl> acls, String carry) {
        return ZkJson.print(AclMessages.node(acls), carry);
    }

    /** Content of {@link ZkPaths#ACLS}. One bad entry makes it bad as a whole; {@link StoredAcls} reads around those. */
    public static Decoded<List<Acl>> decodeAcls(String text) {
        return decode(ZkPaths.ACLS, text, AclsNode.newBuilder(), AclMessages::acls);
    }

    static <B extends Message.Builder, T> Decoded<T> decode(
            String path, String text, B builder, Function<B, T> toRecord) {
        try {
            boolean unknownFields = ZkJson.read(text, builder);
            boolean isNewer = ZkMessages.requireVersion(builder) > ZkMessages.VERSION;
            return Decoded.of(path, toRecord.apply(builder), unknownFields || isNewer ? text : NOTHING_CARRIED);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Decoded.bad(path, String.valueOf(e.getMessage()));
        }
    }
}
