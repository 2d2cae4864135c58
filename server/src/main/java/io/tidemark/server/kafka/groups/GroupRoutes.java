package io.tidemark.server.kafka.groups;

import io.tidemark.kafka.wire.messages.AlterShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.DeleteGroupsMessages;
import io.tidemark.kafka.wire.messages.DeleteShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.DescribeShareGroupOffsetsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.HeartbeatMessages;
import io.tidemark.kafka.wire.messages.JoinGroupMessages;
import io.tidemark.kafka.wire.messages.LeaveGroupMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetDeleteMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.ShareGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ShareGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.SyncGroupMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.kafka.NeededLeaderships;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.txn.TxnCatalog;
import io.tidemark.server.quota.Throttle.Kind;
import java.util.List;
import java.util.stream.Stream;

/** The Kafka APIs of consumer groups, queues and their offsets, and FindCoordinator. */
public final class GroupRoutes {
    private GroupRoutes() {}

    public static List<Route<?, ?>> routes(BrokerApi api, Clock clock) {
        return Stream.concat(ofConsumers(api, clock).stream(), ofQueues(api).stream())
                .toList();
    }

    private static List<Route<?, ?>> ofQueues(BrokerApi api) {
        ShareMembers members = new ShareMembers(api.groups(), api.metadata());
        ShareOffsetDescriptions offsets = new ShareOffsetDescriptions(api.lag(), api.metadata());
        ShareOffsetChanges changes = new ShareOffsetChanges(api.groups(), api.metadata());
        return List.of(
                Route.of(
                        ShareGroupHeartbeatMessages.API,
                        Kind.COORDINATION,
                        NeededLeaderships.ofGroups(),
                        members::heartbeat),
                Route.of(ShareGroupDescribeMessages.API, Kind.OTHER, NeededLeaderships.ofGroups(), members::describe),
                Route.of(
                        DescribeShareGroupOffsetsMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.ofGroups(),
                        offsets::describe),
                Route.of(AlterShareGroupOffsetsMessages.API, Kind.OTHER, NeededLeaderships.ofGroups(), changes::alter),
                Route.of(
                        DeleteShareGroupOffsetsMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.ofGroups(),
                        changes::delete));
    }

    private static List<Route<?, ?>> ofConsumers(BrokerApi api, Clock clock) {
        GroupApi groups = api.groups();
        ClassicMembers classic = new ClassicMembers(groups);
        ConsumerMembers consumers = new ConsumerMembers(groups, api.metadata());
        CommittedOffsets offsets = new CommittedOffsets(groups, api.transactions(), api.metadata());
        GroupCatalog catalog = new GroupCatalog(groups, api.metadata(), new TxnCatalog(api, clock));
        return List.of(
                Route.of(FindCoordinatorMessages.API, Kind.OTHER, NeededLeaderships.none(), catalog::find),
                Route.of(ListGroupsMessages.API, Kind.OTHER, NeededLeaderships.ofGroups(), catalog::list),
                Route.of(DeleteGroupsMessages.API, Kind.OTHER, NeededLeaderships.ofGroups(), catalog::delete),
                new Route<>(
                        OffsetCommitMessages.API,
                        Kind.COORDINATION,
                        NeededLeaderships.ofGroups(),
                        true,
                        offsets::commit),
                Route.of(
                        TxnOffsetCommitMessages.API,
                        Kind.COORDINATION,
                        NeededLeaderships.ofGroups(),
                        offsets::commitInTransaction),
                Route.of(
                        OffsetFetchMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.ofGroups(),
                        new OffsetFetches(groups, api.metadata())::fetch),
                Route.of(OffsetDeleteMessages.API, Kind.OTHER, NeededLeaderships.ofGroups(), offsets::delete),
                Route.of(JoinGroupMessages.API, Kind.COORDINATION, NeededLeaderships.ofGroups(), classic::join),
                Route.of(SyncGroupMessages.API, Kind.COORDINATION, NeededLeaderships.ofGroups(), classic::sync),
                Route.of(HeartbeatMessages.API, Kind.COORDINATION, NeededLeaderships.ofGroups(), classic::heartbeat),
                Route.of(LeaveGroupMessages.API, Kind.COORDINATION, NeededLeaderships.ofGroups(), classic::leave),
                Route.of(DescribeGroupsMessages.API, Kind.OTHER, NeededLeaderships.ofGroups(), classic::describe),
                Route.of(
                        ConsumerGroupHeartbeatMessages.API,
                        Kind.COORDINATION,
                        NeededLeaderships.ofGroups(),
                        consumers::heartbeat),
                Route.of(
                        ConsumerGroupDescribeMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.ofGroups(),
                        consumers::describe));
    }
}
