package io.tidemark.client.admin;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Takes an admin client's requests to the right broker, and retries them until its timeout. Thread-safe. */
final class AdminCalls {
    private static final Wire.MetadataCall NO_TOPICS = new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.NAMED);

    private final ClusterClient cluster;
    private final KnownBrokers brokers;
    private final PendingFutures futures;
    private final Duration timeout;
    private volatile Lookup lastLookup = new Lookup(Metadata.NONE, 0);

    AdminCalls(ClusterClient cluster, KnownBrokers brokers, PendingFutures futures, Duration timeout) {
        this.cluster = cluster;
        this.brokers = brokers;
        this.futures = futures;
        this.timeout = timeout;
    }

    /**
     * Sends an idempotent request to the leader. The leader's errors are retried like other failures, since leadership
     * may have moved.
     */
    <T> CompletableFuture<T> sendToLeader(TopicPartition partition, AdminRequest<?, ?, T> request) {
        return atLeader(
                partition,
                (leader, answer) -> leader.connection()
                        .group(
                                request,
                                reply -> answer.accept(
                                        reply instanceof Reply.Failure<T> failure
                                                ? Reply.<T>failed(failure.error(), failure.message())
                                                : reply)));
    }

    record Leader(BrokerConnection connection, int epoch, String topicId) {}

    <T> CompletableFuture<T> atLeader(TopicPartition partition, BiConsumer<Leader, Consumer<Reply<T>>> call) {
        AtomicBoolean isRetry = new AtomicBoolean();
        Wire.MetadataCall whoLeads = new Wire.MetadataCall(List.of(partition.topic()), Wire.MetadataCall.Scope.NAMED);
        return attempt(Kind.QUESTION, (broker, answer) -> {
            Lookup last = lastLookup;
            if (!isRetry.getAndSet(true)
                    && last.serves(partition, cluster.clock().monotonicNs())) {
                cluster.loop().execute(() -> askLeader(last.metadata(), partition, call, answer));
                return;
            }
            broker.metadata(
                    whoLeads,
                    told -> cluster.loop().execute(() -> {
                        Metadata metadata = Objects.requireNonNullElse(told.orNull(), Metadata.NONE);
                        lastLookup = new Lookup(metadata, cluster.clock().monotonicNs());
                        askLeader(metadata, partition, call, answer);
                    }));
        });
    }

    /**
     * The leaders of one topic, which the next calls use for their first attempt. Otherwise a call for each partition would fetch all
     * partitions each time. A broker that no longer leads refuses, and the retry looks again.
     */
    private record Lookup(Metadata metadata, long atNs) {
        private static final Duration MAX_AGE = Duration.ofSeconds(1);

        boolean serves(TopicPartition partition, long nowNs) {
            return metadata.partition(partition) != null && nowNs - atNs < MAX_AGE.toNanos();
        }
    }

    private <T> void askLeader(
            Metadata metadata,
            TopicPartition partition,
            BiConsumer<Leader, Consumer<Reply<T>>> call,
            Consumer<Reply<T>> answer) {
        Metadata.Partition state = metadata.partition(partition);
        Metadata.Broker leader = state == null ? null : metadata.brokers().get(state.leader());
        if (state == null || leader == null) {
            answer.accept(Reply.failed(ErrorCode.LEADER_NOT_AVAILABLE, "no leader of " + partition + " is known"));
            return;
        }
        BrokerConnection connection = cluster.at(leader.client());
        call.accept(
                new Leader(connection, state.leaderEpoch(), metadata.topicId(partition.topic())),
                new LeaderCall<>(cluster, connection, () -> hasNewLeader(partition, state), answer).start());
    }

    private CompletableFuture<Boolean> hasNewLeader(TopicPartition partition, Metadata.Partition before) {
        return metadata(new Wire.MetadataCall(List.of(partition.topic()), Wire.MetadataCall.Scope.NAMED))
                .thenApply(told -> {
                    Metadata.Partition now = told.partition(partition);
                    return now != null && now.leaderEpoch() > before.leaderEpoch();
                });
    }

    /**
     * Sends an idempotent request that only the controller's broker serves.
     *
     * @param feature what an older version lacks, for the error message
     */
    <T> CompletableFuture<T> askController(AdminRequest<?, ?, T> request, String feature) {
        Wire.MetadataCall noTopics = new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.NAMED);
        return attempt(
                Kind.QUESTION,
                (broker, answer) -> broker.metadata(
                        noTopics,
                        told -> cluster.loop()
                                .execute(() -> askController(onMetadata(told), request, feature, answer))));
    }

    private <T> void askController(
            Reply<Metadata> told, AdminRequest<?, ?, T> request, String feature, Consumer<Reply<T>> answer) {
        if (told instanceof Reply.Failure<Metadata> failure) {
            answer.accept(Reply.failed(failure.error(), failure.message()));
            return;
        }
        Metadata metadata = Objects.requireNonNull(told.orNull());
        Metadata.Broker controller = metadata.brokers().get(metadata.controllerId());
        if (controller == null) {
            answer.accept(Reply.failed(ErrorCode.NOT_CONTROLLER, "no controller is known"));
            return;
        }
        cluster.at(controller.client()).admin(request, reply -> {
            boolean isOlder = reply instanceof Reply.Failure<T> failure
                    && !failure.isVerdict()
                    && failure.message().contains("UNIMPLEMENTED");
            String older = "the controller, broker " + controller.id() + ", runs a version without " + feature
                    + " (UNIMPLEMENTED); upgrade the brokers";
            answer.accept(isOlder ? Reply.failed(ErrorCode.INVALID_REQUEST, older) : reply);
        });
    }

    /** Sends a request that changes nothing, and is cheap enough to repeat at a second broker if the first falls silent. */
    <T> CompletableFuture<T> read(AdminRequest<?, ?, T> request) {
        return send(Kind.READ, request);
    }

    /** Sends an idempotent request, to one broker at a time. */
    <T> CompletableFuture<T> ask(AdminRequest<?, ?, T> request) {
        return send(Kind.QUESTION, request);
    }

    /** Sends a request that is not retried if it may have been applied. */
    <T> CompletableFuture<T> change(AdminRequest<?, ?, T> request) {
        return send(Kind.CHANGE, request);
    }

    /** As {@link #change}, for a request that a partition's leader applies. */
    <T> CompletableFuture<T> changeAtLeader(AdminRequest<?, ?, T> request) {
        return send(Kind.CHANGE_AT_LEADER, request);
    }

    /** Not retried. */
    <T> CompletableFuture<T> askAt(Endpoint broker, AdminRequest<?, ?, T> request) {
        return futures.start(future -> cluster.at(broker).admin(request, reply -> complete(future, reply)));
    }

    private <T> CompletableFuture<T> send(Kind kind, AdminRequest<?, ?, T> request) {
        return attempt(kind, (broker, answer) -> broker.admin(request, answer));
    }

    CompletableFuture<Metadata> metadata(Wire.MetadataCall call) {
        return attempt(
                Kind.READ,
                (broker, answer) ->
                        broker.metadata(call, reply -> cluster.loop().execute(() -> answer.accept(onMetadata(reply)))));
    }

    /** A listed broker may have been down for long, and its connection then waits up to two minutes before it tries again. */
    private Reply<Metadata> onMetadata(Reply<Metadata> reply) {
        if (reply instanceof Reply.Value<Metadata> told) {
            if (told.value().brokers().isEmpty()) {
                return Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, "the broker has no cluster metadata yet");
            }
            told.value().brokers().values().forEach(broker -> cluster.reconnect(broker.client()));
        }
        return reply;
    }

    static <T> void complete(CompletableFuture<T> future, Reply<T> reply) {
        if (reply instanceof Reply.Value<T> answered) {
            future.complete(answered.value());
        } else if (reply instanceof Reply.Failure<T> failure) {
            future.completeExceptionally(failure.exception());
        }
    }

    /** Decides which failures of a request are retried. */
    private enum Kind {
        /** Idempotent, so retriable errors are retried even if the outcome is unknown. */
        QUESTION,
        /**
         * As QUESTION, and sent to a second broker if the first falls silent. A change is not, even an idempotent one: the first
         * broker may wake up and apply it after the caller's next change.
         */
        READ,
        /** Not idempotent, so retried only if it was certainly not applied. */
        CHANGE,
        /** As CHANGE, but a leader's error, unlike the controller's, is not final: its metadata may be stale. */
        CHANGE_AT_LEADER;

        boolean isIdempotent() {
            return this == QUESTION || this == READ;
        }

        boolean mayRepeatAfter(Reply.Failure<?> failure) {
            ErrorCode error = failure.error();
            if (failure.isVerdict() && this != CHANGE_AT_LEADER) {
                return error == ErrorCode.NOT_CONTROLLER || error == ErrorCode.THROTTLED;
            }
            boolean harmless = isIdempotent() && error.isRetriable() && error != ErrorCode.UNKNOWN_SERVER_ERROR;
            return harmless || error.outcome() == ErrorCode.Outcome.FAILED_RETRY;
        }
    }

    private <T> CompletableFuture<T> attempt(Kind kind, BiConsumer<BrokerConnection, Consumer<Reply<T>>> call) {
        long deadlineNs = cluster.clock().monotonicNs() + timeout.toNanos();
        return futures.start(future -> attempt(new Attempt<>(kind, call, future, deadlineNs), 1));
    }

    private record Attempt<T>(
            Kind kind,
            BiConsumer<BrokerConnection, Consumer<Reply<T>>> call,
            CompletableFuture<T> future,
            long deadlineNs) {}

    private <T> void attempt(Attempt<T> each, int number) {
        if (futures.isClosed() || (number > 1 && each.future().isDone())) {
            return;
        }
        Consumer<Reply<T>> answer = reply -> cluster.loop().execute(() -> onReply(each, number, reply));
        List<Endpoint> addresses = brokers.forAttempt(number);
        if (number > 1) {
            // While all brokers are down, no metadata can tell that one is back.
            cluster.reconnect(addresses.getFirst());
        }
        if (addresses.size() == 1) {
            each.call().accept(cluster.at(addresses.getFirst()), answer);
            return;
        }
        findResponsive(addresses, found -> {
            if (found instanceof Reply.Value<BrokerConnection> broker) {
                each.call()
                        .accept(
                                broker.value(),
                                each.kind() == Kind.READ ? watched(each, number, broker.value()) : answer);
            } else if (found instanceof Reply.Failure<?> failure) {
                // Only the search's request may have arrived, so a change can be tried again.
                boolean isUnsent =
                        !each.kind().isIdempotent() && failure.error().outcome() == ErrorCode.Outcome.UNKNOWN;
                answer.accept(
                        Reply.failed(isUnsent ? ErrorCode.BROKER_NOT_AVAILABLE : failure.error(), failure.message()));
            }
        });
    }

    /**
     * Finds a broker with empty metadata requests. A frozen or powered-off one would use up a call's whole timeout, and a change cannot be
     * sent to a second broker while the first may still apply it.
     */
    private void findResponsive(List<Endpoint> addresses, Consumer<Reply<BrokerConnection>> found) {
        cluster.askAny(
                addresses,
                (address, callback) -> {
                    BrokerConnection broker = cluster.at(address);
                    broker.metadata(
                            NO_TOPICS,
                            reply -> callback.accept(
                                    reply instanceof Reply.Failure<?> failure
                                            ? Reply.failed(failure.error(), failure.message())
                                            : Reply.of(broker)));
                },
                found);
    }

    /**
     * Returns the callback for a read. If its broker falls silent, the next attempt begins at once, but the response still counts: the read
     * itself may be what keeps a broker busy. For the same reason this happens only once.
     */
    private <T> Consumer<Reply<T>> watched(Attempt<T> each, int number, BrokerConnection broker) {
        AtomicBoolean isRepeated = new AtomicBoolean();
        Cancellable watch = cluster.whileOverdue(broker, Duration.ZERO, () -> {
            if (cluster.isSilent(broker) && !isRepeated.getAndSet(true)) {
                attempt(new Attempt<>(Kind.QUESTION, each.call(), each.future(), each.deadlineNs()), number + 1);
            }
        });
        return reply -> cluster.loop().execute(() -> {
            watch.cancel();
            boolean isExpired = each.deadlineNs() - cluster.clock().monotonicNs() <= 0;
            if (!isRepeated.get() || isExpired || reply instanceof Reply.Value<?>) {
                onReply(each, number, reply);
            }
        });
    }

    private <T> void onReply(Attempt<T> each, int number, Reply<T> reply) {
        if (reply instanceof Reply.Value<T> answered) {
            each.future().complete(answered.value());
            return;
        }
        Reply.Failure<T> failure = (Reply.Failure<T>) reply;
        boolean again = each.kind().mayRepeatAfter(failure)
                && each.deadlineNs() - cluster.clock().monotonicNs() > 0;
        if (again) {
            Duration pause = cluster.retries().pause(number, cluster.randomness());
            cluster.loop().schedule(pause, () -> attempt(each, number + 1));
        } else {
            each.future().completeExceptionally(failure.exception());
        }
    }
}
