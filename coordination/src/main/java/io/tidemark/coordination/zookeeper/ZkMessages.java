package io.tidemark.coordination.zookeeper;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tidemark.coordination.internal.ReassignmentNote;
import io.tidemark.coordination.zookeeper.ZkContent.ProducerIdBlock;
import io.tidemark.coordination.zookeeper.ZkContent.Topic;
import io.tidemark.model.BrokerCapacity;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.store.v1.BrokerNode;
import io.tidemark.wire.store.v1.MemberEntry;
import io.tidemark.wire.store.v1.PartitionStateNode;
import io.tidemark.wire.store.v1.ProducerIdBlockNode;
import io.tidemark.wire.store.v1.PurgeNode;
import io.tidemark.wire.store.v1.ReassignmentNode;
import io.tidemark.wire.store.v1.ReplicaList;
import io.tidemark.wire.store.v1.StoredCapacity;
import io.tidemark.wire.store.v1.StoredEndpoint;
import io.tidemark.wire.store.v1.StoredMove;
import io.tidemark.wire.store.v1.StoredMovement;
import io.tidemark.wire.store.v1.StoredTier;
import io.tidemark.wire.store.v1.TopicNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The mapper between messages of {@code store.proto} and records. Throws {@link IllegalArgumentException} on senseless values. */
final class ZkMessages {
    /** Written into new nodes. Higher ones are read too: a version only ever adds fields. */
    static final int VERSION = 1;

    /** Far above any topic; it keeps a damaged count from exhausting the memory of each controller in turn. */
    private static final int MAX_PARTITIONS = 200_000;

    private ZkMessages() {}

    /** The node's version. */
    static int requireVersion(Message.Builder node) {
        FieldDescriptor field = node.getDescriptorForType().findFieldByName("version");
        int version = field != null && node.getField(field) instanceof Integer number ? number : 0;
        require(version >= VERSION, "no version");
        return version;
    }

    static String required(String value, String field) {
        require(!value.isEmpty(), "no " + field);
        return value;
    }

    static StoredEndpoint endpoint(Endpoint endpoint) {
        return StoredEndpoint.newBuilder()
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .build();
    }

    static Endpoint endpoint(StoredEndpoint stored) {
        return new Endpoint(stored.getHost(), stored.getPort());
    }

    static BrokerNode broker(BrokerRegistration registration) {
        BrokerNode.Builder node = BrokerNode.newBuilder();
        BrokerCapacity capacity = registration.capacity();
        if (capacity.isKnown()) {
            node.getCapacityBuilder().setMaxReplicas(capacity.maxReplicas()).setDiskLow(capacity.diskLow());
            if (capacity.otherDiskHasRoom()) {
                node.getCapacityBuilder().setOtherDiskHasRoom(true);
            }
        }
        registration.kafka().ifPresent(kafka -> node.setKafka(endpoint(kafka)));
        registration
                .kafkaListeners()
                .forEach((name, address) -> node.getKafkaListenersBuilder().putByName(name, endpoint(address)));
        if (registration.maxFormat() > StorageFormat.FIRST) {
            node.setMaxFormat(registration.maxFormat());
        }
        if (registration.hasStore()) {
            node.setHasStore(true);
        }
        if (!registration.softwareVersion().isEmpty()) {
            node.setSoftwareVersion(registration.softwareVersion());
        }
        return node.setVersion(VERSION)
                .setProcessNonce(registration.processNonce())
                .setClient(endpoint(registration.client()))
                .setPeer(endpoint(registration.peer()))
                .setHttp(endpoint(registration.http()))
                .setRack(registration.rack())
                .addAllDirectoryIds(registration.directoryIds())
                .setContinuesEpoch(registration.continuesEpoch())
                .build();
    }

    static BrokerRegistration broker(int brokerId, long brokerEpoch, BrokerNode node) {
        require(node.getDirectoryIdsCount() > 0, "no directoryIds");
        return new BrokerRegistration(
                brokerId,
                brokerEpoch,
                node.getProcessNonce(),
                endpoint(node.getClient()),
                endpoint(node.getPeer()),
                endpoint(node.getHttp()),
                node.getRack(),
                node.getDirectoryIdsList(),
                node.getContinuesEpoch(),
                capacity(node.getCapacity()),
                node.hasKafka() ? Optional.of(endpoint(node.getKafka())) : Optional.empty(),
                StorageFormat.orFirst(node.getMaxFormat()),
                node.getKafkaListeners().getByNameMap().entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, entry -> endpoint(entry.getValue()))),
                node.getHasStore(),
                node.getSoftwareVersion());
    }

    private static BrokerCapacity capacity(StoredCapacity stored) {
        return stored.getMaxReplicas() > 0
                ? new BrokerCapacity(stored.getMaxReplicas(), stored.getDiskLow(), stored.getOtherDiskHasRoom())
                : BrokerCapacity.UNKNOWN;
    }

    static TopicNode topic(Topic topic) {
        TopicNode.Builder node = TopicNode.newBuilder()
                .setVersion(VERSION)
                .setTopicId(topic.id().toString())
                .setDeleting(topic.deleting());
        if (topic.replicas().isEmpty()) {
            node.getSizeBuilder().setPartitions(topic.partitions()).setStaging(topic.staging());
        }
        topic.replicas()
                .forEach((partition, brokers) -> node.putReplicas(
                        partition,
                        ReplicaList.newBuilder().addAllReplicas(brokers).build()));
        return node.build();
    }

    static Topic topic(TopicNode node) {
        if (node.hasSize()) {
            int partitions = node.getSize().getPartitions();
            boolean staging = node.getSize().getStaging();
            require(partitions >= (staging ? 0 : 1) && partitions <= MAX_PARTITIONS, partitions + " partitions");
            return new Topic(
                    TopicId.parse(node.getTopicId()), new TreeMap<>(), node.getDeleting(), partitions, staging);
        }
        SortedMap<Integer, List<Integer>> replicas = lists(node.getReplicasMap());
        require(!replicas.isEmpty(), "no partitions");
        require(replicas.firstKey() == 0 && replicas.lastKey() == replicas.size() - 1, "gaps in partition numbers");
        require(replicas.values().stream().noneMatch(List::isEmpty), "a partition without replicas");
        return new Topic(TopicId.parse(node.getTopicId()), replicas, node.getDeleting());
    }

    static PartitionStateNode partition(PartitionState state) {
        PartitionStateNode.Builder node = PartitionStateNode.newBuilder()
                .setVersion(VERSION)
                .setLeader(state.leader())
                .setLeaderEpoch(state.leaderEpoch())
                .addAllIsr(entries(state.isr()))
                .addAllEligible(entries(state.eligible()))
                .setEffectiveMinIsr(state.effectiveMinIsr())
                .setPartitionEpoch(state.partitionEpoch())
                .setControllerEpoch(state.controllerEpoch())
                .addAllReplicas(state.replicas());
        Movement movement = state.movement();
        if (!movement.equals(Movement.NONE)) {
            node.getMovementBuilder()
                    .addAllAdding(movement.adding())
                    .addAllRemoving(movement.removing())
                    .setBytesPerSecond(movement.bytesPerSecond())
                    .addAllDeleting(movement.deleting());
        }
        if (state.tier().isTiered()) {
            node.getTierBuilder()
                    .setGeneration(state.tier().generation())
                    .setLossEpoch(state.tier().lossEpoch());
            if (state.tier().isReported()) {
                node.getTierBuilder()
                        .setReportedGeneration(state.tier().generation())
                        .setStartOffset(state.tier().startOffset())
                        .setHasHadParts(state.tier().hasHadParts());
            }
        }
        if (state.mirror().mode() != MirrorState.Mode.NONE) {
            node.setMirror(MirrorMessages.mirror(state.mirror()));
        }
        return node.build();
    }

    static PartitionState partition(
            TopicPartition partition, TopicId topicId, List<Integer> replicas, PartitionStateNode node) {
        require(node.getIsrCount() > 0, "an empty ISR");
        require(node.getReplicasCount() > 0 || !replicas.isEmpty(), "no replicas");
        require(node.getEffectiveMinIsr() > 0, "effectiveMinIsr below 1");
        require(node.getLeader() >= PartitionState.NO_LEADER, "leader below -1");
        require(node.getLeaderEpoch() >= 0 && node.getPartitionEpoch() >= 0, "a negative epoch");
        return new PartitionState(
                topicId,
                partition,
                node.getLeader(),
                node.getLeaderEpoch(),
                node.getPartitionEpoch(),
                node.getReplicasCount() == 0 ? replicas : node.getReplicasList(),
                members(node.getIsrList()),
                members(node.getEligibleList()),
                node.getEffectiveMinIsr(),
                node.getControllerEpoch(),
                node.hasMovement() ? movement(node.getMovement(), node.getReplicasList()) : Movement.NONE,
                node.hasTier() ? tier(node.getTier()) : TierState.NONE,
                node.hasMirror() ? MirrorMessages.mirror(node.getMirror()) : MirrorState.NONE);
    }

    private static TierState tier(StoredTier stored) {
        require(stored.getGeneration() > 0, "a generation below 1");
        TierState tier = new TierState(stored.getGeneration(), stored.getLossEpoch());
        return stored.getReportedGeneration() == stored.getGeneration()
                ? tier.withReported(stored.getStartOffset(), stored.getHasHadParts())
                : tier;
    }

    static PurgeNode purge(TierPurge purge) {
        return PurgeNode.newBuilder()
                .setVersion(VERSION)
                .setTopic(purge.topic())
                .setPartitions(purge.partitions())
                .setGeneration(purge.generation())
                .setSinceMs(purge.sinceMs())
                .build();
    }

    static TierPurge purge(TopicId topicId, PurgeNode node) {
        require(
                node.getPartitions() > 0 && node.getPartitions() <= MAX_PARTITIONS,
                node.getPartitions() + " partitions");
        require(node.getGeneration() > 0, "a generation below 1");
        return new TierPurge(topicId, node.getTopic(), node.getPartitions(), node.getGeneration(), node.getSinceMs());
    }

    private static Movement movement(StoredMovement stored, List<Integer> replicas) {
        require(replicas.containsAll(stored.getAddingList()), "an adding broker that is not a replica");
        require(Collections.disjoint(replicas, stored.getDeletingList()), "a replica that is to delete its copy");
        return new Movement(
                stored.getAddingList(), stored.getRemovingList(), stored.getBytesPerSecond(), stored.getDeletingList());
    }

    static ReassignmentNode reassignment(ZkContent.Reassignment header) {
        ReassignmentNode.Builder node = ReassignmentNode.newBuilder();
        ReassignmentNote note = header.note();
        if (!note.duty().isEmpty()) {
            node.setDuty(note.duty())
                    .setReason(note.reason())
                    .setOverruledAtMs(note.overruledAtMs())
                    .setThrottleFixed(note.throttleFixed());
        }
        if (note.endedAtMs() != 0) {
            node.setEndedAtMs(note.endedAtMs());
        }
        return node.setVersion(VERSION)
                .setOwner(header.owner())
                .setState(header.state().name())
                .setThrottleBytesPerSecond(header.throttleBytesPerSecond())
                .setBatchSize(header.batchSize())
                .setMovesPerBroker(header.movesPerBroker())
                .setWindow(header.window().text())
                .setAcceptedAtMs(header.acceptedAtMs())
                .setBlockedSinceMs(header.blockedSinceMs())
                .setEndNumber(header.endNumber())
                .setChunks(header.chunks())
                .setMarks(header.marks())
                .build();
    }

    static ZkContent.Reassignment reassignment(ReassignmentNode node) {
        require(node.getBatchSize() > 0, "batchSize below 1");
        require(node.getMovesPerBroker() >= 0, "movesPerBroker below 0");
        require(node.getThrottleBytesPerSecond() >= 0, "a negative throttle");
        require(node.getChunks() > 0 && node.getChunks() <= node.getMarks().length(), "no chunks, or more than moves");
        return new ZkContent.Reassignment(
                node.getOwner(),
                ReassignmentStatus.State.valueOf(node.getState()),
                node.getThrottleBytesPerSecond(),
                node.getBatchSize(),
                node.getMovesPerBroker(),
                DailyWindow.parse(node.getWindow()),
                node.getAcceptedAtMs(),
                node.getBlockedSinceMs(),
                node.getEndNumber(),
                node.getChunks(),
                node.getMarks(),
                new ReassignmentNote(
                        node.getDuty(),
                        node.getReason(),
                        node.getEndedAtMs(),
                        node.getOverruledAtMs(),
                        node.getThrottleFixed()));
    }

    static StoredMove move(PartitionMove move) {
        return StoredMove.newBuilder()
                .setTopic(move.partition().topic())
                .setTopicId(move.topicId().toString())
                .setPartition(move.partition().partition())
                .setPartitionEpoch(move.partitionEpoch())
                .addAllFrom(move.from())
                .addAllTo(move.to())
                .build();
    }

    static PartitionMove move(StoredMove stored) {
        require(stored.getFromCount() > 0 && stored.getToCount() > 0, "a move without origin or target");
        return new PartitionMove(
                TopicId.parse(stored.getTopicId()),
                new TopicPartition(stored.getTopic(), stored.getPartition()),
                stored.getPartitionEpoch(),
                stored.getFromList(),
                stored.getToList());
    }

    static ProducerIdBlock producerIdBlock(ProducerIdBlockNode node) {
        require(0 <= node.getFirstId() && node.getFirstId() <= node.getNextId(), "not a range of ids");
        return new ProducerIdBlock(node.getBrokerId(), node.getFirstId(), node.getNextId());
    }

    private static SortedMap<Integer, List<Integer>> lists(Map<Integer, ReplicaList> stored) {
        SortedMap<Integer, List<Integer>> lists = new TreeMap<>();
        stored.forEach((partition, list) -> lists.put(partition, list.getReplicasList()));
        return lists;
    }

    private static List<MemberEntry> entries(List<Member> members) {
        return members.stream()
                .map(member -> MemberEntry.newBuilder()
                        .setBrokerId(member.brokerId())
                        .setIncarnation(member.incarnation())
                        .build())
                .toList();
    }

    private static List<Member> members(List<MemberEntry> entries) {
        return entries.stream()
                .map(entry -> new Member(entry.getBrokerId(), entry.getIncarnation()))
                .toList();
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
