package io.tidemark.server.kafka.groups;

import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.DeleteGroupsMessages;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.HeartbeatMessages;
import io.tidemark.kafka.wire.messages.JoinGroupMessages;
import io.tidemark.kafka.wire.messages.LeaveGroupMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetDeleteMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.SyncGroupMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.txn.TxnCatalog;
import java.util.List;

/** The Kafka APIs of consumer groups and their offsets, and FindCoordinator. */
public final class GroupRoutes {
    private GroupRoutes() {}

    public static List<Route<?, ?>> routes(BrokerApi api, Clock clock) {
        GroupApi groups = api.groups();
        ClassicMembers classic = new ClassicMembers(groups);
        ConsumerMembers consumers = new ConsumerMembers(groups, api.metadata());
        CommittedOffsets offsets = new CommittedOffsets(groups, api.transactions(), api.metadata());
        GroupCatalog catalog = new GroupCatalog(groups, api.metadata(), new TxnCatalog(api, clock));
        return List.of(
                Route.of(FindCoordinatorMessages.API, catalog::find),
                Route.of(ListGroupsMessages.API, catalog::list),
                Route.of(DeleteGroupsMessages.API, catalog::delete),
                new Route<>(OffsetCommitMessages.API, true, offsets::commit),
                Route.of(TxnOffsetCommitMessages.API, offsets::commitInTransaction),
                Route.of(OffsetFetchMessages.API, new OffsetFetches(groups, api.metadata())::fetch),
                Route.of(OffsetDeleteMessages.API, offsets::delete),
                Route.of(JoinGroupMessages.API, classic::join),
                Route.of(SyncGroupMessages.API, classic::sync),
                Route.of(HeartbeatMessages.API, classic::heartbeat),
                Route.of(LeaveGroupMessages.API, classic::leave),
                Route.of(DescribeGroupsMessages.API, classic::describe),
                Route.of(ConsumerGroupHeartbeatMessages.API, consumers::heartbeat),
                Route.of(ConsumerGroupDescribeMessages.API, consumers::describe));
    }
}
