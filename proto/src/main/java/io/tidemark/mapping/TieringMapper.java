package io.tidemark.mapping;

import io.tidemark.model.TopicId;
import io.tidemark.model.tier.BrokerTier;
import io.tidemark.model.tier.KeyPage;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.TierCheck;
import io.tidemark.wire.v1.DescribeTierResponse;
import io.tidemark.wire.v1.ListTierResponse;
import io.tidemark.wire.v1.VerifyTierRequest;
import io.tidemark.wire.v1.VerifyTierResponse;
import java.time.Duration;
import java.util.TreeMap;

/** The messages of TierService and their values. A malformed message throws {@link IllegalArgumentException}. Pure. */
public final class TieringMapper {
    private TieringMapper() {}

    public static DescribeTierResponse toWire(BrokerTier tier) {
        DescribeTierResponse.Builder wire = DescribeTierResponse.newBuilder()
                .setBrokerId(tier.brokerId())
                .setStore(tier.store())
                .setStoreReason(tier.storeReason());
        for (BrokerTier.Partition each : tier.partitions()) {
            wire.addPartitionsBuilder()
                    .setPartition(AdminMapper.toWire(each.partition()))
                    .setState(each.state())
                    .setReason(each.reason())
                    .setLogStartOffset(each.logStartOffset())
                    .setEndOffset(each.endOffset())
                    .setStoredBytes(each.storedBytes())
                    .setLagBytes(each.lagBytes())
                    .setLagMs(each.lag().toMillis());
        }
        for (BrokerTier.Purge each : tier.purges()) {
            wire.addPurgesBuilder()
                    .setTopicId(each.topicId().toString())
                    .setTopic(each.topic())
                    .setGeneration(each.generation())
                    .setAgeMs(each.age().toMillis());
        }
        return wire.build();
    }

    public static BrokerTier fromWire(DescribeTierResponse wire) {
        return new BrokerTier(
                wire.getBrokerId(),
                wire.getStore(),
                wire.getStoreReason(),
                wire.getPartitionsList().stream()
                        .map(each -> new BrokerTier.Partition(
                                AdminMapper.fromWire(each.getPartition()),
                                each.getState(),
                                each.getReason(),
                                each.getLogStartOffset(),
                                each.getEndOffset(),
                                each.getStoredBytes(),
                                each.getLagBytes(),
                                Duration.ofMillis(each.getLagMs())))
                        .toList(),
                wire.getPurgesList().stream()
                        .map(each -> new BrokerTier.Purge(
                                TopicId.parse(each.getTopicId()),
                                each.getTopic(),
                                each.getGeneration(),
                                Duration.ofMillis(each.getAgeMs())))
                        .toList());
    }

    public static ListTierResponse toWire(KeyPage<StoredPartition> page) {
        ListTierResponse.Builder wire = ListTierResponse.newBuilder().setNext(page.next());
        for (StoredPartition each : page.items()) {
            wire.addPartitionsBuilder()
                    .setTopicId(each.topicId().toString())
                    .setPartition(each.partition())
                    .setState(ListTierResponse.Partition.State.valueOf("STATE_" + each.state()))
                    .setGeneration(each.generation())
                    .setLeaderEpoch(each.leaderEpoch())
                    .setClusterId(each.source().clusterId())
                    .setTopic(each.source().topic())
                    .setPartitionCount(each.source().partitionCount())
                    .putAllConfigs(each.source().configs())
                    .setStartOffset(each.records().startOffset())
                    .setEndOffset(each.records().endOffset())
                    .setSizeBytes(each.records().sizeBytes())
                    .setLastUploadMs(each.records().lastUploadMs());
        }
        return wire.build();
    }

    public static KeyPage<StoredPartition> fromWire(ListTierResponse wire) {
        return new KeyPage<>(
                wire.getPartitionsList().stream().map(TieringMapper::stored).toList(), wire.getNext());
    }

    private static StoredPartition stored(ListTierResponse.Partition wire) {
        return new StoredPartition(
                TopicId.parse(wire.getTopicId()),
                wire.getPartition(),
                NewerConstants.constant(wire.getState(), StoredPartition.State.DAMAGED),
                wire.getGeneration(),
                wire.getLeaderEpoch(),
                new StoredPartition.Source(
                        wire.getClusterId(),
                        wire.getTopic(),
                        wire.getPartitionCount(),
                        new TreeMap<>(wire.getConfigsMap())),
                new StoredPartition.Records(
                        wire.getStartOffset(), wire.getEndOffset(), wire.getSizeBytes(), wire.getLastUploadMs()));
    }

    public static VerifyTierRequest toWire(TierCheck.Range range) {
        return VerifyTierRequest.newBuilder()
                .setTopicId(range.topicId().toString())
                .setPartition(range.partition())
                .setFromOffset(range.fromOffset())
                .setToOffset(range.toOffset())
                .setQuick(range.quick())
                .build();
    }

    public static TierCheck.Range fromWire(VerifyTierRequest wire) {
        return new TierCheck.Range(
                TopicId.parse(wire.getTopicId()),
                wire.getPartition(),
                wire.getFromOffset(),
                wire.getToOffset(),
                wire.getQuick());
    }

    public static VerifyTierResponse toWire(TierCheck check) {
        VerifyTierResponse.Builder wire = VerifyTierResponse.newBuilder()
                .setParts(check.parts())
                .setBytesRead(check.bytesRead())
                .setNextOffset(check.nextOffset());
        check.damage()
                .forEach(each -> wire.addDamageBuilder().setKey(each.key()).setProblem(each.problem()));
        return wire.build();
    }

    public static TierCheck fromWire(VerifyTierResponse wire) {
        return new TierCheck(
                wire.getParts(),
                wire.getBytesRead(),
                wire.getDamageList().stream()
                        .map(each -> new TierCheck.Damage(each.getKey(), each.getProblem()))
                        .toList(),
                wire.getNextOffset());
    }
}
