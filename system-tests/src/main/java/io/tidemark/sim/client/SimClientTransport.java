package io.tidemark.sim.client;

import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.model.Endpoint;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimHost;
import org.jspecify.annotations.Nullable;

/** Connections of one client's process to simulated brokers: its calls are messages of the simulated network. */
public final class SimClientTransport implements ClientTransport {
    private final ClientSite site;
    private final ProcessThreads threads;
    private final @Nullable GroupListener groups;

    /**
     * @param site where its brokers are
     * @param threads of the client; their host's id names the client on links
     */
    public SimClientTransport(ClientSite site, ProcessThreads threads) {
        this(site, threads, null);
    }

    /** For a member of a group. */
    public SimClientTransport(ClientSite site, ProcessThreads threads, @Nullable GroupListener groups) {
        this.groups = groups;
        this.site = site;
        this.threads = threads;
    }

    @Override
    public BrokerConnection connect(Endpoint broker) {
        SimHost host = site.hosts().values().stream()
                .filter(candidate -> candidate.endpoint().equals(broker))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no machine has the address " + broker));
        return new SimBrokerConnection(site.network(), threads, host, new SimClientListener(host, site), groups);
    }

    @Override
    public void close() {}
}
