package io.tidemark.sim.mirror;

import io.tidemark.kafka.wire.Api;
import io.tidemark.model.Endpoint;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.sim.NetworkPeer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A broker as a client of Kafka's protocol reaches it. */
public interface KafkaPeer extends NetworkPeer {
    Endpoint endpoint();

    /** The newest version that it has; -1 if there is none. */
    int version(Api<?, ?> api);

    /**
     * Runs in its process.
     *
     * @param connection the same object for all requests of one connection
     * @param reply given null to close the connection
     */
    <Q, R> void serve(Api<Q, R> api, int version, Q request, ConnectionState connection, Consumer<@Nullable R> reply);
}
