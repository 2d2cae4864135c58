package io.tidemark.server.api;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareRequest.DeleteStates;
import io.tidemark.groups.ShareRequest.ReadStates;
import io.tidemark.groups.ShareRequest.Seek;
import io.tidemark.groups.ShareRequest.ShareHeartbeat;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The rights on topics that requests about a queue need. {@link GroupApi} has checked the right on the group. */
final class ShareRights {
    private ShareRights() {}

    /** Gives the allowed part of the request to {@code submit}. */
    static void run(
            Caller caller,
            ShareRequest request,
            BiConsumer<ShareRequest, Consumer<Response>> submit,
            Consumer<Response> callback) {
        switch (request) {
            case ShareHeartbeat heartbeat ->
                Stream.ofNullable(heartbeat.topics())
                        .flatMap(Collection::stream)
                        .flatMap(topic -> caller.refusal(Operation.DESCRIBE, topic).stream())
                        .findFirst()
                        .ifPresentOrElse(
                                why -> callback.accept(new Failed(GroupError.TOPIC_AUTHORIZATION_FAILED, why)),
                                () -> submit.accept(request, callback));
            case ReadStates _ -> submit.accept(request, response -> callback.accept(visible(caller, response)));
            case Seek seek -> {
                SortedMap<TopicPartition, Long> offsets = new TreeMap<>(seek.offsets());
                GroupApi.change(
                        caller,
                        offsets.keySet(),
                        done -> submit.accept(new Seek(seek.token(), seek.group(), offsets), done),
                        callback);
            }
            case DeleteStates delete -> delete(caller, delete, submit, callback);
            default ->
                callback.accept(
                        new Failed(GroupError.INVALID_REQUEST, "only a partition's leader claims and saves its state"));
        }
    }

    private static Response visible(Caller caller, Response response) {
        if (!(response instanceof ShareResponse.States all)) {
            return response;
        }
        Map<String, Boolean> sees = new HashMap<>();
        SortedMap<TopicPartition, ShareState> states = new TreeMap<>(all.states());
        states.keySet().removeIf(partition -> !sees.computeIfAbsent(partition.topic(), caller::sees));
        return new ShareResponse.States(states);
    }

    private static void delete(
            Caller caller,
            DeleteStates request,
            BiConsumer<ShareRequest, Consumer<Response>> submit,
            Consumer<Response> callback) {
        SortedMap<String, GroupError> errors = new TreeMap<>();
        SortedSet<String> allowed = new TreeSet<>();
        for (String topic : request.topics()) {
            caller.refusal(Operation.READ, topic)
                    .ifPresentOrElse(
                            why -> errors.put(topic, GroupError.TOPIC_AUTHORIZATION_FAILED), () -> allowed.add(topic));
        }
        submit.accept(new DeleteStates(request.token(), request.group(), allowed), response -> {
            if (response instanceof ShareResponse.TopicResults results) {
                errors.putAll(results.errors());
                callback.accept(new ShareResponse.TopicResults(errors));
            } else {
                callback.accept(response);
            }
        });
    }
}
