package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.ApiVersion;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import io.tidemark.server.metadata.PendingPush;
import io.tidemark.server.quota.Throttle.Kind;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes of a listener by API key, and ApiVersions, which lists them. Immutable. */
public final class Routes {
    /** Every listener serves these. Without SASL the last two say so, which is clearer than an unknown API. */
    private static final List<Api<?, ?>> BUILT_IN =
            List.of(ApiVersionsMessages.API, SaslHandshakeMessages.API, SaslAuthenticateMessages.API);

    private final Map<Integer, Route<?, ?>> byKey = new HashMap<>();
    private final List<ApiVersion> advertised;
    private final Supplier<PendingPush> pushes;

    /** Throws {@link IllegalArgumentException} if an API has two routes. */
    public Routes(
            List<Route<?, ?>> routes, BrokerIdentity self, IntSupplier storageFormat, Supplier<PendingPush> pushes) {
        this.pushes = pushes;
        for (Route<?, ?> route : routes) {
            if (BUILT_IN.contains(route.api()) || byKey.put(route.api().key(), route) != null) {
                throw new IllegalArgumentException(route.api().name() + " has two routes");
            }
        }
        advertised = Stream.concat(BUILT_IN.stream(), routes.stream().map(Route::api))
                .map(ApiVersion::of)
                .sorted(Comparator.comparingInt(ApiVersion::apiKey))
                .toList();
        byKey.put(
                ApiVersionsMessages.API.key(),
                Route.of(
                        ApiVersionsMessages.API,
                        Kind.OTHER,
                        NeededLeaderships.none(),
                        (request, exchange) -> self.respond(
                                request,
                                exchange,
                                Features.response(advertised, exchange.version(), storageFormat.getAsInt()))));
    }

    /** What ApiVersions lists, by key. */
    public List<ApiVersion> advertised() {
        return advertised;
    }

    /** What a request may have to wait for before it takes its route. */
    PendingPush pendingPush() {
        return pushes.get();
    }

    /** The requests of a login have no route, and count as {@code OTHER}. */
    Kind throttleKind(int apiKey) {
        Route<?, ?> route = byKey.get(apiKey);
        return route == null ? Kind.OTHER : route.throttleKind();
    }

    @Nullable
    Route<?, ?> find(int apiKey) {
        return byKey.get(apiKey);
    }
}
