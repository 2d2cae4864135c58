package io.tidemark.server.api.mapping;

import io.tidemark.core.config.StoredSettings;
import io.tidemark.mapping.CapacityMapper;
import io.tidemark.mapping.ListenersMapper;
import io.tidemark.mapping.MirrorLinkMapper;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.wire.internal.v1.ConfigOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The cluster's agreement between values and messages. Malformed messages raise {@link IllegalArgumentException}. */
public final class StateMapper {
    private StateMapper() {}

    public static io.tidemark.wire.internal.v1.ClusterUpdate toWire(ClusterUpdate update) {
        var wire = io.tidemark.wire.internal.v1.ClusterUpdate.newBuilder()
                .setFull(update.full())
                .setFormat(update.format())
                .setPolicy(toWire(update.policy()))
                .setControllerId(update.controllerId());
        if (update.excluded() != ClusterUpdate.NO_BROKER) {
            wire.setExcluded(update.excluded());
        }
        update.brokers().values().forEach(broker -> wire.addBrokers(toWire(broker)));
        update.topics().forEach(topic -> wire.addTopics(toWire(topic)));
        update.links().values().forEach(link -> wire.addLinks(MirrorLinkMapper.toWire(link)));
        update.deletedTopics()
                .forEach(topic -> wire.addDeletedTopicsBuilder()
                        .setName(topic.name())
                        .setTopicId(topic.id().toString()));
        return wire.build();
    }

    public static ClusterUpdate fromWire(io.tidemark.wire.internal.v1.ClusterUpdate wire) {
        SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
        wire.getBrokersList().forEach(broker -> brokers.put(broker.getId(), fromWire(broker)));
        List<TopicState> topics = new ArrayList<>(wire.getTopicsCount());
        wire.getTopicsList().forEach(topic -> topics.add(fromWire(topic)));
        List<ClusterUpdate.DeletedTopic> deleted = new ArrayList<>(wire.getDeletedTopicsCount());
        wire.getDeletedTopicsList()
                .forEach(topic -> deleted.add(
                        new ClusterUpdate.DeletedTopic(topic.getName(), TopicId.parse(topic.getTopicId()))));
        SortedMap<String, MirrorLink> links = new TreeMap<>();
        wire.getLinksList().forEach(link -> links.put(link.getName(), MirrorLinkMapper.fromWire(link)));
        return new ClusterUpdate(
                wire.getFull(),
                brokers,
                wire.getControllerId(),
                topics,
                deleted,
                fromWire(wire.getPolicy()),
                StorageFormat.orFirst(wire.getFormat()),
                links,
                wire.hasExcluded() ? wire.getExcluded() : ClusterUpdate.NO_BROKER);
    }

    public static io.tidemark.wire.internal.v1.PartitionState toWire(PartitionState state) {
        var wire = io.tidemark.wire.internal.v1.PartitionState.newBuilder()
                .setPartition(state.partition().partition())
                .setLeader(state.leader())
                .setLeaderEpoch(state.leaderEpoch())
                .setPartitionEpoch(state.partitionEpoch())
                .addAllReplicas(state.replicas())
                .setEffectiveMinIsr(state.effectiveMinIsr())
                .setControllerEpoch(state.controllerEpoch());
        state.isr().forEach(member -> wire.addIsr(toWire(member)));
        state.eligible().forEach(member -> wire.addEligible(toWire(member)));
        Movement movement = state.movement();
        if (!movement.equals(Movement.NONE)) {
            wire.getMovementBuilder()
                    .addAllAdding(movement.adding())
                    .addAllRemoving(movement.removing())
                    .setBytesPerSecond(movement.bytesPerSecond())
                    .addAllDeleting(movement.deleting());
        }
        if (state.tier().isTiered()) {
            wire.getTierBuilder()
                    .setGeneration(state.tier().generation())
                    .setLossEpoch(state.tier().lossEpoch())
                    .setStartOffset(state.tier().startOffset())
                    .setHasHadParts(state.tier().hasHadParts());
        }
        if (state.mirror().mode() != MirrorState.Mode.NONE) {
            wire.setMirror(MirrorLinkMapper.toWire(state.mirror()));
        }
        return wire.build();
    }

    public static PartitionState fromWire(String topic, TopicId id, io.tidemark.wire.internal.v1.PartitionState wire) {
        return new PartitionState(
                id,
                new TopicPartition(topic, wire.getPartition()),
                wire.getLeader(),
                wire.getLeaderEpoch(),
                wire.getPartitionEpoch(),
                wire.getReplicasList(),
                members(wire.getIsrList()),
                members(wire.getEligibleList()),
                wire.getEffectiveMinIsr(),
                wire.getControllerEpoch(),
                wire.hasMovement() ? fromWire(wire.getMovement()) : Movement.NONE,
                wire.hasTier()
                        ? new TierState(
                                wire.getTier().getGeneration(),
                                wire.getTier().getLossEpoch(),
                                wire.getTier().getStartOffset(),
                                wire.getTier().getHasHadParts())
                        : TierState.NONE,
                MirrorLinkMapper.fromWire(wire.getMirror()));
    }

    private static Movement fromWire(io.tidemark.wire.internal.v1.Movement wire) {
        return new Movement(
                wire.getAddingList(), wire.getRemovingList(), wire.getBytesPerSecond(), wire.getDeletingList());
    }

    public static io.tidemark.wire.v1.Endpoint toWire(Endpoint endpoint) {
        return io.tidemark.wire.v1.Endpoint.newBuilder()
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .build();
    }

    private static Endpoint fromWire(io.tidemark.wire.v1.Endpoint wire) {
        return new Endpoint(wire.getHost(), wire.getPort());
    }

    private static io.tidemark.wire.internal.v1.TopicState toWire(TopicState topic) {
        var wire = io.tidemark.wire.internal.v1.TopicState.newBuilder()
                .setName(topic.name())
                .setTopicId(topic.id().toString())
                .putAllConfigs(StoredSettings.original(topic.configs()))
                .putAllAddedConfigs(StoredSettings.added(topic.configs()));
        topic.partitions().values().forEach(state -> wire.addPartitions(toWire(state)));
        return wire.build();
    }

    private static TopicState fromWire(io.tidemark.wire.internal.v1.TopicState wire) {
        TopicId id = TopicId.parse(wire.getTopicId());
        SortedMap<Integer, PartitionState> partitions = new TreeMap<>();
        wire.getPartitionsList()
                .forEach(state -> partitions.put(state.getPartition(), fromWire(wire.getName(), id, state)));
        SortedMap<String, String> configs = StoredSettings.joined(wire.getConfigsMap(), wire.getAddedConfigsMap());
        return new TopicState(wire.getName(), id, configs, partitions);
    }

    private static io.tidemark.wire.internal.v1.Member toWire(Member member) {
        return io.tidemark.wire.internal.v1.Member.newBuilder()
                .setBrokerId(member.brokerId())
                .setIncarnation(member.incarnation())
                .build();
    }

    private static List<Member> members(List<io.tidemark.wire.internal.v1.Member> wire) {
        return wire.stream()
                .map(member -> new Member(member.getBrokerId(), member.getIncarnation()))
                .toList();
    }

    private static io.tidemark.wire.internal.v1.BrokerRegistration toWire(BrokerRegistration broker) {
        var wire = io.tidemark.wire.internal.v1.BrokerRegistration.newBuilder();
        CapacityMapper.toWire(broker.capacity()).ifPresent(wire::setCapacity);
        broker.kafka().ifPresent(kafka -> wire.setKafka(toWire(kafka)));
        return wire.setId(broker.id())
                .setBrokerEpoch(broker.brokerEpoch())
                .setProcessNonce(broker.processNonce())
                .setClient(toWire(broker.client()))
                .setPeer(toWire(broker.peer()))
                .setHttp(toWire(broker.http()))
                .setRack(broker.rack())
                .addAllDirectoryIds(broker.directoryIds())
                .setContinuesEpoch(broker.continuesEpoch())
                .setMaxFormat(broker.maxFormat())
                .setHasStore(broker.hasStore())
                .setSoftwareVersion(broker.softwareVersion())
                .putAllKafkaListeners(ListenersMapper.toWire(broker.kafkaListeners()))
                .build();
    }

    private static BrokerRegistration fromWire(io.tidemark.wire.internal.v1.BrokerRegistration wire) {
        return new BrokerRegistration(
                wire.getId(),
                wire.getBrokerEpoch(),
                wire.getProcessNonce(),
                fromWire(wire.getClient()),
                fromWire(wire.getPeer()),
                fromWire(wire.getHttp()),
                wire.getRack(),
                wire.getDirectoryIdsList(),
                wire.getContinuesEpoch(),
                CapacityMapper.fromWire(wire.getCapacity()),
                wire.hasKafka() ? Optional.of(fromWire(wire.getKafka())) : Optional.empty(),
                StorageFormat.orFirst(wire.getMaxFormat()),
                ListenersMapper.fromWire(wire.getKafkaListenersMap()),
                wire.getHasStore(),
                wire.getSoftwareVersion());
    }

    private static io.tidemark.wire.internal.v1.BrokerPolicy toWire(BrokerPolicy policy) {
        var wire = io.tidemark.wire.internal.v1.BrokerPolicy.newBuilder()
                .addAllDrained(policy.drained())
                .addAllRemoved(policy.removed())
                .addAllEmptied(policy.emptied());
        policy.configs()
                .forEach((id, configs) -> wire.putOverrides(
                        id, ConfigOverrides.newBuilder().putAllConfigs(configs).build()));
        return wire.build();
    }

    private static BrokerPolicy fromWire(io.tidemark.wire.internal.v1.BrokerPolicy wire) {
        SortedMap<Integer, SortedMap<String, String>> configs = new TreeMap<>();
        wire.getOverridesMap().forEach((id, each) -> configs.put(id, new TreeMap<>(each.getConfigsMap())));
        return new BrokerPolicy(
                new TreeSet<>(wire.getDrainedList()),
                new TreeSet<>(wire.getRemovedList()),
                configs,
                new TreeSet<>(wire.getEmptiedList()));
    }
}
