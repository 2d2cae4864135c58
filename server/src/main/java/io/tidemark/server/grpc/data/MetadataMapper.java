package io.tidemark.server.grpc.data;

import io.tidemark.mapping.CapacityMapper;
import io.tidemark.mapping.ListenersMapper;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.StateMapper;
import io.tidemark.wire.v1.BrokerNode;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataResponse;
import io.tidemark.wire.v1.PartitionMetadata;
import io.tidemark.wire.v1.TopicMetadata;
import java.util.List;
import java.util.Set;

/** Metadata between values and messages. */
public final class MetadataMapper {
    private MetadataMapper() {}

    static TopicSelection fromWire(MetadataRequest request) {
        return request.getAllTopics() ? new TopicSelection.All() : new TopicSelection.ByName(request.getTopicsList());
    }

    static MetadataResponse toWire(ClusterMetadata cluster) {
        MetadataResponse.Builder response = MetadataResponse.newBuilder()
                .setClusterId(cluster.clusterId())
                .setAnsweredBy(cluster.brokerId())
                .setFormat(cluster.format())
                .setControllerId(cluster.controllerId())
                .setControllerEpoch(cluster.controllerEpoch());
        cluster.brokers().values().forEach(broker -> response.addBrokers(toWire(broker, cluster.drained())));
        cluster.topics().forEach(topic -> response.addTopics(toWire(topic)));
        return response.build();
    }

    private static TopicMetadata toWire(ClusterMetadata.Topic topic) {
        TopicState state = topic.state();
        return state != null
                ? toWire(state)
                : TopicMetadata.newBuilder()
                        .setName(topic.name())
                        .setError(ErrorCodes.toWire(topic.error()))
                        .build();
    }

    private static TopicMetadata toWire(TopicState topic) {
        TopicMetadata.Builder wire = TopicMetadata.newBuilder()
                .setName(topic.name())
                .setTopicId(topic.id().toString())
                .putAllConfigs(topic.configs());
        topic.partitions().values().forEach(partition -> wire.addPartitions(toWire(partition)));
        topic.partitions().values().stream()
                .map(PartitionState::mirror)
                .filter(MirrorState::isMirror)
                .findFirst()
                .ifPresent(mirror -> wire.setMirrorLink(mirror.link()));
        return wire.build();
    }

    private static PartitionMetadata toWire(PartitionState state) {
        return PartitionMetadata.newBuilder()
                .setPartition(state.partition().partition())
                .setLeader(state.leader())
                .setLeaderEpoch(state.leaderEpoch())
                .setPartitionEpoch(state.partitionEpoch())
                .addAllReplicas(state.replicas())
                .addAllIsr(ids(state.isr()))
                .addAllEligible(ids(state.eligible()))
                .setMinIsr(state.effectiveMinIsr())
                .addAllAdding(state.movement().adding())
                .addAllRemoving(state.movement().removing())
                .build();
    }

    private static List<Integer> ids(List<Member> members) {
        return members.stream().map(Member::brokerId).toList();
    }

    public static BrokerNode toWire(BrokerRegistration broker, Set<Integer> drained) {
        BrokerNode.Builder wire = BrokerNode.newBuilder()
                .setId(broker.id())
                .setClient(StateMapper.toWire(broker.client()))
                .setRack(broker.rack())
                .putAllKafkaListeners(ListenersMapper.toWire(broker.kafkaListeners()))
                .setDrained(drained.contains(broker.id()));
        CapacityMapper.toWire(broker.capacity()).ifPresent(wire::setCapacity);
        broker.kafka().ifPresent(kafka -> wire.setKafka(StateMapper.toWire(kafka)));
        if (broker.http().port() != 0) {
            wire.setHttp(StateMapper.toWire(broker.http()));
        }
        return wire.build();
    }
}
