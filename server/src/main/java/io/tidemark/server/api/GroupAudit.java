package io.tidemark.server.api;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.DeleteOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.audit.AuditEvent.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Records in the audit log what is done to a group from outside. What its members do is not recorded. */
final class GroupAudit {
    private GroupAudit() {}

    /** The callback, after recording the response if the request is such a change. */
    static Consumer<Response> of(Caller caller, GroupRequest request, Consumer<Response> callback) {
        return switch (request) {
            case CommitOffsets commit when commit.epoch() < 0 -> ofCommit(caller, commit, callback);
            case ShareRequest.Seek seek ->
                recording(caller, "AlterOffsets", request.group(), Map.of("offsets", seek.offsets()), callback);
            case DeleteOffsets _, ShareRequest.DeleteStates _ -> of(caller, "DeleteOffsets", request.group(), callback);
            case Leave leave
            when isRemoval(leave) -> {
                List<String> instances = leave.members().stream()
                        .map(member -> String.valueOf(member.instanceId()))
                        .toList();
                yield recording(caller, "RemoveMembers", request.group(), Map.of("instances", instances), callback);
            }
            default -> callback;
        };
    }

    static Consumer<Response> of(Caller caller, String action, String group, Consumer<Response> callback) {
        return recording(caller, action, group, Map.of(), callback);
    }

    /** A member that leaves names its own id. */
    private static boolean isRemoval(Leave leave) {
        return leave.members().stream().anyMatch(member -> member.memberId().isEmpty());
    }

    private static Consumer<Response> recording(
            Caller caller, String action, String group, Map<String, ?> details, Consumer<Response> callback) {
        String resource = "group:" + group;
        return response -> {
            switch (response) {
                case Response.Failed failed ->
                    caller.audit()
                            .change(
                                    action,
                                    resource,
                                    outcome(failed),
                                    failed.error().name(),
                                    details);
                case Response.PartitionResults results ->
                    recordResults(caller, action, resource, details, results.errors());
                case ShareResponse.TopicResults results ->
                    recordResults(caller, action, resource, details, results.errors());
                case Response.Left left
                when !left.errors().contains(GroupError.NONE) ->
                    caller.audit().change(action, resource, Outcome.FAILED, "", details);
                default -> caller.audit().change(action, resource, Outcome.DONE, "", details);
            }
            callback.accept(response);
        };
    }

    private static void recordResults(
            Caller caller, String action, String resource, Map<String, ?> details, Map<?, GroupError> results) {
        Map<String, Object> all = new LinkedHashMap<>(details);
        all.put("results", results);
        caller.audit()
                .change(
                        action,
                        resource,
                        results.containsValue(GroupError.NONE) ? Outcome.DONE : Outcome.FAILED,
                        "",
                        all);
    }

    /** No protocol tells an operator's commit from that of a consumer with assigned partitions, which commits all the time. */
    private static Consumer<Response> ofCommit(Caller caller, CommitOffsets commit, Consumer<Response> callback) {
        return response -> {
            if (response instanceof Response.PartitionResults results && isAnyDone(results)) {
                caller.audit().commit("AlterOffsets", "group:" + commit.group(), stored(commit, results));
            }
            callback.accept(response);
        };
    }

    private static Map<TopicPartition, Long> stored(CommitOffsets commit, Response.PartitionResults results) {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        commit.offsets().forEach((partition, each) -> {
            if (results.errors().get(partition) == GroupError.NONE) {
                offsets.put(partition, each.offset());
            }
        });
        return offsets;
    }

    private static boolean isAnyDone(Response.PartitionResults results) {
        return results.errors().containsValue(GroupError.NONE);
    }

    /** A coordinator that loses its partition cannot tell whether its last write is committed. */
    private static Outcome outcome(Response.Failed failed) {
        return failed.error() == GroupError.NOT_COORDINATOR || failed.error() == GroupError.COORDINATOR_NOT_AVAILABLE
                ? Outcome.UNKNOWN
                : Outcome.FAILED;
    }
}
