package io.tidemark.server.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.SettingsApi;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.PartitionQuota;
import io.tidemark.server.kafka.common.AdminCalls;
import io.tidemark.server.kafka.common.AdminErrors;
import io.tidemark.server.settings.SettingRefusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One admin request in progress: its caller, its deadline, and the steps that handlers combine. A step fails with a {@link Refusal}.
 * Steps continue on any thread and never block; after the connection has closed, they may never complete.
 */
final class AdminJob {
    /** Parts of one request that are in progress together. */
    static final int MAX_CONCURRENT = 16;

    /** The longest wait for something that normally takes milliseconds, such as the controller's next update. */
    static final Duration SHORT_WAIT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(AdminJob.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(2);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(200);

    private final BrokerApi api;
    private final Scheduler scheduler;
    private final Exchange<?> exchange;
    private final AdminCalls calls;
    private final AtomicReference<@Nullable Refusal> firstRefusal = new AtomicReference<>();

    /** Set when a wait for the view has timed out, so that the other parts do not wait as well. */
    private volatile boolean viewLags;

    /** An operation of the request layer that may refuse the caller. */
    @FunctionalInterface
    interface Guarded<V> {
        V run(BrokerApi api, Caller caller) throws NotAuthorizedException;
    }

    /** An operation on the settings of groups or on log levels. */
    @FunctionalInterface
    interface OnSettings<V> {
        V run(SettingsApi api, Caller caller) throws NotAuthorizedException, SettingRefusal;
    }

    AdminJob(BrokerApi api, Scheduler scheduler, Clock clock, Exchange<?> exchange, int timeoutMs) {
        this.api = api;
        this.scheduler = scheduler;
        this.exchange = exchange;
        this.calls = new AdminCalls(api.admin()::call, clock, exchange, timeoutMs);
    }

    Caller caller() {
        return exchange.caller();
    }

    int version() {
        return exchange.version();
    }

    /** Reports a missing right before the input is checked. The request layer checks the right again. */
    void require(Access needed) {
        caller().refusal(needed).ifPresent(reason -> {
            throw new Refusal(denied(needed.type()), reason);
        });
    }

    /** Before partitions are created or deleted. */
    void requirePartitionQuota(Api<?, ?> requested) {
        if (PartitionQuota.canRefuse(requested.key(), version())
                && !caller().throttle().mayChangePartitions()) {
            throw new Refusal(KafkaError.THROTTLING_QUOTA_EXCEEDED, "the quota controller_mutation_rate is exceeded");
        }
    }

    <V> V ask(ResourceType resource, Guarded<V> operation) {
        try {
            return operation.run(api, caller());
        } catch (NotAuthorizedException e) {
            throw new Refusal(denied(resource), String.valueOf(e.getMessage()));
        }
    }

    <V> V settings(ResourceType resource, OnSettings<V> operation) {
        return ask(resource, (broker, caller) -> {
            try {
                return operation.run(broker.settings(), caller);
            } catch (SettingRefusal e) {
                throw new Refusal(AdminErrors.ofCluster(e.error()), String.valueOf(e.getMessage()));
            }
        });
    }

    /** The settings of a topic, or of this broker if {@code topic} is null. */
    List<ConfigEntry> configs(@Nullable String topic) {
        MetadataApi.Configs configs = ask(
                topic == null ? ResourceType.CLUSTER : ResourceType.TOPIC,
                (broker, caller) -> broker.metadata().configs(caller, topic));
        if (configs.error() != ErrorCode.NONE) {
            throw new Refusal(AdminErrors.ofTopic(configs.error()), configs.message());
        }
        return configs.entries();
    }

    List<ClusterMetadata.Topic> topics(TopicSelection selection) {
        return ask(ResourceType.TOPIC, (broker, caller) -> broker.metadata().describe(caller, selection))
                .topics();
    }

    /** The topic in this broker's view; empty if it is unknown or hidden from the caller. */
    Optional<TopicState> topic(String name) {
        return caller().sees(name)
                ? Optional.ofNullable(topics(new TopicSelection.ByName(List.of(name)))
                        .getFirst()
                        .state())
                : Optional.empty();
    }

    Optional<PartitionState> partition(PartitionKey key) {
        return topic(key.topic()).map(topic -> topic.partitions().get(key.index()));
    }

    /** Refuses a partition that is hidden from the caller, or not in this broker's view. */
    PartitionState requirePartition(PartitionKey key) {
        require(Access.toTopic(Operation.DESCRIBE, key.topic()));
        return partition(key)
                .orElseThrow(() -> new Refusal(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "unknown partition " + key));
    }

    /** Completes with the response, which may hold an error. Waits for room in a full queue, because few clients retry that refusal. */
    <Q, A extends Message> CompletableFuture<A> send(AdminRequest<Q, A> kind, Q request) {
        return repeat(
                () -> attempt(kind, request),
                response -> AdminMapper.error(response) != ErrorCode.THROTTLED,
                timeLeft());
    }

    private <Q, A extends Message> CompletableFuture<A> attempt(AdminRequest<Q, A> kind, Q request) {
        CompletableFuture<A> response = new CompletableFuture<>();
        calls.one(kind, request, result -> response.complete(result.response()));
        return response;
    }

    /** As {@link #send}, but an error fails the step. */
    <Q, A extends Message> CompletableFuture<A> call(ResourceType resource, AdminRequest<Q, A> kind, Q request) {
        return send(kind, request).thenApply(response -> succeeded(resource, response));
    }

    /** @param resource what the call needs a right to */
    static <A extends Message> A succeeded(ResourceType resource, A response) {
        ErrorCode error = AdminMapper.error(response);
        if (error == ErrorCode.NONE) {
            return response;
        }
        throw new Refusal(
                resource == ResourceType.TOPIC ? AdminErrors.ofTopic(error) : AdminErrors.ofCluster(error),
                AdminMapper.errorMessage(response));
    }

    /** Repeats {@code attempt} with growing pauses. Completes with the last result when the limit or the deadline is reached. */
    <V> CompletableFuture<V> repeat(Supplier<CompletableFuture<V>> attempt, Predicate<V> isFinal, Duration limit) {
        return repeat(attempt, isFinal, limit, FIRST_PAUSE);
    }

    private <V> CompletableFuture<V> repeat(
            Supplier<CompletableFuture<V>> attempt, Predicate<V> isFinal, Duration limit, Duration pause) {
        return attempt.get().thenCompose(result -> {
            // A second pause is left for the next attempt itself.
            boolean hasTime = limit.compareTo(pause) >= 0 && timeLeft().compareTo(pause.multipliedBy(2)) > 0;
            if (isFinal.test(result) || !hasTime || exchange.isStopping() || !exchange.isWanted()) {
                return completedFuture(result);
            }
            CompletableFuture<Boolean> paused = new CompletableFuture<>();
            scheduler.schedule(pause, () -> paused.complete(true));
            Duration next = Collections.min(List.of(pause.multipliedBy(2), LONGEST_PAUSE));
            return paused.thenCompose(_ -> repeat(attempt, isFinal, limit.minus(pause), next));
        });
    }

    Duration timeLeft() {
        return calls.timeLeft();
    }

    /** Waits until this broker's view shows a change that has succeeded, so that the client's next request sees it. */
    CompletableFuture<Boolean> awaitView(BooleanSupplier showsChange) {
        return repeat(() -> completedFuture(viewLags || shows(showsChange)), Boolean::booleanValue, SHORT_WAIT)
                .thenApply(shown -> {
                    if (!shown) {
                        viewLags = true;
                    }
                    return shown;
                });
    }

    /** A change has succeeded even if the caller may not see it, or its topic has been deleted since. */
    private static boolean shows(BooleanSupplier showsChange) {
        try {
            return showsChange.getAsBoolean();
        } catch (Refusal e) {
            return true;
        }
    }

    /** Runs a step for each part, a few at a time; the results are in order. A part that fails harms no other. */
    <T, V> CompletableFuture<List<V>> each(
            Collection<T> parts, Function<T, CompletableFuture<V>> step, BiFunction<T, Refusal, V> failed) {
        List<CompletableFuture<V>> results = new ArrayList<>();
        for (T part : parts) {
            int before = results.size() - MAX_CONCURRENT;
            CompletableFuture<?> turn = before < 0 ? completedFuture(true) : results.get(before);
            results.add(
                    turn.thenCompose(_ -> step.apply(part)).exceptionally(cause -> failed.apply(part, noted(cause))));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> results.stream().map(CompletableFuture::join).toList());
    }

    /** The refusal behind a failed step, which is noted for {@link #outcome}. */
    Refusal noted(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        Refusal refusal = cause instanceof Refusal expected
                ? expected
                : new Refusal(KafkaError.UNKNOWN_SERVER_ERROR, "unexpected failure; see the broker's log");
        if (!(cause instanceof Refusal)) {
            LOG.error("an admin request of a Kafka client failed", failure);
        }
        firstRefusal.compareAndSet(null, refusal);
        return refusal;
    }

    ErrorCode outcome() {
        Refusal first = firstRefusal.get();
        return first == null ? ErrorCode.NONE : first.outcome();
    }

    private static KafkaError denied(ResourceType resource) {
        return switch (resource) {
            case TOPIC -> KafkaError.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> KafkaError.GROUP_AUTHORIZATION_FAILED;
            default -> KafkaError.CLUSTER_AUTHORIZATION_FAILED;
        };
    }
}
