package io.tidemark.server.plain;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.client.net.internal.QueueLane;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One broker, over the first of its routes on which it identifies itself. Calls wait, in order, while the routes are probed, and fail
 * as not sent if none leads there. A route is given up when it cannot be connected any more, or is no longer the broker's; the next
 * call probes again. Lives on the plain API's loop.
 */
final class RoutedConnection implements BrokerConnection {
    /** After this the next route is probed as well: NAT may drop packets instead of refusing them. */
    static final Duration HEAD_START = Duration.ofSeconds(1);

    private static final Wire.MetadataCall PROBE = new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.NAMED);

    private final int brokerId;
    private final ClusterRoutes routes;
    private final Function<Route, BrokerConnection> dial;
    private final EventLoop loop;
    private final List<Consumer<Reply<BrokerConnection>>> waiting = new ArrayList<>();
    private final List<Link> probing = new ArrayList<>();
    private final Deque<Route> untried = new ArrayDeque<>();

    private @Nullable Link current;

    private boolean closed;

    private record Link(Route route, BrokerConnection connection) {}

    RoutedConnection(int brokerId, ClusterRoutes routes, Function<Route, BrokerConnection> dial, EventLoop loop) {
        this.brokerId = brokerId;
        this.routes = routes;
        this.dial = dial;
        this.loop = loop;
    }

    @Override
    public void produce(Wire.ProduceCall call, Consumer<Reply<List<Wire.ProduceResult>>> answer) {
        send(answer, (broker, watched) -> broker.produce(call, watched));
    }

    @Override
    public long producesIdleNs() {
        return current == null ? Long.MAX_VALUE : current.connection().producesIdleNs();
    }

    @Override
    public long idleNs() {
        return current == null ? Long.MAX_VALUE : current.connection().idleNs();
    }

    @Override
    public FetchLane openFetches() {
        return new Lane();
    }

    @Override
    public QueueLane openQueue() {
        return new Exchanges();
    }

    @Override
    public void metadata(Wire.MetadataCall call, Consumer<Reply<Metadata>> answer) {
        Consumer<Reply<Metadata>> aliased = reply -> {
            Metadata response = reply.orNull();
            answer.accept(response == null ? reply : Reply.of(routes.learn(response)));
        };
        send(aliased, (broker, watched) -> broker.metadata(call, watched));
    }

    /** Its failures may be the controller's, and say nothing about the route. */
    @Override
    public void initProducerId(Consumer<Reply<Wire.ProducerIdentity>> answer) {
        send(answer, (broker, watched) -> broker.initProducerId(answer));
    }

    @Override
    public Cancellable listOffsets(List<Wire.OffsetQuery> queries, Consumer<Reply<List<Wire.OffsetResult>>> answer) {
        Lookup lookup = new Lookup(queries);
        send(answer, lookup::send);
        return lookup;
    }

    @Override
    public <Q, A extends Message, T> void admin(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        answer.accept(Reply.failed(ErrorCode.INVALID_REQUEST, "the plain API makes no admin calls"));
    }

    /** Only a failure to connect says something about the route: a broker without groups still serves the other calls. */
    @Override
    public <Q, A extends Message, T> void group(AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        send(
                answer,
                (broker, watched) ->
                        broker.group(request, reply -> (isUnreachable(reply) ? watched : answer).accept(reply)));
    }

    private static boolean isUnreachable(Reply<?> reply) {
        return reply instanceof Reply.Failure<?> failure && failure.error() == ErrorCode.BROKER_NOT_AVAILABLE;
    }

    @Override
    public void reconnect() {
        Link link = current;
        if (link != null && routes.to(brokerId).contains(link.route())) {
            link.connection().reconnect();
        } else if (link != null) {
            giveUp(link.connection());
        }
    }

    @Override
    public void close() {
        closed = true;
        stopProbing();
        if (current != null) {
            giveUp(current.connection());
        }
        release(unavailable("the connection is closed"));
    }

    private <T> void send(Consumer<Reply<T>> answer, BiConsumer<BrokerConnection, Consumer<Reply<T>>> call) {
        Link link = current;
        if (link != null) {
            call.accept(link.connection(), watched(link.connection(), answer));
            return;
        }
        waiting.add(found -> {
            if (found instanceof Reply.Value<BrokerConnection> broker) {
                call.accept(broker.value(), watched(broker.value(), answer));
            } else if (found instanceof Reply.Failure<BrokerConnection> failure) {
                answer.accept(Reply.failed(failure.error(), failure.message()));
            }
        });
        if (closed || routes.to(brokerId).isEmpty()) {
            release(unavailable("cannot connect"));
        } else if (probing.isEmpty()) {
            untried.addAll(routes.to(brokerId));
            probeNext();
        }
    }

    /**
     * INVALID_REQUEST for a whole call is how a missing service shows: the broker was rolled back to a version whose peer listener
     * does not serve these calls. Nothing was carried out, so the caller may try again.
     */
    private <T> Consumer<Reply<T>> watched(BrokerConnection connection, Consumer<Reply<T>> answer) {
        return reply -> {
            ErrorCode error = reply instanceof Reply.Failure<T> failure ? failure.error() : ErrorCode.NONE;
            if (error == ErrorCode.BROKER_NOT_AVAILABLE || error == ErrorCode.INVALID_REQUEST) {
                loop.execute(() -> giveUp(connection));
            }
            answer.accept(
                    error == ErrorCode.INVALID_REQUEST ? unavailable("the listener does not serve this call") : reply);
        };
    }

    private void giveUp(BrokerConnection connection) {
        Link link = current;
        if (link != null && link.connection().equals(connection)) {
            current = null;
            connection.close();
        }
    }

    private void probeNext() {
        Route route = untried.poll();
        if (route == null) {
            return;
        }
        Link link = new Link(route, dial.apply(route));
        probing.add(link);
        loop.schedule(HEAD_START, () -> {
            if (probing.contains(link)) {
                probeNext();
            }
        });
        link.connection().metadata(PROBE, reply -> loop.execute(() -> onProbe(link, reply)));
    }

    private void onProbe(Link link, Reply<Metadata> reply) {
        if (!probing.remove(link)) {
            return;
        }
        Metadata response = reply.orNull();
        if (response != null && routes.isFrom(brokerId, response)) {
            stopProbing();
            current = link;
            release(Reply.of(link.connection()));
            return;
        }
        link.connection().close();
        probeNext();
        if (!probing.isEmpty()) {
            return;
        }
        if (reply instanceof Reply.Failure<Metadata> failure) {
            release(
                    failure.error().isDenial()
                            ? Reply.failed(failure.error(), failure.message())
                            : unavailable(failure.message()));
        } else {
            release(unavailable("another broker listens at " + link.route().dialed()));
        }
    }

    private void stopProbing() {
        untried.clear();
        probing.forEach(link -> link.connection().close());
        probing.clear();
    }

    private void release(Reply<BrokerConnection> found) {
        List<Consumer<Reply<BrokerConnection>>> calls = List.copyOf(waiting);
        waiting.clear();
        calls.forEach(call -> call.accept(found));
    }

    private <T> Reply<T> unavailable(String why) {
        return Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, "cannot reach broker " + brokerId + ": " + why);
    }

    /** An offset look-up, which may be cancelled while it waits for a route. */
    private static final class Lookup implements Cancellable {
        private final List<Wire.OffsetQuery> queries;
        private Cancellable sent = () -> {};
        private boolean cancelled;

        Lookup(List<Wire.OffsetQuery> queries) {
            this.queries = queries;
        }

        void send(BrokerConnection broker, Consumer<Reply<List<Wire.OffsetResult>>> answer) {
            if (!cancelled) {
                sent = broker.listOffsets(queries, answer);
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
            sent.cancel();
        }
    }

    /** One stream of a queue's member. It fails with the route on which it began, and the member then opens another. */
    private final class Exchanges implements QueueLane {
        private @Nullable QueueLane lane;
        private boolean ended;

        @Override
        public void exchange(QueueWire.Call call, Consumer<Reply<QueueWire.Result>> callback) {
            if (lane != null) {
                lane.exchange(call, callback);
                return;
            }
            send(callback, (broker, watched) -> {
                if (ended) {
                    callback.accept(unavailable("the member is closed"));
                } else {
                    lane = broker.openQueue();
                    lane.exchange(call, reply -> (isUnreachable(reply) ? watched : callback).accept(reply));
                }
            });
        }

        @Override
        public void endWait() {
            if (lane != null) {
                lane.endWait();
            }
        }

        @Override
        public void close() {
            ended = true;
            if (lane != null) {
                lane.close();
            }
        }
    }

    /** One reader's fetches, on whichever route is current. A route that is given up closes its lanes. */
    private final class Lane implements FetchLane {
        private @Nullable BrokerConnection over;
        private @Nullable FetchLane fetches;
        private boolean ended;

        @Override
        public void fetch(Wire.FetchCall call, Consumer<Reply<List<Wire.FetchResult>>> answer) {
            send(answer, (broker, watched) -> {
                if (ended) {
                    answer.accept(unavailable("the reader is closed"));
                } else {
                    over(broker).fetch(call, watched);
                }
            });
        }

        @Override
        public long idleNs() {
            return fetches == null ? Long.MAX_VALUE : fetches.idleNs();
        }

        private FetchLane over(BrokerConnection broker) {
            FetchLane lane = fetches;
            if (lane == null || !broker.equals(over)) {
                lane = broker.openFetches();
                fetches = lane;
                over = broker;
            }
            return lane;
        }

        @Override
        public void close() {
            ended = true;
            if (fetches != null) {
                fetches.close();
            }
        }
    }
}
