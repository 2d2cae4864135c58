package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.Api;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.kafka.admin.AdminRoutes;
import io.tidemark.server.kafka.data.DataRoutes;
import io.tidemark.server.kafka.groups.GroupRoutes;
import io.tidemark.server.kafka.quotas.QuotaRoutes;
import io.tidemark.server.kafka.share.ShareRoutes;
import io.tidemark.server.kafka.txn.TxnRoutes;
import io.tidemark.server.kafka.users.UserRoutes;
import java.util.List;
import java.util.stream.Stream;

/** The routes of a broker's listener, without a broker behind them: their handlers must not be called. */
final class RealRoutes {
    static final BrokerApi NO_API =
            new BrokerApi(null, null, null, null, null, null, null, null, null, null, null, null, null);

    static final List<Route<?, ?>> ALL = Stream.of(
                    DataRoutes.routes(NO_API, null, null, null, false, null),
                    GroupRoutes.routes(NO_API, null),
                    ShareRoutes.routes(null, null, null),
                    TxnRoutes.routes(NO_API, null, null),
                    UserRoutes.routes(null),
                    QuotaRoutes.routes(null),
                    AdminRoutes.routes(NO_API, 1, null, null, null))
            .flatMap(List::stream)
            .toList();

    private RealRoutes() {}

    @SuppressWarnings("unchecked") // A route has the types of its API.
    static <Q> Route<Q, ?> of(Api<Q, ?> api) {
        return (Route<Q, ?>)
                ALL.stream().filter(route -> route.api() == api).findFirst().orElseThrow();
    }
}
