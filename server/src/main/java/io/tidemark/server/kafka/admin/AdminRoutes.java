package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.AlterConfigsMessages;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages;
import io.tidemark.kafka.wire.messages.CreateAclsMessages;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages;
import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages;
import io.tidemark.kafka.wire.messages.DescribeAclsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeLogDirsMessages;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages;
import io.tidemark.kafka.wire.messages.ListConfigResourcesMessages;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.kafka.NeededLeaderships;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.quota.Throttle.Kind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** The Kafka APIs that admin clients and tools use. */
public final class AdminRoutes {
    private final BrokerApi api;
    private final Scheduler scheduler;
    private final Clock clock;

    private AdminRoutes(BrokerApi api, Scheduler scheduler, Clock clock) {
        this.api = api;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /**
     * @param scheduler for pauses between attempts
     * @param randomness for the ids of creation requests; used on several threads
     */
    public static List<Route<?, ?>> routes(
            BrokerApi api, int brokerId, Scheduler scheduler, Clock clock, Randomness randomness) {
        AdminRoutes routes = new AdminRoutes(api, scheduler, clock);
        return Stream.of(routes.ofTopics(randomness), routes.ofConfigs(brokerId), routes.ofReplicas(), routes.ofAcls())
                .flatMap(List::stream)
                .toList();
    }

    private List<Route<?, ?>> ofTopics(Randomness randomness) {
        return List.of(
                of(
                        CreateTopicsMessages.API,
                        Kind.PARTITION_CHANGE,
                        NeededLeaderships.none(),
                        CreateTopicsMessages.Request::timeoutMs,
                        new TopicCreation(randomness)::create),
                of(
                        DeleteTopicsMessages.API,
                        Kind.PARTITION_CHANGE,
                        NeededLeaderships.none(),
                        DeleteTopicsMessages.Request::timeoutMs,
                        TopicDeletion::delete),
                of(
                        CreatePartitionsMessages.API,
                        Kind.PARTITION_CHANGE,
                        NeededLeaderships.none(),
                        CreatePartitionsMessages.Request::timeoutMs,
                        PartitionCreation::create),
                of(
                        DeleteRecordsMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.ofDeleteRecords(),
                        DeleteRecordsMessages.Request::timeoutMs,
                        RecordDeletion::delete));
    }

    private List<Route<?, ?>> ofConfigs(int brokerId) {
        ConfigChanges configs = new ConfigChanges(brokerId);
        return List.of(
                of(
                        DescribeConfigsMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.none(),
                        new ConfigDescriptions(brokerId)::describe),
                of(AlterConfigsMessages.API, Kind.OTHER, NeededLeaderships.none(), configs::replace),
                of(IncrementalAlterConfigsMessages.API, Kind.OTHER, NeededLeaderships.none(), configs::alter),
                of(ListConfigResourcesMessages.API, Kind.OTHER, NeededLeaderships.none(), ConfigListing::list));
    }

    private List<Route<?, ?>> ofReplicas() {
        return List.of(
                of(DescribeLogDirsMessages.API, Kind.OTHER, NeededLeaderships.none(), LogDirDescriptions::describe),
                of(
                        ElectLeadersMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.none(),
                        ElectLeadersMessages.Request::timeoutMs,
                        Elections::elect),
                of(
                        AlterPartitionReassignmentsMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.none(),
                        AlterPartitionReassignmentsMessages.Request::timeoutMs,
                        PartitionMoves::alter),
                of(
                        ListPartitionReassignmentsMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.none(),
                        ListPartitionReassignmentsMessages.Request::timeoutMs,
                        MoveListing::list));
    }

    private List<Route<?, ?>> ofAcls() {
        return List.of(
                of(DescribeAclsMessages.API, Kind.OTHER, NeededLeaderships.none(), AclRequests::describe),
                of(CreateAclsMessages.API, Kind.OTHER, NeededLeaderships.none(), AclRequests::create),
                of(DeleteAclsMessages.API, Kind.OTHER, NeededLeaderships.none(), AclRequests::delete));
    }

    /** For a request without a timeout. */
    private <Q, R> Route<Q, R> of(
            Api<Q, R> kind,
            Kind throttleKind,
            NeededLeaderships<Q> leaderships,
            BiFunction<Q, AdminJob, CompletableFuture<R>> handler) {
        return of(kind, throttleKind, leaderships, request -> 0, handler);
    }

    private <Q, R> Route<Q, R> of(
            Api<Q, R> kind,
            Kind throttleKind,
            NeededLeaderships<Q> leaderships,
            ToIntFunction<Q> timeoutMs,
            BiFunction<Q, AdminJob, CompletableFuture<R>> handler) {
        return Route.of(kind, throttleKind, leaderships, (request, exchange) -> {
            AdminJob job = new AdminJob(api, scheduler, clock, exchange, timeoutMs.applyAsInt(request));
            var _ = handler.apply(request, job)
                    .thenAccept(response -> exchange.respond(response, job.outcome()))
                    .exceptionally(cause -> {
                        exchange.close(String.valueOf(job.noted(cause).getMessage()));
                        return null;
                    });
        });
    }
}
