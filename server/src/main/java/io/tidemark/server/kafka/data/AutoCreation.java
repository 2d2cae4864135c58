package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.AdminApi;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.Responder;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.AdminErrors;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Creates the topics that Metadata requests name, with the cluster's defaults. An attempt outlives the request that started it.
 * Thread-safe.
 */
final class AutoCreation {
    /** Names that are being created or have just failed. Further names wait for the client's next request. */
    static final int MAX_ATTEMPTS = 100;

    /** How long a failure is reported to clients before the name is tried again. */
    static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final AdminApi admin;
    private final MetadataApi metadata;
    private final Scheduler scheduler;
    private final Predicate<String> isReserved;
    /** What clients are told about each name. Guarded by this. */
    private final Map<String, KafkaError> attempts = new HashMap<>();

    /** @param isReserved whether brokers may have the logs of a topic of that name that a restored ZooKeeper lacks */
    AutoCreation(AdminApi admin, MetadataApi metadata, Scheduler scheduler, Predicate<String> isReserved) {
        this.isReserved = isReserved;
        this.admin = admin;
        this.metadata = metadata;
        this.scheduler = scheduler;
    }

    /** Starts an attempt unless one is running, and returns the topic's error for the response. The name must be legal. */
    KafkaError request(Exchange<?> exchange, String name) {
        Optional<String> link;
        try {
            // The admin call needs the same right, but a caller that finds an attempt running makes none.
            link = metadata.linkClaiming(exchange.caller(), name);
        } catch (NotAuthorizedException e) {
            return KafkaError.TOPIC_AUTHORIZATION_FAILED;
        }
        if (isReserved.test(name)) {
            exchange.warn(
                    "topic " + name + " is not created: brokers may have its logs; see tidemark broker strays list");
            return KafkaError.LEADER_NOT_AVAILABLE;
        }
        if (link.isPresent()) {
            exchange.warn("topic " + name + " is not created: link " + link.get()
                    + " may mirror it; if the source will not have it, run tidemark topic create");
            // With UNKNOWN_TOPIC_OR_PARTITION, librdkafka fails its queued records after 30 s.
            return KafkaError.LEADER_NOT_AVAILABLE;
        }
        synchronized (this) {
            if (attempts.containsKey(name) || attempts.size() >= MAX_ATTEMPTS) {
                return attempts.getOrDefault(name, KafkaError.LEADER_NOT_AVAILABLE);
            }
            attempts.put(name, KafkaError.LEADER_NOT_AVAILABLE);
        }
        CreateTopicRequest request =
                CreateTopicRequest.newBuilder().setName(name).build();
        admin.call(exchange.caller(), AdminRequest.CREATE_TOPIC, request, new Attempt(name, exchange));
        return KafkaError.LEADER_NOT_AVAILABLE;
    }

    private void finish(String name, Exchange<?> exchange, ErrorCode error, String message) {
        // "Exists" also means "is still being deleted"; the client's next request tries again.
        if (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS) {
            forget(name);
            return;
        }
        exchange.warn("cannot create topic " + name + ": " + error + ": " + message);
        if (!error.isRetriable() && !error.isDenial()) {
            synchronized (this) {
                attempts.put(name, AdminErrors.ofTopic(error));
            }
        }
        scheduler.schedule(RETRY_PAUSE, () -> forget(name));
    }

    private synchronized void forget(String name) {
        attempts.remove(name);
    }

    private final class Attempt implements Responder<CreateTopicResponse> {
        private final String name;
        private final Exchange<?> exchange;

        Attempt(String name, Exchange<?> exchange) {
            this.name = name;
            this.exchange = exchange;
        }

        @Override
        public Duration timeLeft(Duration otherwise) {
            return otherwise;
        }

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public boolean isStopping() {
            return exchange.isStopping();
        }

        @Override
        public void whenGone(Runnable action) {
            // Nobody waits for an attempt, so nobody can leave.
        }

        @Override
        public void respond(CreateTopicResponse response, ErrorCode error) {
            finish(name, exchange, error, response.getErrorMessage());
        }

        @Override
        public void fail(Failure failure, String reason) {
            finish(name, exchange, failure.error(), reason);
        }

        @Override
        public void fail(Throwable cause) {
            finish(name, exchange, ErrorCode.UNKNOWN_SERVER_ERROR, cause.toString());
        }
    }
}
