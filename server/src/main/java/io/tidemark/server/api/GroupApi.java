package io.tidemark.server.api;

import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitInTransaction;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.DeleteOffsets;
import io.tidemark.groups.GroupEvent.Describe;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Request;
import io.tidemark.groups.GroupEvent.Validation;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.metadata.ClusterView;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Consumer groups, queues and their offsets, with Kafka's rights. Each callback runs exactly once, on any thread. */
public final class GroupApi {
    /** For a request that the coordinator completes without waiting for other members. */
    private static final Cancellable NOTHING_TO_CANCEL = () -> {};

    private final GroupCoordinator coordinator;
    private final Supplier<ClusterView> view;
    private final PatternResolver patterns;

    /**
     * @param patternWorker matches patterns against all topics, which can take long
     * @param onTooManyPatterns runs when a pattern is refused because too many wait for the worker
     */
    public GroupApi(
            GroupCoordinator coordinator,
            Supplier<ClusterView> view,
            Executor patternWorker,
            Scheduler scheduler,
            Runnable onTooManyPatterns) {
        this.coordinator = coordinator;
        this.view = view;
        this.patterns = new PatternResolver(view, patternWorker, scheduler, onTooManyPatterns);
    }

    /** The token for a new {@link GroupRequest}. */
    public long newToken() {
        return coordinator.newToken();
    }

    /** Gives {@link Response.Located}. Needs DESCRIBE on the group. */
    public void find(Caller caller, String group, Consumer<Response> callback) {
        if (allows(caller, Operation.DESCRIBE, group, callback)) {
            coordinator.find(group, callback);
        }
    }

    /**
     * Runs a request. A transport gives a pattern without its topics; they are resolved here. A partition that the caller may not use is
     * reported in {@link Response.PartitionResults} or {@link Response.Fetched#refused}, and does not affect the others.
     *
     * @return to cancel when the caller no longer waits
     */
    public Cancellable call(Caller caller, GroupRequest request, Consumer<Response> callback) {
        return allows(caller, neededOnGroup(request), request.group(), callback)
                ? run(caller, request, GroupAudit.of(caller, request, callback))
                : NOTHING_TO_CANCEL;
    }

    private Cancellable run(Caller caller, GroupRequest request, Consumer<Response> callback) {
        if (subject(request) instanceof CommitInTransaction) {
            // Only TransactionApi checks the transactional id and asks its coordinator.
            callback.accept(
                    new Failed(GroupError.INVALID_REQUEST, "offsets of a transaction need its transactional id"));
            return NOTHING_TO_CANCEL;
        } else if (subject(request) instanceof ShareRequest share) {
            ShareRights.run(caller, share, (allowed, done) -> submitAs(request, allowed, done), callback);
            return NOTHING_TO_CANCEL;
        } else if (request instanceof ConsumerHeartbeat heartbeat) {
            heartbeat(caller, heartbeat, callback);
            return NOTHING_TO_CANCEL;
        } else if (!caller.isRestricted()) {
            return coordinator.submit(request, callback);
        } else if (subject(request) instanceof CommitOffsets commit) {
            commit(caller, commit, (allowed, done) -> submitAs(request, allowed, done), callback);
            return NOTHING_TO_CANCEL;
        } else if (subject(request) instanceof DeleteOffsets delete) {
            deleteOffsets(caller, delete, (allowed, done) -> submitAs(request, allowed, done), callback);
            return NOTHING_TO_CANCEL;
        } else if (request instanceof FetchOffsets fetch) {
            return fetch(caller, fetch, callback);
        } else if (request instanceof Join join) {
            return coordinator.submit(join.seeing(caller::sees), callback);
        }
        return coordinator.submit(request, response -> callback.accept(unlessItRevealsTopics(caller, response)));
    }

    /** Gives {@link Response.Listed}: all groups with DESCRIBE on the cluster, otherwise those that the caller may describe. */
    public void list(Caller caller, Consumer<Response> callback) {
        coordinator.list(response -> callback.accept(
                response instanceof Response.Listed listed && !caller.may(Access.toCluster(Operation.DESCRIBE))
                        ? new Response.Listed(listed.groups().stream()
                                .filter(each -> caller.may(Access.toGroup(Operation.DESCRIBE, each.group())))
                                .toList())
                        : response));
    }

    /** Gives {@link Response.Done}. Needs DELETE on the group. */
    public void delete(Caller caller, String group, Consumer<Response> callback) {
        if (allows(caller, Operation.DELETE, group, callback)) {
            coordinator.delete(group, GroupAudit.of(caller, "DeleteGroup", group, callback));
        }
    }

    private static Operation neededOnGroup(GroupRequest request) {
        if (request instanceof Describe
                || request instanceof FetchOffsets
                || request instanceof ShareRequest.ReadStates) {
            return Operation.DESCRIBE;
        }
        Request subject = subject(request);
        return subject instanceof DeleteOffsets
                        || subject instanceof DeleteGroups
                        || subject instanceof ShareRequest.DeleteStates
                ? Operation.DELETE
                : Operation.READ;
    }

    /** A validation needs the rights of its change. */
    private static Request subject(GroupRequest request) {
        return request instanceof Validation validation ? validation.change() : request;
    }

    private void heartbeat(Caller caller, ConsumerHeartbeat request, Consumer<Response> callback) {
        Optional<String> refusal = Stream.ofNullable(request.topics())
                .flatMap(Collection::stream)
                .flatMap(topic -> caller.refusal(Operation.DESCRIBE, topic).stream())
                .findFirst();
        ResolvedPattern sent = request.pattern();
        if (refusal.isPresent()) {
            callback.accept(new Failed(GroupError.TOPIC_AUTHORIZATION_FAILED, refusal.get()));
        } else if (request.epoch() < ConsumerHeartbeat.JOIN
                || (sent == null && request.epoch() == ConsumerHeartbeat.JOIN)) {
            submit(request, null, List.of(), callback);
        } else if (sent != null && sent.regex().isEmpty()) {
            submit(request, ResolvedPattern.NONE, List.of(), callback);
        } else {
            coordinator.pattern(
                    request.group(), request.member().memberId(), stored -> resolve(caller, request, stored, callback));
        }
    }

    /** Most clients send a pattern once. If it cannot be resolved again now, the member keeps its topics until a later heartbeat. */
    private void resolve(
            Caller caller, ConsumerHeartbeat request, ResolvedPattern stored, Consumer<Response> callback) {
        ResolvedPattern sent = request.pattern();
        String regex = Objects.requireNonNullElse(sent, stored).regex();
        if (regex.isEmpty()) {
            submit(request, null, List.of(), callback);
            return;
        }
        patterns.resolve(caller, request.group(), regex, outcome -> {
            if (outcome.failure() != null && sent != null) {
                callback.accept(outcome.failure());
            } else if (outcome.failure() != null || outcome.pattern().equals(stored)) {
                submit(request, sent == null ? null : stored, List.of(), callback);
            } else {
                submitForGroup(caller, request, outcome.pattern(), callback);
            }
        });
    }

    /** What has changed for one member may have changed for the others, and must reach them in the same assignment. */
    private void submitForGroup(
            Caller caller, ConsumerHeartbeat request, ResolvedPattern pattern, Consumer<Response> callback) {
        coordinator.patterns(
                request.group(),
                all -> patterns.resolveAll(
                        caller, request.group(), all, resolved -> submit(request, pattern, resolved, callback)));
    }

    private void submit(
            ConsumerHeartbeat sent,
            @Nullable ResolvedPattern pattern,
            List<ResolvedPattern> groupPatterns,
            Consumer<Response> callback) {
        coordinator.submit(
                new ConsumerHeartbeat(
                        sent.token(),
                        sent.group(),
                        sent.member(),
                        sent.epoch(),
                        sent.client(),
                        sent.rackId(),
                        sent.rebalanceTimeoutMs(),
                        sent.topics(),
                        pattern,
                        sent.assignor(),
                        sent.owned(),
                        groupPatterns,
                        sent.sequence()),
                callback);
    }

    /** Submits the allowed part of a request, as a validation if the request is one. */
    private void submitAs(GroupRequest request, GroupRequest allowed, Consumer<Response> callback) {
        coordinator.submit(
                request instanceof Validation ? new Validation(allowed.group(), allowed) : allowed, callback);
    }

    /** Checks the rights of a commit as {@link #call} does, and gives what is allowed to {@code submit}. */
    static void authorizeCommit(
            Caller caller,
            CommitOffsets request,
            BiConsumer<CommitOffsets, Consumer<Response>> submit,
            Consumer<Response> callback) {
        if (allows(caller, Operation.READ, request.group(), callback)) {
            commit(caller, request, submit, callback);
        }
    }

    private static void commit(
            Caller caller,
            CommitOffsets request,
            BiConsumer<CommitOffsets, Consumer<Response>> submit,
            Consumer<Response> callback) {
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>(request.offsets());
        change(
                caller,
                offsets.keySet(),
                done -> submit.accept(
                        new CommitOffsets(request.token(), request.group(), request.member(), request.epoch(), offsets),
                        done),
                callback);
    }

    private static void deleteOffsets(
            Caller caller,
            DeleteOffsets request,
            BiConsumer<DeleteOffsets, Consumer<Response>> submit,
            Consumer<Response> callback) {
        SortedSet<TopicPartition> partitions = new TreeSet<>(request.partitions());
        change(
                caller,
                partitions,
                done -> submit.accept(new DeleteOffsets(request.token(), request.group(), partitions), done),
                callback);
    }

    /** Removes the refused ones from a request's partitions, submits the request, and adds them to its results. */
    static void change(
            Caller caller,
            Collection<TopicPartition> partitions,
            Consumer<Consumer<Response>> submit,
            Consumer<Response> callback) {
        SortedMap<TopicPartition, GroupError> errors = new TreeMap<>();
        removeRefused(caller, Operation.READ, partitions)
                .forEach(partition -> errors.put(partition, GroupError.TOPIC_AUTHORIZATION_FAILED));
        if (partitions.isEmpty() && !errors.isEmpty()) {
            callback.accept(new Response.PartitionResults(errors));
            return;
        }
        submit.accept(response -> {
            if (response instanceof Response.PartitionResults results) {
                errors.putAll(results.errors());
                callback.accept(new Response.PartitionResults(errors));
            } else {
                callback.accept(response);
            }
        });
    }

    private Cancellable fetch(Caller caller, FetchOffsets request, Consumer<Response> callback) {
        SortedSet<TopicPartition> allowed = request.partitions() == null ? null : new TreeSet<>(request.partitions());
        SortedSet<TopicPartition> refused =
                allowed == null ? new TreeSet<>() : removeRefused(caller, Operation.DESCRIBE, allowed);
        return coordinator.submit(
                new FetchOffsets(
                        request.token(),
                        request.group(),
                        request.member(),
                        request.epoch(),
                        allowed,
                        request.requireStable()),
                response -> {
                    if (response instanceof Response.Fetched fetched) {
                        SortedMap<TopicPartition, Offset> visible = new TreeMap<>(fetched.offsets());
                        SortedSet<TopicPartition> unstable = new TreeSet<>(fetched.unstable());
                        if (allowed == null) {
                            Map<String, Boolean> sees = new HashMap<>();
                            Predicate<TopicPartition> isHidden =
                                    each -> !sees.computeIfAbsent(each.topic(), caller::sees);
                            visible.keySet().removeIf(isHidden);
                            unstable.removeIf(isHidden);
                        }
                        callback.accept(new Response.Fetched(visible, refused, unstable));
                    } else {
                        callback.accept(response);
                    }
                });
    }

    /** Returns what it removed. Checks each topic once. */
    private static SortedSet<TopicPartition> removeRefused(
            Caller caller, Operation operation, Collection<TopicPartition> partitions) {
        Map<String, Optional<String>> refusals = new HashMap<>();
        SortedSet<TopicPartition> refused = new TreeSet<>();
        for (TopicPartition partition : partitions) {
            refusals.computeIfAbsent(partition.topic(), topic -> caller.refusal(operation, topic))
                    .ifPresent(why -> refused.add(partition));
        }
        partitions.removeAll(refused);
        return refused;
    }

    private Response unlessItRevealsTopics(Caller caller, Response response) {
        Stream<String> topics = Stream.empty();
        if (response instanceof Response.ConsumerDescription group) {
            topics = topicsOf(group.members().values());
        } else if (response instanceof ShareResponse.ShareDescription queue) {
            topics = queue.members().values().stream()
                    .flatMap(member -> member.topics().stream())
                    .distinct();
        }
        if (!topics.allMatch(caller::sees)) {
            String why = "the group uses a topic that principal " + caller.principal() + " may not describe";
            return new Failed(
                    GroupError.TOPIC_AUTHORIZATION_FAILED, caller.refuse(why).orElseThrow());
        }
        return response;
    }

    private Stream<String> topicsOf(Collection<ConsumerMember> members) {
        SortedMap<TopicId, String> names = view.get().topicNames();
        Stream<String> subscribed = members.stream()
                .map(ConsumerMember::subscription)
                .flatMap(each -> Stream.of(each.topics(), each.pattern().topics()))
                .flatMap(Collection::stream);
        Stream<String> assigned = members.stream()
                .flatMap(each -> Stream.of(
                        each.target(),
                        each.ownership().assigned().keySet(),
                        each.ownership().revoking().keySet()))
                .flatMap(Collection::stream)
                .map(partition -> names.get(partition.topic()))
                .filter(Objects::nonNull);
        return Stream.concat(subscribed, assigned).distinct();
    }

    private static boolean allows(Caller caller, Operation operation, String group, Consumer<Response> refused) {
        Optional<String> refusal = caller.refusal(Access.toGroup(operation, group));
        refusal.ifPresent(why -> refused.accept(new Failed(GroupError.GROUP_AUTHORIZATION_FAILED, why)));
        return refusal.isEmpty();
    }
}
