package io.tidemark.client.admin;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.Wire;
import io.tidemark.mapping.TieringMapper;
import io.tidemark.model.TopicId;
import io.tidemark.model.tier.BrokerTier;
import io.tidemark.model.tier.KeyPage;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.StoredTopic;
import io.tidemark.model.tier.TierCheck;
import io.tidemark.model.tier.TopicRestore;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.DescribeTierMarkerRequest;
import io.tidemark.wire.v1.DescribeTierMarkerResponse;
import io.tidemark.wire.v1.DescribeTierRequest;
import io.tidemark.wire.v1.InitTierRequest;
import io.tidemark.wire.v1.InitTierResponse;
import io.tidemark.wire.v1.ListTierOrphansRequest;
import io.tidemark.wire.v1.ListTierRequest;
import io.tidemark.wire.v1.RestoreTierRequest;
import io.tidemark.wire.v1.TierServiceGrpc;
import java.util.TreeMap;

/** The requests of {@link TierAdmin}. Pure. */
final class TierAdminMapper {
    private TierAdminMapper() {}

    static AdminRequest<?, ?, Boolean> init(boolean force, Wire.Effect effect) {
        return new AdminRequest<>(
                TierServiceGrpc.getInitTierMethod(),
                InitTierRequest.newBuilder()
                        .setForce(force)
                        .setValidateOnly(effect != Wire.Effect.APPLIED)
                        .build(),
                InitTierResponse::getCreated);
    }

    static AdminRequest<?, ?, BrokerTier> describe(String topic) {
        return new AdminRequest<>(
                TierServiceGrpc.getDescribeTierMethod(),
                DescribeTierRequest.newBuilder().setTopic(topic).build(),
                response -> TieringMapper.fromWire(response));
    }

    static AdminRequest<?, ?, KeyPage<StoredPartition>> list(String topic, String topicId, String after) {
        return new AdminRequest<>(
                TierServiceGrpc.getListTierMethod(),
                ListTierRequest.newBuilder()
                        .setTopic(topic)
                        .setTopicId(topicId)
                        .setAfter(after)
                        .build(),
                response -> TieringMapper.fromWire(response));
    }

    static AdminRequest<?, ?, TierCheck> verify(TierCheck.Range range) {
        return new AdminRequest<>(
                TierServiceGrpc.getVerifyTierMethod(),
                TieringMapper.toWire(range),
                response -> TieringMapper.fromWire(response));
    }

    static AdminRequest<?, ?, KeyPage<String>> orphans(TopicId topicId, int partition, String after) {
        return new AdminRequest<>(
                TierServiceGrpc.getListTierOrphansMethod(),
                ListTierOrphansRequest.newBuilder()
                        .setTopicId(topicId.toString())
                        .setPartition(partition)
                        .setAfter(after)
                        .build(),
                response -> new KeyPage<>(response.getKeysList(), response.getNext()));
    }

    static AdminRequest<?, ?, TopicRestore.Result> restore(TopicRestore restore, Wire.Effect effect) {
        StoredTopic topic = restore.topic();
        return new AdminRequest<>(
                AdminServiceGrpc.getRestoreTierMethod(),
                RestoreTierRequest.newBuilder()
                        .setName(topic.name())
                        .setTopicId(topic.id().toString())
                        .setPartitions(topic.partitionCount())
                        .setReplicationFactor(restore.replicationFactor())
                        .putAllStoredConfigs(topic.source().configs())
                        .putAllConfigs(restore.configs())
                        .setGeneration(topic.generation())
                        .setLeaderEpoch(topic.leaderEpoch())
                        .setReattach(restore.reattach())
                        .setValidateOnly(effect != Wire.Effect.APPLIED)
                        .build(),
                response -> new TopicRestore.Result(response.getChanged(), new TreeMap<>(response.getConfigsMap())));
    }

    static AdminRequest<?, ?, Boolean> isMarkerFresh(String clusterId) {
        return new AdminRequest<>(
                TierServiceGrpc.getDescribeTierMarkerMethod(),
                DescribeTierMarkerRequest.newBuilder().setClusterId(clusterId).build(),
                DescribeTierMarkerResponse::getFresh);
    }
}
