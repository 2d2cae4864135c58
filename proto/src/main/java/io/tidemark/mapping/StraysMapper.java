package io.tidemark.mapping;

import io.tidemark.mapping.internal.LogHistoryMapper;
import io.tidemark.model.AdoptedTopic;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.StrayRemoval;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicId;
import io.tidemark.wire.v1.AdoptTopicRequest;
import io.tidemark.wire.v1.AdoptTopicResponse;
import io.tidemark.wire.v1.RemoveStraysRequest;
import io.tidemark.wire.v1.Stray;
import io.tidemark.wire.v1.StrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Stray replicas and their adoption, between values and messages. What is malformed raises {@link IllegalArgumentException}. */
public final class StraysMapper {
    private StraysMapper() {}

    /** The id that a field names; empty for an empty field. */
    public static Optional<TopicId> topicId(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(TopicId.parse(text));
    }

    /** The message of a broker's stray replicas. */
    public static StrayList toWire(BrokerStrays held) {
        return StrayList.newBuilder()
                .setBrokerId(held.brokerId())
                .setBrokerEpoch(held.brokerEpoch())
                .addAllStrays(held.strays().stream().map(StraysMapper::toWire).toList())
                .build();
    }

    /** The message of one stray replica. */
    public static Stray toWire(StrayReplica stray) {
        Stray.Builder wire = Stray.newBuilder()
                .setPartition(AdminMapper.toWire(stray.partition()))
                .setTopicId(stray.topicId().map(TopicId::toString).orElse(""))
                .setKind(Stray.Kind.valueOf("KIND_" + stray.kind()))
                .setPath(stray.path())
                .setSizeBytes(stray.sizeBytes())
                .setEndOffset(stray.endOffset())
                .setLastEpoch(stray.lastEpoch())
                .setHighestEpoch(stray.highestEpoch());
        stray.history().map(LogHistoryMapper::toWire).ifPresent(wire::setHistory);
        return wire.build();
    }

    /** The request of a removal. */
    public static RemoveStraysRequest.Builder toWire(StrayRemoval removal) {
        return RemoveStraysRequest.newBuilder()
                .setBrokerId(removal.brokerId())
                .setTopic(removal.topic())
                .setTopicId(removal.topicId().toString())
                .addAllPartitions(removal.partitions());
    }

    /** The request of an adoption. */
    public static AdoptTopicRequest.Builder toWire(TopicAdoption adoption, List<BrokerStrays> lists) {
        return AdoptTopicRequest.newBuilder()
                .setName(adoption.name())
                .setTopicId(adoption.topicId().map(TopicId::toString).orElse(""))
                .putAllConfigs(adoption.configs())
                .addAllLists(lists.stream().map(StraysMapper::toWire).toList())
                .setIgnoreDownBrokers(adoption.ignoreDownBrokers())
                .setCreateMissingPartitions(adoption.createMissingPartitions())
                .setMinPartitions(adoption.minPartitions());
    }

    /** The response to an adoption. */
    public static AdoptTopicResponse toWire(AdoptedTopic adopted) {
        AdoptTopicResponse.Builder wire = AdoptTopicResponse.newBuilder()
                .setTopicId(adopted.topicId().toString())
                .putAllConfigs(adopted.configs());
        for (AdoptedTopic.Partition each : adopted.partitions()) {
            wire.addPartitionsBuilder()
                    .setPartition(each.partition())
                    .addAllReplicas(each.replicas())
                    .setLeaderEpoch(each.leaderEpoch())
                    .setEndOffset(each.endOffset());
        }
        return wire.build();
    }

    /** The stray replicas of a broker. */
    public static BrokerStrays fromWire(StrayList wire) {
        return new BrokerStrays(
                wire.getBrokerId(),
                wire.getBrokerEpoch(),
                wire.getStraysList().stream().map(StraysMapper::fromWire).toList());
    }

    /** One stray replica; a kind of a newer version counts as unreadable, so that it is listed and not adopted. */
    public static StrayReplica fromWire(Stray wire) {
        return new StrayReplica(
                AdminMapper.fromWire(wire.getPartition()),
                topicId(wire.getTopicId()),
                wire.getKind() == Stray.Kind.UNRECOGNIZED
                        ? StrayReplica.Kind.UNREADABLE
                        : AdminMapper.constant(StrayReplica.Kind.class, wire.getKind()),
                wire.getPath(),
                wire.getSizeBytes(),
                wire.getEndOffset(),
                wire.getLastEpoch(),
                wire.getHighestEpoch(),
                wire.hasHistory() ? Optional.of(LogHistoryMapper.fromWire(wire.getHistory())) : Optional.empty());
    }

    /** The removal that a request asks for. */
    public static StrayRemoval fromWire(RemoveStraysRequest wire) {
        return new StrayRemoval(
                wire.getBrokerId(),
                wire.getTopic(),
                TopicId.parse(wire.getTopicId()),
                new TreeSet<>(wire.getPartitionsList()));
    }

    /** The adoption that a request asks for. */
    public static TopicAdoption fromWire(AdoptTopicRequest wire) {
        return new TopicAdoption(
                wire.getName(),
                topicId(wire.getTopicId()),
                new TreeMap<>(wire.getConfigsMap()),
                wire.getIgnoreDownBrokers(),
                wire.getCreateMissingPartitions(),
                wire.getMinPartitions());
    }

    /** What a response without an error says. */
    public static AdoptedTopic fromWire(AdoptTopicResponse wire) {
        return new AdoptedTopic(
                TopicId.parse(wire.getTopicId()),
                new TreeMap<>(wire.getConfigsMap()),
                wire.getPartitionsList().stream()
                        .map(each -> new AdoptedTopic.Partition(
                                each.getPartition(),
                                each.getReplicasList(),
                                each.getLeaderEpoch(),
                                each.getEndOffset()))
                        .toList());
    }
}
