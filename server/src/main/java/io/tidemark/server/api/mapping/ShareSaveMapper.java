package io.tidemark.server.api.mapping;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.store.ShareMapper;
import io.tidemark.model.TopicId;
import io.tidemark.wire.internal.v1.AttendQueuesRequest;
import io.tidemark.wire.internal.v1.QueuePartitionId;
import io.tidemark.wire.internal.v1.SaveQueueRequest;
import io.tidemark.wire.internal.v1.SaveQueueResponse;
import java.util.List;

/** The messages between the leaders and the coordinators of queues. Malformed ones throw {@link IllegalArgumentException}. */
public final class ShareSaveMapper {
    private ShareSaveMapper() {}

    /** @param requests claims and saves of one queue; at least one */
    public static SaveQueueRequest saveRequest(List<ShareRequest> requests) {
        SaveQueueRequest.Builder wire =
                SaveQueueRequest.newBuilder().setGroup(requests.getFirst().group());
        for (ShareRequest request : requests) {
            SaveQueueRequest.Entry.Builder entry = SaveQueueRequest.Entry.newBuilder();
            if (request instanceof ShareRequest.Save save) {
                entry.setPartition(toWire(save.partition()))
                        .setClaim(save.claim())
                        .setSequence(save.sequence())
                        .setState(ShareMapper.toWire(save.state()));
            } else {
                ShareRequest.Claim claim = (ShareRequest.Claim) request;
                entry.setPartition(toWire(claim.partition())).setLeaderEpoch(claim.leaderEpoch());
            }
            wire.addEntries(entry);
        }
        return wire.build();
    }

    public static List<ShareRequest> requests(SaveQueueRequest wire) {
        return wire.getEntriesList().stream()
                .map(entry -> request(wire.getGroup(), entry))
                .toList();
    }

    private static ShareRequest request(String group, SaveQueueRequest.Entry entry) {
        PartitionId partition = fromWire(entry.getPartition());
        return entry.hasState()
                ? new ShareRequest.Save(
                        0,
                        group,
                        partition,
                        entry.getClaim(),
                        entry.getSequence(),
                        ShareMapper.fromWire(entry.getState()))
                : new ShareRequest.Claim(0, group, partition, entry.getLeaderEpoch());
    }

    public static SaveQueueResponse saveResponse(List<Response> responses) {
        SaveQueueResponse.Builder wire = SaveQueueResponse.newBuilder();
        for (Response response : responses) {
            SaveQueueResponse.Entry.Builder entry = SaveQueueResponse.Entry.newBuilder();
            switch (response) {
                case ShareResponse.Claimed claimed ->
                    entry.setClaim(claimed.claim())
                            .setState(ShareMapper.toWire(claimed.state()))
                            .setPolicy(ShareMapper.toWire(claimed.policy()))
                            .setMemoryLow(claimed.isMemoryLow());
                case ShareResponse.Saved saved ->
                    entry.setPolicy(ShareMapper.toWire(saved.policy())).setMemoryLow(saved.isMemoryLow());
                case Response.Failed failed -> entry.setFailure(failed.message());
                default -> entry.setFenced(true);
            }
            wire.addEntries(entry);
        }
        return wire.build();
    }

    /** A leader treats all failures alike, so they come back as COORDINATOR_NOT_AVAILABLE. */
    public static List<Response> responses(SaveQueueResponse wire) {
        return wire.getEntriesList().stream().map(ShareSaveMapper::response).toList();
    }

    private static Response response(SaveQueueResponse.Entry entry) {
        if (!entry.hasPolicy()) {
            return entry.getFenced()
                    ? new ShareResponse.Fenced()
                    : new Response.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, entry.getFailure());
        }
        SharePolicy policy = ShareMapper.fromWire(entry.getPolicy());
        return entry.hasState()
                ? new ShareResponse.Claimed(
                        entry.getClaim(), ShareMapper.fromWire(entry.getState()), policy, entry.getMemoryLow())
                : new ShareResponse.Saved(policy, entry.getMemoryLow());
    }

    public static AttendQueuesRequest attendRequest(List<ShareResponse.Unattended> partitions) {
        AttendQueuesRequest.Builder wire = AttendQueuesRequest.newBuilder();
        partitions.forEach(each -> wire.addEntries(AttendQueuesRequest.Entry.newBuilder()
                .setGroup(each.group())
                .setPartition(toWire(each.partition()))
                .setLeaderEpoch(each.leaderEpoch())));
        return wire.build();
    }

    public static List<ShareResponse.Unattended> unattended(AttendQueuesRequest wire) {
        return wire.getEntriesList().stream()
                .map(each -> new ShareResponse.Unattended(
                        each.getGroup(), fromWire(each.getPartition()), each.getLeaderEpoch()))
                .toList();
    }

    private static QueuePartitionId toWire(PartitionId id) {
        return QueuePartitionId.newBuilder()
                .setTopicId(id.topic().toString())
                .setPartition(id.partition())
                .build();
    }

    private static PartitionId fromWire(QueuePartitionId wire) {
        return new PartitionId(TopicId.parse(wire.getTopicId()), wire.getPartition());
    }
}
