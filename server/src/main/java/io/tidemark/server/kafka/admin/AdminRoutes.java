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
import io.tidemark.server.kafka.Route;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;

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
        ConfigChanges configs = new ConfigChanges(brokerId);
        return List.of(
                routes.of(
                        CreateTopicsMessages.API,
                        CreateTopicsMessages.Request::timeoutMs,
                        new TopicCreation(randomness)::create),
                routes.of(DeleteTopicsMessages.API, DeleteTopicsMessages.Request::timeoutMs, TopicDeletion::delete),
                routes.of(
                        CreatePartitionsMessages.API,
                        CreatePartitionsMessages.Request::timeoutMs,
                        PartitionCreation::create),
                routes.of(DeleteRecordsMessages.API, DeleteRecordsMessages.Request::timeoutMs, RecordDeletion::delete),
                routes.of(DescribeConfigsMessages.API, new ConfigDescriptions(brokerId)::describe),
                routes.of(AlterConfigsMessages.API, configs::replace),
                routes.of(IncrementalAlterConfigsMessages.API, configs::alter),
                routes.of(ListConfigResourcesMessages.API, ConfigListing::list),
                routes.of(DescribeLogDirsMessages.API, LogDirDescriptions::describe),
                routes.of(ElectLeadersMessages.API, ElectLeadersMessages.Request::timeoutMs, Elections::elect),
                routes.of(
                        AlterPartitionReassignmentsMessages.API,
                        AlterPartitionReassignmentsMessages.Request::timeoutMs,
                        PartitionMoves::alter),
                routes.of(
                        ListPartitionReassignmentsMessages.API,
                        ListPartitionReassignmentsMessages.Request::timeoutMs,
                        MoveListing::list),
                routes.of(DescribeAclsMessages.API, AclRequests::describe),
                routes.of(CreateAclsMessages.API, AclRequests::create),
                routes.of(DeleteAclsMessages.API, AclRequests::delete));
    }

    /** For a request without a timeout. */
    private <Q, R> Route<Q, R> of(Api<Q, R> kind, BiFunction<Q, AdminJob, CompletableFuture<R>> handler) {
        return of(kind, request -> 0, handler);
    }

    private <Q, R> Route<Q, R> of(
            Api<Q, R> kind, ToIntFunction<Q> timeoutMs, BiFunction<Q, AdminJob, CompletableFuture<R>> handler) {
        return Route.of(kind, (request, exchange) -> {
            AdminJob job = new AdminJob(api, scheduler, clock, exchange, timeoutMs.applyAsInt(request));
            var unused = handler.apply(request, job)
                    .thenAccept(response -> exchange.respond(response, job.outcome()))
                    .exceptionally(cause -> {
                        exchange.close(String.valueOf(job.noted(cause).getMessage()));
                        return null;
                    });
        });
    }
}
