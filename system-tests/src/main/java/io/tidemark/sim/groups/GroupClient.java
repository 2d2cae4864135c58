package io.tidemark.sim.groups;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Located;
import io.tidemark.server.api.Caller;
import io.tidemark.server.grpc.group.GroupMethods;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.client.ClientLife;
import io.tidemark.sim.client.GroupListener;
import io.tidemark.wire.v1.GroupHeartbeatRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A client process's calls about one group, over the simulated network. */
final class GroupClient implements GroupListener {
    /** Longer than a coordinator waits for a write. */
    static final Duration TIMEOUT = Duration.ofMillis(700);

    /** Of a join or a sync, which wait for other members. */
    private static final Duration REBALANCE_TIMEOUT = TIMEOUT.plusMillis(Application.REBALANCE_TIMEOUT_MS);

    final SimGroup group;
    final ClientLife life;
    private int coordinator = -1;
    private long heartbeats;

    GroupClient(SimGroup group, int id) {
        this.group = group;
        this.life = new ClientLife(group.site, id, 1);
    }

    /** For the client that ships: through the broker's side of the gRPC service. */
    @Override
    public <Q, A extends Message> void call(
            SimHost broker, AdminRequest<Q, A, ?> request, Consumer<@Nullable A> response) {
        long number = request.message() instanceof GroupHeartbeatRequest ? ++heartbeats : 0;
        this.<A>send(
                broker,
                TIMEOUT,
                reply -> {
                    CheckedCoordinator checked = new CheckedCoordinator(broker, group.checks, number != heartbeats);
                    var _ = methods(broker, checked)
                            .call(Caller.ANONYMOUS, "", request.method(), request.message(), reply);
                },
                response);
    }

    private static GroupMethods methods(SimHost host, GroupCoordinator coordinator) {
        return new GroupMethods(
                host.running().groupApi(coordinator), host.running().api().metadata());
    }

    /** Runs a request at the coordinator. A request without a response gets COORDINATOR_NOT_AVAILABLE. */
    void submit(LongFunction<GroupRequest> request, Consumer<Response> callback) {
        atCoordinator(
                TIMEOUT,
                (checked, reply) -> {
                    var _ = checked.submit(request.apply(checked.newToken()), reply);
                },
                callback);
    }

    /** The same for a join or a sync, which is cancelled at the coordinator when the client gives up. */
    void submitAndWait(LongFunction<GroupRequest> request, Consumer<Response> callback) {
        atCoordinator(
                REBALANCE_TIMEOUT,
                (checked, reply) -> checked.cancelAfter(
                        REBALANCE_TIMEOUT, checked.submit(request.apply(checked.newToken()), reply)),
                callback);
    }

    void delete(Consumer<Response> callback) {
        atCoordinator(TIMEOUT, (checked, reply) -> checked.delete(group.name, reply), callback);
    }

    /** The next request goes to this broker, as that of a client with old metadata would; -1 makes it ask for the coordinator. */
    void assume(int brokerId) {
        coordinator = brokerId;
    }

    private void atCoordinator(
            Duration timeout, BiConsumer<CheckedCoordinator, Consumer<Response>> serve, Consumer<Response> callback) {
        SimHost known = group.site.hosts().get(coordinator);
        SimHost host = known != null
                ? known
                : life.threads()
                        .randomness()
                        .pick(List.copyOf(group.site.hosts().values()));
        this.<Response>send(
                host,
                known == null ? TIMEOUT : timeout,
                reply -> {
                    CheckedCoordinator checked = new CheckedCoordinator(host, group.checks, false);
                    if (known == null) {
                        checked.find(group.name, reply);
                    } else {
                        serve.accept(checked, reply);
                    }
                },
                received -> {
                    Response response = Objects.requireNonNullElse(
                            received, new Failed(GroupError.COORDINATOR_NOT_AVAILABLE, "no response"));
                    if (response instanceof Located located) {
                        coordinator = located.brokerId();
                        atCoordinator(timeout, serve, callback);
                        return;
                    }
                    if (response instanceof Failed failed && Exchange.UNKNOWN_OUTCOME.contains(failed.error())) {
                        coordinator = -1;
                    }
                    callback.accept(response);
                });
    }

    private <A> void send(
            SimHost host, Duration timeout, Consumer<Consumer<@Nullable A>> serve, Consumer<@Nullable A> response) {
        group.site
                .network()
                .<A>call(
                        new SimNetwork.Route(MessageKind.GROUP, life.threads(), host, timeout),
                        reply -> {
                            if (host.running().servesClients()) {
                                serve.accept(reply);
                            } else {
                                reply.accept(null);
                            }
                        },
                        response);
    }
}
