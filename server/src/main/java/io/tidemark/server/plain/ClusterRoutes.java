package io.tidemark.server.plain;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The ways from this broker to each broker of its cluster. Advertised client addresses are meant for clients outside: behind NAT they
 * may lead nowhere from here, or to another broker, and several brokers may advertise the same one. So the plain API's clients know
 * each broker by an alias made of its id, and {@link RoutedConnection} finds a route for it. Thread-safe.
 */
final class ClusterRoutes {
    private static final String ALIAS = "broker-";

    private final PlainAccess.Cluster cluster;
    private final Map<Integer, List<Route>> routes = new ConcurrentHashMap<>();

    ClusterRoutes(PlainAccess.Cluster cluster) {
        this.cluster = cluster;
    }

    /** Never dialed. */
    static Endpoint alias(int brokerId) {
        return new Endpoint(ALIAS + brokerId, 0);
    }

    static int brokerId(Endpoint alias) {
        return Integer.parseInt(alias.host().substring(ALIAS.length()));
    }

    /** This broker reaches itself where it is bound, and over loopback if that is every address. */
    void listening(Endpoint bound, Endpoint advertised) {
        InetAddress address = new InetSocketAddress(bound.host(), bound.port()).getAddress();
        Endpoint dialed = address != null && address.isAnyLocalAddress()
                ? new Endpoint(InetAddress.getLoopbackAddress().getHostAddress(), bound.port())
                : bound;
        routes.put(cluster.brokerId(), List.of(new Route(dialed, advertised)));
    }

    /** In order of preference. */
    List<Route> to(int brokerId) {
        return routes.getOrDefault(brokerId, List.of());
    }

    /** Whether the response came from that broker of this cluster. */
    boolean isFrom(int brokerId, Metadata response) {
        return response.answeredBy() == brokerId && response.clusterId().equals(cluster.id());
    }

    /** Takes the brokers' addresses from a response, and returns it with aliases in their place. */
    Metadata learn(Metadata response) {
        SortedMap<Integer, Metadata.Broker> aliased = new TreeMap<>();
        response.brokers().forEach((id, broker) -> {
            if (id != cluster.brokerId()) {
                routes.put(id, routesTo(id, broker.client()));
            }
            aliased.put(id, new Metadata.Broker(id, alias(id), broker.http(), broker.rack(), broker.drained()));
        });
        return new Metadata(
                response.clusterId(),
                response.controllerId(),
                response.controllerEpoch(),
                response.answeredBy(),
                aliased,
                response.topics(),
                response.format());
    }

    /** The client listener comes first, which keeps client load off the threads that replicate wherever that is possible. */
    private List<Route> routesTo(int brokerId, Endpoint client) {
        List<Route> found = new ArrayList<>(List.of(new Route(client, client)));
        BrokerRegistration registration = cluster.metadata().view().brokers().get(brokerId);
        if (registration == null) {
            // This broker's view may lag behind the response: the peer address stays as it was.
            to(brokerId).stream().skip(1).forEach(found::add);
        } else {
            Endpoint peer = registration.peer();
            found.add(new Route(cluster.peerOverrides().getOrDefault(peer, peer), peer));
        }
        return List.copyOf(found);
    }
}
