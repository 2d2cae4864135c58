package io.tidemark.sim;

import com.google.protobuf.Message;
import io.tidemark.coordination.broker.QuotaStore;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaChange;
import io.tidemark.server.api.AclApi;
import io.tidemark.server.api.AdminRoute;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.Forwarded;
import io.tidemark.server.api.QuotaApi;
import io.tidemark.server.api.SettingsApi;
import io.tidemark.server.api.UserApi;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.broker.RequestPorts;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.lag.ClusterLags;
import io.tidemark.server.lag.LagRoute;
import io.tidemark.server.settings.LogLevels;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The incoming side of a simulated broker. The simulator has no ACLs, users or configuration file, and its operators
 * reach the controller and leaders by messages of their own, so a request that needs one of these ports ends the run.
 */
record SimInbound(SimProcess process, BrokerAssembly broker, BooleanSupplier announceStorageFailure, LagRoute lags)
        implements Transport.Inbound, AdminRoute {
    @Override
    public RequestPorts ports() {
        return new RequestPorts(
                this,
                (request, validateOnly, timeout, callback) -> notSimulated(),
                new ClusterLags(broker.metadata()::view, lags, broker.commands().loop()),
                new SettingsApi(
                        broker.identity().brokerId(),
                        (request, callback) -> notSimulated(),
                        broker.groupOverrides(),
                        LogLevels.ofEmbeddedBroker()),
                new AclApi(
                        (change, validateOnly, callback) -> notSimulated(),
                        () -> new AclPolicy(false, List.of(), List.of())),
                new UserApi(
                        (changes, validateOnly, callback) -> notSimulated(),
                        SimInbound::notSimulated,
                        SimInbound::notSimulated),
                new QuotaApi.Store() {
                    @Override
                    public List<ClientQuota> quotas() {
                        return notSimulated();
                    }

                    @Override
                    public void alter(
                            List<QuotaChange> changes, boolean validateOnly, Consumer<QuotaStore.Outcome> callback) {
                        notSimulated();
                    }
                },
                SimInbound::notSimulated);
    }

    @Override
    public <Q, A extends Message> void forward(
            ControllerCall<Q, A> call, Q request, Duration timeout, Consumer<Forwarded<A>> callback) {
        notSimulated();
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // It never returns.
    private static <T> T notSimulated() {
        throw new UnsupportedOperationException("this part of the request layer is not simulated");
    }

    @Override
    public Transport.Listening listen(RequestLayer requests) {
        return process.listen(broker, requests, announceStorageFailure);
    }

    @Override
    public void close() {}
}
