package io.tidemark.server.grpc.group;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.grpc.UnaryService;
import io.tidemark.wire.v1.CommitOffsetsRequest;
import io.tidemark.wire.v1.CommitOffsetsResponse;
import io.tidemark.wire.v1.DeleteGroupRequest;
import io.tidemark.wire.v1.DeleteGroupResponse;
import io.tidemark.wire.v1.DeleteOffsetsRequest;
import io.tidemark.wire.v1.DeleteOffsetsResponse;
import io.tidemark.wire.v1.DeleteQueueProgressRequest;
import io.tidemark.wire.v1.DescribeGroupRequest;
import io.tidemark.wire.v1.FetchOffsetsRequest;
import io.tidemark.wire.v1.FetchQueueProgressRequest;
import io.tidemark.wire.v1.FindCoordinatorRequest;
import io.tidemark.wire.v1.GroupHeartbeatRequest;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.ListGroupsRequest;
import io.tidemark.wire.v1.SeekQueueRequest;
import io.tidemark.wire.v1.SeekQueueResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The methods of GroupService over {@link GroupApi}, without a transport, so that the simulator runs them too. Thread-safe. */
public final class GroupMethods implements UnaryService.Methods {
    private static final Set<String> VALIDATIONS = Set.of(
            GroupServiceGrpc.getValidateCommitOffsetsMethod().getFullMethodName(),
            GroupServiceGrpc.getValidateDeleteOffsetsMethod().getFullMethodName(),
            GroupServiceGrpc.getValidateSeekQueueMethod().getFullMethodName(),
            GroupServiceGrpc.getValidateDeleteQueueProgressMethod().getFullMethodName(),
            GroupServiceGrpc.getValidateDeleteGroupMethod().getFullMethodName());

    private final GroupApi api;
    private final MetadataApi metadata;

    public GroupMethods(GroupApi api, MetadataApi metadata) {
        this.api = api;
        this.metadata = metadata;
    }

    @Override
    public ServiceDescriptor descriptor() {
        return GroupServiceGrpc.getServiceDescriptor();
    }

    @Override
    @SuppressWarnings("unchecked") // each request type belongs to one method, and is mapped to that method's response
    public <Q, A extends Message> Cancellable call(
            Caller caller, String host, MethodDescriptor<Q, A> method, Q request, Consumer<A> callback) {
        Consumer<Response> respond = response -> callback.accept(
                response instanceof Response.Failed failed
                        ? AdminMapper.refusal(method, error(request, failed.error()), Responses.brief(failed.message()))
                        : (A) toWire(caller, request, response));
        boolean validateOnly = VALIDATIONS.contains(method.getFullMethodName());
        switch (request) {
            case FindCoordinatorRequest find -> api.find(caller, find.getGroup(), respond);
            case ListGroupsRequest _ -> api.list(caller, respond);
            case DeleteGroupRequest delete
            when validateOnly -> {
                var deletion = new GroupEvent.DeleteGroups(api.newToken(), new TreeSet<>(Set.of(delete.getGroup())));
                return api.call(caller, new GroupEvent.Validation(delete.getGroup(), deletion), respond);
            }
            case DeleteGroupRequest delete -> api.delete(caller, delete.getGroup(), respond);
            default -> {
                GroupEvent.GroupRequest event = fromWire(caller, request, host, respond);
                if (event != null) {
                    return api.call(
                            caller, validateOnly ? new GroupEvent.Validation(event.group(), event) : event, respond);
                }
            }
        }
        return () -> {};
    }

    /** Null after it has refused a malformed request. */
    private GroupEvent.@Nullable GroupRequest fromWire(
            Caller caller, Object request, String host, Consumer<Response> respond) {
        long token = api.newToken();
        try {
            return switch (request) {
                case GroupHeartbeatRequest heartbeat -> GroupRequestMapper.heartbeat(token, heartbeat, host);
                case CommitOffsetsRequest commit -> GroupRequestMapper.commit(token, commit);
                case FetchOffsetsRequest fetch -> GroupRequestMapper.fetch(token, fetch);
                case DeleteOffsetsRequest delete -> GroupRequestMapper.delete(token, delete);
                case FetchQueueProgressRequest fetch -> new ShareRequest.ReadStates(token, fetch.getGroup());
                case DeleteQueueProgressRequest delete ->
                    new ShareRequest.DeleteStates(token, delete.getGroup(), new TreeSet<>(Set.of(delete.getTopic())));
                case SeekQueueRequest seek -> QueueAdminMapper.seek(token, seek, topicIds(caller));
                default -> new GroupEvent.Describe(token, ((DescribeGroupRequest) request).getGroup());
            };
        } catch (IllegalArgumentException e) {
            respond.accept(new Response.Failed(GroupError.INVALID_REQUEST, String.valueOf(e.getMessage())));
            return null;
        }
    }

    /** KIP-848 refuses a join of a classic group with GROUP_ID_NOT_FOUND, which would mislead. */
    private static ErrorCode error(Object request, GroupError error) {
        return error == GroupError.GROUP_ID_NOT_FOUND
                        && request instanceof GroupHeartbeatRequest heartbeat
                        && heartbeat.getMemberEpoch() == GroupEvent.ConsumerHeartbeat.JOIN
                ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
                : GroupResponseMapper.error(error);
    }

    private Function<String, Optional<TopicId>> topicIds(Caller caller) {
        return topic -> Optional.ofNullable(metadata.lookUp(caller, new TopicSelection.ByName(List.of(topic)))
                .topics()
                .getFirst()
                .id());
    }

    private Message toWire(Caller caller, Object request, Response response) {
        Function<TopicId, String> names =
                id -> metadata.topicsById(caller).apply(id).name();
        return switch (response) {
            case Response.Located located -> GroupResponseMapper.located(metadata, caller, located.brokerId());
            case Response.Assigned assigned -> GroupResponseMapper.assigned(assigned, names);
            case Response.PartitionResults results
            when request instanceof SeekQueueRequest ->
                SeekQueueResponse.newBuilder()
                        .addAllResults(GroupResponseMapper.results(results))
                        .build();
            case Response.PartitionResults results ->
                request instanceof CommitOffsetsRequest
                        ? CommitOffsetsResponse.newBuilder()
                                .addAllResults(GroupResponseMapper.results(results))
                                .build()
                        : DeleteOffsetsResponse.newBuilder()
                                .addAllResults(GroupResponseMapper.results(results))
                                .build();
            case Response.Fetched fetched -> GroupResponseMapper.fetched(fetched);
            case Response.Listed listed -> GroupResponseMapper.listed(listed);
            case Response.ConsumerDescription group -> GroupResponseMapper.described(group, names);
            case Response.ClassicDescription group -> GroupResponseMapper.described(group, caller::sees);
            case ShareResponse.ShareDescription queue -> GroupResponseMapper.described(queue, names);
            case ShareResponse.States states -> QueueAdminMapper.progress(states, topicIds(caller));
            case ShareResponse.TopicResults results -> QueueAdminMapper.deleted(results);
            default -> DeleteGroupResponse.getDefaultInstance();
        };
    }
}
