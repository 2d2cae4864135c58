package io.tidemark.server.kafka.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages;
import io.tidemark.kafka.wire.messages.ShareFetchMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.ShareApi;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.NeededLeaderships;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.quota.Throttle.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves ShareFetch and ShareAcknowledge. */
public final class ShareRoutes {
    /** Delays an error that would recur, since Java's consumer repeats a failed fetch without a pause. */
    static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    /** The acquire mode that rounds the number of records up to the end of a batch. */
    private static final int WHOLE_BATCHES = 0;

    private final ShareApi shares;
    private final MetadataApi metadata;
    private final Scheduler scheduler;

    private ShareRoutes(ShareApi shares, MetadataApi metadata, Scheduler scheduler) {
        this.shares = shares;
        this.metadata = metadata;
        this.scheduler = scheduler;
    }

    /** An acknowledgement does not wait for the debt of fetched bytes: its locks would expire meanwhile. */
    public static List<Route<?, ?>> routes(ShareApi shares, MetadataApi metadata, Scheduler scheduler) {
        ShareRoutes handlers = new ShareRoutes(shares, metadata, scheduler);
        return List.of(
                Route.of(ShareFetchMessages.API, Kind.FETCH, NeededLeaderships.ofShareFetch(), handlers::fetch),
                // Kafka's clients hold no records of a partition that this broker is only taking over.
                Route.of(
                        ShareAcknowledgeMessages.API,
                        Kind.COORDINATION,
                        NeededLeaderships.none(),
                        handlers::acknowledge));
    }

    private void fetch(ShareFetchMessages.Request request, Exchange<ShareFetchMessages.Response> exchange) {
        Acknowledgements sent = new Acknowledgements(request.topics(), request.isRenewAck());
        SortedSet<PartitionId> forgotten = new TreeSet<>();
        for (ShareFetchMessages.ForgottenTopic topic : request.forgottenTopicsData()) {
            topic.partitions().forEach(index -> forgotten.add(new PartitionId(TopicId.of(topic.topicId()), index)));
        }
        // A partition's last acknowledgements can come in the request that forgets it.
        SortedSet<PartitionId> added = new TreeSet<>(sent.named);
        added.removeAll(forgotten);
        var fetch = new SharePort.Fetch(
                added,
                forgotten,
                sent.invalid.isEmpty() ? Math.max(0, request.maxWaitMs()) : 0,
                Math.max(0, request.maxBytes()),
                request.isRenewAck() ? 0 : Math.max(0, request.maxRecords()),
                request.shareAcquireMode() != WHOLE_BATCHES);
        SharePort.Member member = member(request.groupId(), request.memberId(), exchange);
        exchange.cancelOnClose(shares.exchange(
                exchange.caller(),
                new SharePort.Request(member, request.shareSessionEpoch(), sent.valid, fetch),
                releasing(result -> fetched(exchange, sent, result))));
    }

    private void fetched(
            Exchange<ShareFetchMessages.Response> exchange, Acknowledgements sent, SharePort.Result result) {
        ShareResults results = results(exchange, sent, result);
        ShareFetchMessages.Response response = results.ofFetch();
        ErrorCode outcome = results.outcome();
        if (sent.valid.isEmpty() && sent.invalid.isEmpty() && results.wouldRecur() && !exchange.isStopping()) {
            scheduler.schedule(RETRY_PAUSE, () -> exchange.respond(response, outcome));
        } else {
            exchange.respond(response, outcome, result.lease());
        }
    }

    private void acknowledge(
            ShareAcknowledgeMessages.Request request, Exchange<ShareAcknowledgeMessages.Response> exchange) {
        Acknowledgements sent = new Acknowledgements(request.topics(), request.isRenewAck());
        SharePort.Member member = member(request.groupId(), request.memberId(), exchange);
        exchange.cancelOnClose(shares.exchange(
                exchange.caller(),
                new SharePort.Request(member, request.shareSessionEpoch(), sent.valid, null),
                releasing(result -> {
                    ShareResults results = results(exchange, sent, result);
                    exchange.respond(results.ofAcknowledge(), results.outcome());
                })));
    }

    /** Java's consumer reports no error of a whole request to its application, so the log must. */
    private ShareResults results(Exchange<?> exchange, Acknowledgements sent, SharePort.Result result) {
        ErrorCode error = result.error();
        if (error == ErrorCode.INVALID_REQUEST || error == ErrorCode.THROTTLED || error == ErrorCode.FORMAT_TOO_OLD) {
            exchange.warn(result.message());
        }
        return new ShareResults(metadata, exchange.caller(), sent, result);
    }

    /** A connection that is still open takes the batches over when it gets the response, and charges them itself. */
    private static Consumer<SharePort.Result> releasing(Consumer<SharePort.Result> respond) {
        return result -> {
            try {
                respond.accept(result);
            } finally {
                result.release().run();
            }
        };
    }

    private SharePort.Member member(@Nullable String group, @Nullable String id, Exchange<?> exchange) {
        return new SharePort.Member(
                Objects.requireNonNullElse(group, ""),
                Objects.requireNonNullElse(id, ""),
                exchange.connectionState().attachment(Connection.class, Connection::new),
                false);
    }

    /** Stands for one connection, and ends its share sessions when that closes. */
    private final class Connection implements Cancellable {
        @Override
        public void cancel() {
            shares.onClosed(this);
        }
    }
}
