package io.tidemark.client.admin;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.model.mirror.MoveOutcome;
import io.tidemark.wire.v1.ForgetOffsetsRequest;
import io.tidemark.wire.v1.MirrorServiceGrpc;
import io.tidemark.wire.v1.MoveGroupRequest;
import io.tidemark.wire.v1.MoveGroupResponse;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/** Builds the requests about the groups of links, and reads their responses. */
final class MirrorGroupMapper {
    private MirrorGroupMapper() {}

    static AdminRequest<?, ?, MoveOutcome> move(String link, String group, boolean isForced, boolean isDryRun) {
        return new AdminRequest<>(
                MirrorServiceGrpc.getMoveGroupMethod(),
                MoveGroupRequest.newBuilder()
                        .setLink(link)
                        .setGroup(group)
                        .setForce(isForced)
                        .setValidateOnly(isDryRun)
                        .build(),
                response -> new MoveOutcome(kind(response.getOutcome()), response.getOffsets(), response.getMessage()));
    }

    static AdminRequest<?, ?, CoordinatorCalls.BrokerList<String>> forget(String link, Collection<String> topics) {
        return new AdminRequest<>(
                MirrorServiceGrpc.getForgetOffsetsMethod(),
                ForgetOffsetsRequest.newBuilder()
                        .setLink(link)
                        .addAllTopics(topics)
                        .build(),
                response -> new CoordinatorCalls.BrokerList<>(List.copyOf(response.getReadingGroupsList()), false));
    }

    /** A switch would be compiled into a class that is no mapper. */
    private static MoveOutcome.Kind kind(MoveGroupResponse.Outcome wire) {
        return Arrays.stream(MoveOutcome.Kind.values())
                .filter(kind -> wire.name().equals("OUTCOME_" + kind))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the move has an unknown outcome"));
    }
}
