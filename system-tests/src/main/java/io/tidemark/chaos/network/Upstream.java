package io.tidemark.chaos.network;

import io.tidemark.chaos.model.Connections;
import io.tidemark.chaos.model.Host;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An address where a process may listen, and the proxies that lead to it. They accept connections only while it does: Tidemark
 * takes a broker for dead when its port refuses. Thread-safe.
 */
final class Upstream {
    private static final int PROBE_MS = 50;

    private final Host host;
    private final InetSocketAddress address;
    private final Map<Host, LinkProxy> proxies = new ConcurrentHashMap<>();
    private final AtomicReference<Connections> connections = new AtomicReference<>(Connections.NONE);
    private volatile boolean listening;

    Upstream(Host host, InetSocketAddress address) {
        this.host = host;
        this.address = address;
    }

    Host host() {
        return host;
    }

    InetSocketAddress address() {
        return address;
    }

    /** By the host that dials them. */
    Map<Host, LinkProxy> proxies() {
        return proxies;
    }

    void countConnection(int firstByte) {
        connections.accumulateAndGet(Connections.beginningWith(firstByte), Connections::plus);
    }

    Connections connections() {
        return Objects.requireNonNull(connections.get());
    }

    boolean isListening() {
        return listening;
    }

    /** Finds out whether somebody listens, and opens or closes the ports of the proxies accordingly. */
    synchronized void probe() {
        // A dying process may close its listener after its connections: it resets the first try and refuses the second.
        listening = !isRefused(listening) && !(listening && isRefused(false));
        proxies.values().forEach(LinkProxy::adjustPort);
    }

    private boolean isRefused(boolean awaitAnswer) {
        try (Socket socket = new Socket()) {
            socket.connect(address, PROBE_MS);
            if (awaitAnswer) {
                socket.setSoTimeout(PROBE_MS);
                var _ = socket.getInputStream().read();
            }
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }
}
