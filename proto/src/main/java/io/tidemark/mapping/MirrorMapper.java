package io.tidemark.mapping;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.model.mirror.SourceTopics;
import io.tidemark.wire.v1.DescribeMirrorsResponse;
import io.tidemark.wire.v1.DescribeMirrorsResponse.Status;
import io.tidemark.wire.v1.DescribeSourceResponse;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** The messages of {@code mirror.proto} and their values. A malformed message throws {@link IllegalArgumentException}. Pure. */
public final class MirrorMapper {
    private MirrorMapper() {}

    public static DescribeMirrorsResponse toWire(BrokerMirrors mirrors) {
        DescribeMirrorsResponse.Builder wire =
                DescribeMirrorsResponse.newBuilder().setBrokerId(mirrors.brokerId());
        mirrors.links().values().forEach(link -> wire.addLinks(MirrorLinkMapper.toWire(link)));
        SortedMap<String, DescribeMirrorsResponse.Topic.Builder> topics = new TreeMap<>();
        mirrors.partitions()
                .forEach((name, each) -> topics.computeIfAbsent(
                                name.topic(), topic -> wire.addTopicsBuilder().setName(topic))
                        .addPartitionsBuilder()
                        .setPartition(name.partition())
                        .setLeader(each.leader())
                        .setLeaderEpoch(each.leaderEpoch())
                        .setState(MirrorLinkMapper.toWire(each.state())));
        mirrors.statuses().forEach(status -> wire.addStatuses(toWire(status)));
        mirrors.problems()
                .forEach(each -> wire.addProblemsBuilder()
                        .setLink(each.link())
                        .setKind(each.kind())
                        .setSubject(each.subject())
                        .setMessage(each.message()));
        return wire.build();
    }

    public static BrokerMirrors fromWire(DescribeMirrorsResponse wire) {
        SortedMap<String, MirrorLink> links = new TreeMap<>();
        wire.getLinksList().forEach(link -> links.put(link.getName(), MirrorLinkMapper.fromWire(link)));
        SortedMap<TopicPartition, BrokerMirrors.Partition> partitions = new TreeMap<>();
        for (DescribeMirrorsResponse.Topic topic : wire.getTopicsList()) {
            for (DescribeMirrorsResponse.Partition each : topic.getPartitionsList()) {
                partitions.put(
                        new TopicPartition(topic.getName(), each.getPartition()),
                        new BrokerMirrors.Partition(
                                each.getLeader(), each.getLeaderEpoch(), MirrorLinkMapper.fromWire(each.getState())));
            }
        }
        return new BrokerMirrors(
                wire.getBrokerId(),
                links,
                partitions,
                wire.getStatusesList().stream().map(MirrorMapper::fromWire).toList(),
                wire.getProblemsList().stream()
                        .map(each -> new BrokerMirrors.Problem(
                                each.getLink(), each.getKind(), each.getSubject(), each.getMessage()))
                        .toList());
    }

    public static DescribeSourceResponse toWire(SourceTopics topics) {
        return DescribeSourceResponse.newBuilder()
                .setClusterId(topics.clusterId())
                .putAllPartitions(topics.partitions())
                .setHiddenTopics(topics.hidden())
                .build();
    }

    public static SourceTopics fromWire(DescribeSourceResponse wire) {
        return new SourceTopics(wire.getClusterId(), new TreeMap<>(wire.getPartitionsMap()), wire.getHiddenTopics());
    }

    private static Status toWire(MirrorStatus status) {
        return Status.newBuilder()
                .setPartition(AdminMapper.toWire(status.partition()))
                .setLink(status.link())
                .setState(Status.State.valueOf("STATE_" + status.state()))
                .setReason(status.reason())
                .setHighWatermark(status.highWatermark())
                .setSourceEndOffset(status.sourceEndOffset())
                .setAgeMs(status.age().toMillis())
                .setSkippedOffsets(status.skippedOffsets())
                .build();
    }

    private static MirrorStatus fromWire(Status wire) {
        return new MirrorStatus(
                AdminMapper.fromWire(wire.getPartition()),
                wire.getLink(),
                NewerConstants.constant(wire.getState(), MirrorStatus.State.WAITING),
                wire.getReason(),
                wire.getHighWatermark(),
                wire.getSourceEndOffset(),
                Duration.ofMillis(wire.getAgeMs()),
                wire.getSkippedOffsets());
    }
}
