package io.tidemark.server.api;

import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.Response;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.replication.produce.MarkerHandler;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.txn.ClosedPartitions;
import io.tidemark.server.txn.TxnFormat;
import io.tidemark.server.txn.TxnService;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.txn.TxnResponse.Failed;
import io.tidemark.txn.TxnSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Transactions, with Kafka's rights. A missing right on the transactional id is TRANSACTIONAL_ID_AUTHORIZATION_FAILED, and any other
 * is AUTHORIZATION_FAILED. Each callback runs exactly once, on any thread.
 */
public final class TransactionApi {
    private final TxnService service;
    private final Supplier<ClusterView> view;
    private final TxnIdPatterns patterns;

    /** Matches patterns on the thread that completes the list. */
    public TransactionApi(TxnService service, Supplier<ClusterView> view) {
        this(service, view, Runnable::run);
    }

    /** @param patternWorker matches patterns against all transactional ids, which can take long */
    public TransactionApi(TxnService service, Supplier<ClusterView> view, Executor patternWorker) {
        this.patterns = new TxnIdPatterns(patternWorker);
        this.service = service;
        this.view = view;
    }

    /** Gives {@link TxnResponse.Located}. Needs DESCRIBE on the id. */
    public void find(Caller caller, String id, Consumer<TxnResponse> callback) {
        refusal(caller, Operation.DESCRIBE, id)
                .ifPresentOrElse(callback, () -> service.coordinator().find(id, callback));
    }

    /**
     * Runs a request. Describe needs DESCRIBE on the id, Abort needs ALTER on the cluster, and the others need WRITE on the id. Add and Verify
     * fail as a whole unless the caller may write to each topic (INVALID_TOPIC for an internal one). A description leaves out the topics
     * that the caller may not describe.
     */
    public void call(Caller caller, TxnRequest request, Consumer<TxnResponse> callback) {
        refusal(caller, request)
                .ifPresentOrElse(
                        callback,
                        () -> service.coordinator().submit(request, response -> {
                            audit(caller, request, response);
                            callback.accept(visible(caller, response));
                        }));
    }

    private static void audit(Caller caller, TxnRequest request, TxnResponse response) {
        if (request instanceof TxnRequest.Abort abort && !abort.validateOnly()) {
            ErrorCode error = response instanceof Failed failed ? failed.error() : ErrorCode.NONE;
            caller.audit().change("AbortTransaction", "transactional_id:" + abort.transactionalId(), error, Map.of());
        }
    }

    /** Adds a group in version 1, and gives {@link TxnResponse.Added}. Needs WRITE on the id and READ on the group. */
    public void addGroup(
            Caller caller, String id, ProducerIdAndEpoch producer, String group, Consumer<TxnResponse> callback) {
        refusal(caller, Operation.WRITE, id)
                .or(() -> refusal(caller, Access.toGroup(Operation.READ, group)))
                .ifPresentOrElse(callback, () -> service.addGroup(id, producer, group, callback));
    }

    /**
     * As {@link TxnService#commitOffsets}. Without WRITE on the id it is {@code refused}; the group and the topics need the same rights as in
     * {@link GroupApi#call}, and {@code callback} gets those refusals.
     */
    public void commitOffsets(
            Caller caller,
            Produce.Transaction transaction,
            ProducerIdAndEpoch producer,
            CommitOffsets commit,
            Consumer<Failed> refused,
            Consumer<Response> callback) {
        refusal(caller, Operation.WRITE, transaction.id())
                .ifPresentOrElse(
                        refused,
                        () -> GroupApi.authorizeCommit(
                                caller,
                                commit,
                                (allowed, done) -> service.commitOffsets(transaction, producer, allowed, refused, done),
                                callback));
    }

    /**
     * Gives {@link TxnResponse.Listed}, with the ids that the caller may describe, and whether an open transaction was left out.
     * Otherwise the caller would take that one for hanging.
     */
    public void list(Caller caller, BiConsumer<TxnResponse, Boolean> callback) {
        service.coordinator().list(all -> {
            TxnResponse shown = visible(caller, all);
            callback.accept(shown, countOpen(shown) < countOpen(all));
        });
    }

    /** Lists those ids that the caller may describe and that match as a whole. A pattern that is not valid RE2 gets INVALID_REQUEST. */
    public void list(Caller caller, String regex, Consumer<TxnResponse> callback) {
        list(caller, (response, hidesOpen) -> {
            if (response instanceof TxnResponse.Listed listed && !regex.isEmpty()) {
                patterns.filter(caller, regex, listed.transactions(), callback);
            } else {
                callback.accept(response);
            }
        });
    }

    private static long countOpen(TxnResponse response) {
        return response instanceof TxnResponse.Listed listed
                ? listed.transactions().stream()
                        .filter(each -> each.state().isOpen())
                        .count()
                : 0;
    }

    /** The producers of a partition that this broker leads, or also follows if {@code orFollower}. Needs READ on the topic. */
    public MarkerHandler.Producers producers(Caller caller, TopicPartition partition, boolean orFollower) {
        return caller.refusal(Operation.READ, partition.topic()).isPresent()
                ? new MarkerHandler.Producers(ErrorCode.AUTHORIZATION_FAILED, List.of())
                : service.producers(partition, orFollower);
    }

    /** Aborts the open transaction that begins at the offset, in this partition only. Needs ALTER on the cluster. */
    public void abortOpenAt(Caller caller, TopicPartition partition, long firstOffset, Consumer<ErrorCode> callback) {
        refusal(caller, Access.toCluster(Operation.ALTER))
                .map(Failed::error)
                .ifPresentOrElse(
                        callback,
                        () -> service.abortOpenAt(partition, firstOffset, error -> {
                            Map<String, ?> where =
                                    Map.of("partition", partition.partition(), "firstOffset", firstOffset);
                            caller.audit().change("AbortTransaction", "topic:" + partition.topic(), error, where);
                            callback.accept(error);
                        }));
    }

    private Optional<Failed> refusal(Caller caller, TxnRequest request) {
        String id = request.transactionalId();
        if (request instanceof TxnRequest.Describe) {
            return refusal(caller, Operation.DESCRIBE, id);
        } else if (request instanceof TxnRequest.Abort) {
            return refusal(caller, Access.toCluster(Operation.ALTER)).or(() -> malformed(id));
        }
        Optional<Failed> onId = refusal(caller, Operation.WRITE, id);
        return switch (request) {
            case TxnRequest.Init _ -> onId.or(() -> TxnFormat.refusal(view.get()));
            case TxnRequest.Add add ->
                onId.or(() -> refusalToWrite(caller, add.partitions()))
                        .or(() -> add.partitions().stream()
                                .flatMap(each -> ClosedPartitions.refusal(view.get(), each).stream())
                                .findFirst());
            case TxnRequest.Verify verify -> onId.or(() -> refusalToWrite(caller, verify.partitions()));
            default -> onId;
        };
    }

    /** Why the caller may not use the id that way, or why nobody may. */
    static Optional<Failed> refusal(Caller caller, Operation operation, String id) {
        return caller.refusal(Access.toTransactionalId(operation, id))
                .map(why -> new Failed(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, why))
                .or(() -> malformed(id));
    }

    private static Optional<Failed> malformed(String id) {
        return id.isEmpty() || id.length() > TxnSettings.MAX_ID_LENGTH
                ? Optional.of(new Failed(
                        ErrorCode.INVALID_REQUEST,
                        "a transactional id must have 1 to " + TxnSettings.MAX_ID_LENGTH + " characters"))
                : Optional.empty();
    }

    private static Optional<Failed> refusal(Caller caller, Access needed) {
        return caller.refusal(needed).map(why -> new Failed(ErrorCode.AUTHORIZATION_FAILED, why));
    }

    private static Optional<Failed> refusalToWrite(Caller caller, SortedSet<TopicPartition> partitions) {
        return partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .flatMap(topic -> Stream.ofNullable(ProduceApi.refusalToWrite(caller, topic)))
                .findFirst()
                .map(refusal -> new Failed(refusal.error(), refusal.message()));
    }

    private static TxnResponse visible(Caller caller, TxnResponse response) {
        if (response instanceof TxnResponse.Listed listed) {
            return new TxnResponse.Listed(listed.transactions().stream()
                    .filter(each -> caller.may(Access.toTransactionalId(Operation.DESCRIBE, each.transactionalId())))
                    .toList());
        } else if (response instanceof TxnResponse.Described described) {
            TxnDescription all = described.transaction();
            SortedSet<TopicPartition> partitions = new TreeSet<>(all.partitions());
            Map<String, Boolean> sees = new HashMap<>();
            partitions.removeIf(each -> !sees.computeIfAbsent(each.topic(), caller::sees));
            return new TxnResponse.Described(new TxnDescription(
                    all.transactionalId(),
                    all.state(),
                    all.producer(),
                    all.timeoutMs(),
                    all.startTimeMs(),
                    partitions));
        }
        return response;
    }
}
