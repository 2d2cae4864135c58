package io.tidemark.server.grpc.data;

import io.tidemark.mapping.CapacityMapper;
import io.tidemark.model.Access;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.Caller;
import io.tidemark.server.grpc.ErrorCodes;
import io.tidemark.server.grpc.StateMapper;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.BrokerNode;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataResponse;
import io.tidemark.wire.v1.PartitionMetadata;
import io.tidemark.wire.v1.TopicMetadata;
import java.util.LinkedHashSet;
import java.util.List;

/** What clients are told of the cluster. */
final class MetadataMapper {
    private MetadataMapper() {}

    /** Before the controller has spoken no topic is unknown: the caller is to ask again. */
    static MetadataResponse.Builder toWire(ClusterView view, MetadataRequest request, Caller caller) {
        MetadataResponse.Builder response = MetadataResponse.newBuilder()
                .setControllerId(view.controllerId())
                .setControllerEpoch(view.controllerEpoch());
        view.brokers().values().forEach(broker -> response.addBrokers(toWire(broker, view.policy())));
        if (request.getAllTopics()) {
            view.topics().values().stream()
                    .filter(topic -> caller.sees(topic.name()))
                    .forEach(topic -> response.addTopics(toWire(topic)));
            return response;
        }
        // Each topic once, or a small request could ask for a response of any size.
        for (String name : new LinkedHashSet<>(request.getTopicsList())) {
            TopicState topic = view.topics().get(name);
            if (caller.refusal(Access.Operation.DESCRIBE, name).isPresent()) {
                response.addTopics(TopicMetadata.newBuilder()
                        .setName(name)
                        .setError(ErrorCodes.toWire(ErrorCode.AUTHORIZATION_FAILED)));
            } else {
                response.addTopics(topic == null ? missing(name, view) : toWire(topic));
            }
        }
        return response;
    }

    private static TopicMetadata missing(String name, ClusterView view) {
        boolean heard = view.controllerId() >= 0;
        ErrorCode error = heard ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.LEADER_NOT_AVAILABLE;
        return TopicMetadata.newBuilder()
                .setName(name)
                .setError(ErrorCodes.toWire(error))
                .build();
    }

    private static TopicMetadata toWire(TopicState topic) {
        TopicMetadata.Builder wire = TopicMetadata.newBuilder()
                .setName(topic.name())
                .setTopicId(topic.id().toString())
                .putAllConfigs(topic.configs());
        topic.partitions().values().forEach(partition -> wire.addPartitions(toWire(partition)));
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

    private static BrokerNode toWire(BrokerRegistration broker, BrokerPolicy policy) {
        BrokerNode.Builder wire = BrokerNode.newBuilder()
                .setId(broker.id())
                .setClient(StateMapper.toWire(broker.client()))
                .setRack(broker.rack())
                .setDrained(policy.drained().contains(broker.id()));
        CapacityMapper.toWire(broker.capacity()).ifPresent(wire::setCapacity);
        if (broker.http().port() != 0) {
            wire.setHttp(StateMapper.toWire(broker.http()));
        }
        return wire.build();
    }
}
