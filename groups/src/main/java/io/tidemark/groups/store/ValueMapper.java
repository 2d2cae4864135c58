package io.tidemark.groups.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupRecord.ClassicHead;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.ConsumerHead;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.EndedTransaction;
import io.tidemark.groups.GroupRecord.Guest;
import io.tidemark.groups.GroupRecord.Moved;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.Ownership;
import io.tidemark.groups.GroupRecord.PendingOffset;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupRecord.ShareValue;
import io.tidemark.groups.GroupRecord.Subscription;
import io.tidemark.groups.GroupRecord.TopicList;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.SharedTopics;
import io.tidemark.model.TopicId;
import io.tidemark.wire.store.v1.GroupValue;
import io.tidemark.wire.store.v1.StoredClassicHead;
import io.tidemark.wire.store.v1.StoredClassicMember;
import io.tidemark.wire.store.v1.StoredConsumerHead;
import io.tidemark.wire.store.v1.StoredConsumerMember;
import io.tidemark.wire.store.v1.StoredGroupProtocol;
import io.tidemark.wire.store.v1.StoredMemberPartition;
import io.tidemark.wire.store.v1.StoredPendingOffset;
import io.tidemark.wire.store.v1.StoredTopicList;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** All values but committed offsets, as protobuf messages. */
final class ValueMapper {
    private ValueMapper() {}

    static byte[] encode(Value value) {
        GroupValue.Builder stored = GroupValue.newBuilder();
        switch (value) {
            case ClassicHead head ->
                stored.setClassicHead(StoredClassicHead.newBuilder()
                        .setGeneration(head.epoch())
                        .setProtocolType(head.protocolType())
                        .setProtocol(head.protocol())
                        .setLeader(head.leader())
                        .setEmptySinceMs(head.emptySinceMs()));
            case ConsumerHead head ->
                stored.setConsumerHead(StoredConsumerHead.newBuilder()
                        .setEpoch(head.epoch())
                        .setTargetEpoch(head.targetEpoch())
                        .setAssignor(head.assignor())
                        .setTopicsHash(head.topicsHash())
                        .setEmptySinceMs(head.emptySinceMs()));
            case ShareValue share -> ShareValueMapper.encode(share, stored);
            case PendingOffset pending -> stored.setPendingOffset(toStored(pending));
            case EndedTransaction ended -> stored.setEndedTransactionNumber(ended.number());
            case Moved moved -> stored.setMovedWithOffsets(moved.hadOffsets());
            case TopicList list ->
                stored.setTopicList(StoredTopicList.newBuilder().addAllTopics(list.names()));
            case ClassicMember member -> stored.setClassicMember(toStored(member));
            default -> stored.setConsumerMember(toStored((ConsumerMember) value));
        }
        return stored.build().toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are no value that this version knows */
    static Value decode(ByteBuffer bytes) {
        GroupValue stored;
        try {
            stored = GroupValue.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a value is not a valid protobuf message", e);
        }
        return switch (stored.getKindCase()) {
            case CLASSIC_HEAD -> fromStored(stored.getClassicHead());
            case CONSUMER_HEAD -> fromStored(stored.getConsumerHead());
            case CLASSIC_MEMBER -> fromStored(stored.getClassicMember());
            case CONSUMER_MEMBER -> fromStored(stored.getConsumerMember());
            case PENDING_OFFSET -> fromStored(stored.getPendingOffset());
            case ENDED_TRANSACTION_NUMBER -> new EndedTransaction(stored.getEndedTransactionNumber());
            case TOPIC_LIST -> new TopicList(new TreeSet<>(stored.getTopicList().getTopicsList()));
            case MOVED_WITH_OFFSETS -> new Moved(stored.getMovedWithOffsets());
            case SHARE_HEAD -> ShareValueMapper.fromStored(stored.getShareHead());
            case SHARE_MEMBER -> ShareValueMapper.fromStored(stored.getShareMember());
            case SHARE_PROGRESS -> ShareValueMapper.fromStored(stored.getShareProgress());
            case SHARE_BASE -> ShareValueMapper.fromStored(stored.getShareBase());
            case KIND_NOT_SET -> throw new IllegalArgumentException("a value is of an unknown kind");
        };
    }

    private static StoredPendingOffset.Builder toStored(PendingOffset pending) {
        Offset offset = pending.offset();
        return StoredPendingOffset.newBuilder()
                .setOffset(offset.offset())
                .setLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata())
                .setCommitTimeMs(offset.commitTimeMs())
                .setTopicIdHigh(offset.topicId().high())
                .setTopicIdLow(offset.topicId().low())
                .setTransactionNumber(pending.number())
                .setOrder(pending.order());
    }

    private static StoredClassicMember.Builder toStored(ClassicMember member) {
        StoredClassicMember.Builder stored = StoredClassicMember.newBuilder()
                .setClientId(member.client().id())
                .setClientHost(member.client().host())
                .setSessionTimeoutMs(member.sessionTimeoutMs())
                .setRebalanceTimeoutMs(member.rebalanceTimeoutMs())
                .setAssignment(ByteString.copyFrom(member.assignment().toArray()));
        Optional.ofNullable(member.instanceId()).ifPresent(stored::setInstanceId);
        member.protocols().forEach(protocol -> stored.addProtocols(toStored(protocol)));
        return stored;
    }

    private static StoredGroupProtocol.Builder toStored(Protocol whole) {
        Protocol protocol = whole.withoutSharedNames();
        int list = SharedTopics.numberOf(protocol.topics());
        return StoredGroupProtocol.newBuilder()
                .setName(protocol.name())
                .setMetadata(ByteString.copyFrom(protocol.metadata().toArray()))
                .setTopicList(list)
                .setTopicsKnown(protocol.topics() != null && list == 0)
                .addAllTopics(Objects.requireNonNullElse(protocol.topics(), List.of()));
    }

    private static StoredConsumerMember.Builder toStored(ConsumerMember member) {
        Subscription subscription = member.subscription();
        Ownership ownership = member.ownership();
        StoredConsumerMember.Builder stored = StoredConsumerMember.newBuilder()
                .setClientId(member.client().id())
                .setClientHost(member.client().host())
                .setRebalanceTimeoutMs(member.rebalanceTimeoutMs())
                .addAllTopics(unshared(subscription.topics()))
                .setTopicList(SharedTopics.numberOf(subscription.topics()))
                .setPattern(subscription.pattern().regex())
                .addAllPatternTopics(unshared(subscription.pattern().topics()))
                .setPatternTopicList(
                        SharedTopics.numberOf(subscription.pattern().topics()))
                .setGrantedAt(ownership.grantedAt())
                .setEpoch(ownership.epoch())
                .setPreviousEpoch(ownership.previousEpoch());
        Optional.ofNullable(member.instanceId()).ifPresent(stored::setInstanceId);
        if (stored.getTopicList() != 0) {
            stored.setEpochWithList(ownership.epoch())
                    .setPreviousEpochWithList(ownership.previousEpoch())
                    .setEpoch(Math.min(0, ownership.epoch()))
                    .setPreviousEpoch(Math.min(0, ownership.previousEpoch()));
        }
        Optional.ofNullable(subscription.pattern().viewer()).ifPresent(stored::setPatternViewer);
        Optional.ofNullable(member.rackId()).ifPresent(stored::setRackId);
        Optional.ofNullable(subscription.assignor()).ifPresent(stored::setAssignor);
        member.target().forEach(partition -> stored.addTarget(toStored(partition, 0)));
        ownership.assigned().forEach((partition, since) -> stored.addAssigned(toStored(partition, since)));
        ownership.revoking().forEach((partition, since) -> stored.addRevoking(toStored(partition, since)));
        Guest guest = member.guest();
        if (guest != null) {
            stored.setClassicSessionTimeoutMs(guest.sessionTimeoutMs());
            guest.protocols().forEach(protocol -> stored.addClassicProtocols(toStored(protocol)));
        }
        return stored;
    }

    private static List<String> unshared(SortedSet<String> topics) {
        return topics instanceof SharedTopics ? List.of() : List.copyOf(topics);
    }

    private static SortedSet<String> topics(int list, List<String> names) {
        return list == 0 ? new TreeSet<>(names) : SharedTopics.reference(list);
    }

    private static StoredMemberPartition.Builder toStored(PartitionId partition, int sinceEpoch) {
        return StoredMemberPartition.newBuilder()
                .setTopicIdHigh(partition.topic().high())
                .setTopicIdLow(partition.topic().low())
                .setPartition(partition.partition())
                .setSinceEpoch(sinceEpoch);
    }

    private static PendingOffset fromStored(StoredPendingOffset stored) {
        TopicId topic = new TopicId(stored.getTopicIdHigh(), stored.getTopicIdLow());
        return new PendingOffset(
                new Offset(
                        stored.getOffset(),
                        stored.getLeaderEpoch(),
                        stored.getMetadata(),
                        stored.getCommitTimeMs(),
                        topic),
                stored.getTransactionNumber(),
                stored.getOrder());
    }

    private static ClassicHead fromStored(StoredClassicHead head) {
        return new ClassicHead(
                head.getGeneration(),
                head.getProtocolType(),
                head.getProtocol(),
                head.getLeader(),
                head.getEmptySinceMs());
    }

    private static ConsumerHead fromStored(StoredConsumerHead head) {
        return new ConsumerHead(
                head.getEpoch(),
                head.getTargetEpoch(),
                head.getAssignor(),
                head.getTopicsHash(),
                head.getEmptySinceMs());
    }

    private static List<Protocol> protocols(List<StoredGroupProtocol> stored) {
        return stored.stream()
                .map(protocol -> new Protocol(
                        protocol.getName(),
                        new Bytes(protocol.getMetadata().toByteArray()),
                        protocol.getTopicsKnown() || protocol.getTopicList() != 0
                                ? topics(protocol.getTopicList(), protocol.getTopicsList())
                                : null))
                .toList();
    }

    private static ClassicMember fromStored(StoredClassicMember member) {
        return new ClassicMember(
                new Client(member.getClientId(), member.getClientHost()),
                member.hasInstanceId() ? member.getInstanceId() : null,
                member.getSessionTimeoutMs(),
                member.getRebalanceTimeoutMs(),
                protocols(member.getProtocolsList()),
                new Bytes(member.getAssignment().toByteArray()));
    }

    private static ConsumerMember fromStored(StoredConsumerMember member) {
        boolean hasList = member.getTopicList() != 0;
        return new ConsumerMember(
                new Client(member.getClientId(), member.getClientHost()),
                member.hasInstanceId() ? member.getInstanceId() : null,
                member.hasRackId() ? member.getRackId() : null,
                member.getRebalanceTimeoutMs(),
                new Subscription(
                        topics(member.getTopicList(), member.getTopicsList()),
                        new ResolvedPattern(
                                member.getPattern(),
                                topics(member.getPatternTopicList(), member.getPatternTopicsList()),
                                member.hasPatternViewer() ? member.getPatternViewer() : null),
                        member.hasAssignor() ? member.getAssignor() : null),
                new TreeSet<>(fromStored(member.getTargetList()).keySet()),
                new Ownership(
                        hasList ? member.getEpochWithList() : member.getEpoch(),
                        hasList ? member.getPreviousEpochWithList() : member.getPreviousEpoch(),
                        fromStored(member.getAssignedList()),
                        fromStored(member.getRevokingList()),
                        member.getGrantedAt()),
                member.getClassicProtocolsCount() == 0
                        ? null
                        : new Guest(member.getClassicSessionTimeoutMs(), protocols(member.getClassicProtocolsList())));
    }

    private static SortedMap<PartitionId, Integer> fromStored(List<StoredMemberPartition> partitions) {
        SortedMap<PartitionId, Integer> since = new TreeMap<>();
        for (StoredMemberPartition each : partitions) {
            TopicId topic = new TopicId(each.getTopicIdHigh(), each.getTopicIdLow());
            since.put(new PartitionId(topic, each.getPartition()), each.getSinceEpoch());
        }
        return since;
    }
}
