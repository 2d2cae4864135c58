package io.tidemark.chaos.network;

import io.tidemark.chaos.model.Connections;
import io.tidemark.chaos.model.Host;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** The network of a run: proxies or namespaces. Thread-safe; what the machine refuses is an UncheckedIOException. */
public interface Network extends AutoCloseable {
    /** Reserves an address on which a process of {@code host} may listen. The harness always reaches it. */
    InetSocketAddress listenAddress(Host host);

    /** The address that {@code from} must dial to reach {@code listener} over the link that faults strike. */
    InetSocketAddress route(Host from, InetSocketAddress listener);

    /** What to put before a command so that it runs on {@code host}, as the same process. */
    List<String> commandPrefix(Host host);

    /** Says whether the process of {@code host} runs: connections to a dead one must be refused, as by a kernel. */
    void running(Host host, boolean running);

    /** Silently drops all that {@code from} sends to {@code to}. */
    void cut(Host from, Host to);

    /** Degrades one direction of a link; {@code loss} is a share of packets, 0 to 1, and a rate of 0 is no limit. */
    void degrade(Host from, Host to, Duration delay, Duration jitter, double loss, long bytesPerSecond);

    /** Ends the cut and the degradation of one direction of a link. */
    void heal(Host from, Host to);

    /** How the connections to brokers began, as far as they passed a proxy. */
    Connections connections();

    /** Undoes all that was done to the machine. */
    @Override
    void close();
}
