package io.tidemark.server.api;

import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.lag.ClusterLags;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.Position;
import io.tidemark.server.lag.QueueLag;
import io.tidemark.server.lag.QueueProgress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** How far a group that this broker coordinates is behind. */
public final class LagApi {
    private static final GroupEvent.Identity NO_MEMBER = new GroupEvent.Identity("", null);

    private final GroupCoordinator coordinator;
    private final ClusterLags lags;

    /**
     * @param partitions those with a committed offset, in order; empty after an error. A queue has none
     * @param queue the partitions in which a queue has started, here or at the source of a link, in order
     */
    public record Described(ErrorCode error, String message, Map<Position, Lag> partitions, List<QueueLag> queue) {}

    /** @param partitions empty after an error */
    public record DescribedQueue(ErrorCode error, String message, SortedMap<TopicPartition, QueueLag> partitions) {}

    public LagApi(GroupCoordinator coordinator, ClusterLags lags) {
        this.coordinator = coordinator;
        this.lags = lags;
    }

    /**
     * Needs DESCRIBE on the group, and leaves out the topics that the caller may not describe.
     *
     * @param callback runs once, on any thread
     */
    public void describe(Caller caller, String group, Consumer<Described> callback) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toGroup(Access.Operation.DESCRIBE, group)));
        coordinator.submit(
                new GroupEvent.FetchOffsets(coordinator.newToken(), group, NO_MEMBER, -1, null), response -> {
                    if (!(response instanceof Response.Fetched fetched)) {
                        callback.accept(failed(response));
                    } else if (fetched.offsets().values().stream().allMatch(Offset::isCopied)) {
                        describeByType(caller, group, Position.of(fetched.offsets()), callback);
                    } else {
                        measure(caller, Position.of(fetched.offsets()), List.of(), callback);
                    }
                });
    }

    /** As {@link #describe}, but fails for a group that is no queue, and includes the partitions in which it has not started. */
    public void describeQueue(Caller caller, String group, Consumer<DescribedQueue> callback)
            throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toGroup(Access.Operation.DESCRIBE, group)));
        measureQueue(caller, group, each -> true, described -> {
            SortedMap<TopicPartition, QueueLag> partitions = new TreeMap<>();
            described.queue().forEach(each -> partitions.put(each.progress().partition(), each));
            callback.accept(new DescribedQueue(described.error(), described.message(), partitions));
        });
    }

    /** A fetch does not distinguish an unknown group, a queue, and a group without offsets of its own. */
    private void describeByType(Caller caller, String group, List<Position> copied, Consumer<Described> callback) {
        coordinator.submit(new GroupEvent.Describe(coordinator.newToken(), group), response -> {
            if (response instanceof Response.Failed) {
                callback.accept(failed(response));
            } else if (response instanceof ShareResponse.ShareDescription) {
                measureQueue(caller, group, QueueProgress::hasStarted, callback);
            } else {
                measure(caller, copied, List.of(), callback);
            }
        });
    }

    private void measureQueue(
            Caller caller, String group, Predicate<QueueProgress> isWanted, Consumer<Described> callback) {
        coordinator.submit(new ShareRequest.ReadStates(coordinator.newToken(), group), response -> {
            if (response instanceof ShareResponse.States read) {
                List<QueueProgress> visible = QueueProgress.of(
                        read.states(), topic -> caller.sees(topic) ? lags.topicId(topic) : Optional.empty());
                measure(caller, List.of(), visible.stream().filter(isWanted).toList(), callback);
            } else {
                callback.accept(failed(response));
            }
        });
    }

    private void measure(
            Caller caller, List<Position> committed, List<QueueProgress> queue, Consumer<Described> callback) {
        List<Position> visible = committed.stream()
                .filter(each -> caller.sees(each.partition().topic()))
                .toList();
        Stream<Position> starts =
                queue.stream().filter(QueueProgress::hasStarted).map(QueueProgress::position);
        lags.measure(Stream.concat(visible.stream(), starts).toList(), found -> {
            Map<Position, Lag> ordered = new LinkedHashMap<>();
            visible.forEach(position -> ordered.put(position, found.get(position)));
            List<QueueLag> behind =
                    queue.stream().map(each -> QueueLag.of(each, found)).toList();
            callback.accept(new Described(ErrorCode.NONE, "", ordered, behind));
        });
    }

    private static Described failed(Response response) {
        Response.Failed failed = (Response.Failed) response;
        return new Described(ErrorCodes.ofGroup(failed.error()), failed.message(), Map.of(), List.of());
    }
}
