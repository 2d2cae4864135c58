package io.tidemark.chaos.network;

import io.tidemark.chaos.model.Connections;
import io.tidemark.chaos.model.Host;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A network on the loopback with a TCP proxy on every link. Needs no root, and changes nothing outside this process. */
public final class ProxyNetwork implements Network {
    private static final long PID = ProcessHandle.current().pid();

    /** No other harness has this address, so a port stays free while its process is down. A process id has 22 bits. */
    private static final String ADDRESS = "127." + (64 + (PID >> 16)) + "." + ((PID >> 8) & 255) + "." + (PID & 255);

    /** Below the ports that the kernel hands out. */
    private static final AtomicInteger NEXT_PORT = new AtomicInteger(20_000);

    private static final int MAX_TAKEN_PORTS = 100;
    private static final long PROBE_INTERVAL_MS = 20;

    private final Clock clock = new SystemClock();
    private final Random random;
    private final Map<List<Host>, Link> links = new ConcurrentHashMap<>();
    private final Map<InetSocketAddress, Upstream> upstreams = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "chaos-proxy");
        thread.setDaemon(true);
        return thread;
    });

    /** @param seed of jitter and loss */
    public ProxyNetwork(long seed) {
        random = new Random(seed);
        threads.execute(this::watchForListeners);
    }

    @Override
    public InetSocketAddress listenAddress(Host host) {
        return register(host, freeAddress());
    }

    /** Lets {@link #route} lead to an address that somebody else chose. */
    InetSocketAddress register(Host host, InetSocketAddress address) {
        upstreams.put(address, new Upstream(host, address));
        return address;
    }

    @Override
    public Connections connections() {
        return upstreams.values().stream()
                .filter(upstream -> upstream.host().role() == Host.Role.BROKER)
                .map(Upstream::connections)
                .reduce(Connections.NONE, Connections::plus);
    }

    @Override
    public InetSocketAddress route(Host from, InetSocketAddress listener) {
        Upstream upstream = upstreams.get(listener);
        if (upstream == null) {
            throw new IllegalArgumentException(listener + " is not a listen address of this network");
        }
        Host to = upstream.host();
        if (from.equals(to)) {
            return listener;
        }
        LinkProxy proxy = upstream.proxies()
                .computeIfAbsent(
                        from,
                        any -> new LinkProxy(freeAddress(), upstream, link(from, to), link(to, from), threads, clock));
        proxy.adjustPort();
        return proxy.address();
    }

    @Override
    public List<String> commandPrefix(Host host) {
        return List.of();
    }

    @Override
    public void running(Host host, boolean running) {
        upstreams.values().stream()
                .filter(upstream -> upstream.host().equals(host))
                .forEach(Upstream::probe);
    }

    @Override
    public void cut(Host from, Host to) {
        link(from, to).cut();
        proxies().forEach(LinkProxy::adjustPort);
    }

    @Override
    public void degrade(Host from, Host to, Duration delay, Duration jitter, double loss, long bytesPerSecond) {
        link(from, to).degrade(new Degradation(delay, jitter, loss, bytesPerSecond));
    }

    @Override
    public void heal(Host from, Host to) {
        link(from, to).heal();
        proxies().forEach(LinkProxy::adjustPort);
    }

    @Override
    public void close() {
        proxies().forEach(LinkProxy::close);
        threads.shutdownNow();
    }

    private Link link(Host from, Host to) {
        return links.computeIfAbsent(List.of(from, to), any -> new Link(random));
    }

    private Stream<LinkProxy> proxies() {
        return upstreams.values().stream().flatMap(upstream -> upstream.proxies().values().stream());
    }

    /** A process listens long after it was started, and a ZooKeeper server on its quorum port only while it leads. */
    private void watchForListeners() {
        while (!threads.isShutdown()) {
            upstreams.values().stream()
                    .filter(upstream ->
                            !upstream.isListening() && !upstream.proxies().isEmpty())
                    .forEach(Upstream::probe);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PROBE_INTERVAL_MS));
        }
    }

    private static InetSocketAddress freeAddress() {
        for (int taken = 0; ; taken++) {
            InetSocketAddress address = new InetSocketAddress(ADDRESS, NEXT_PORT.getAndIncrement());
            try (ServerSocket trial = new ServerSocket()) {
                trial.bind(address);
                return address;
            } catch (IOException e) {
                if (taken == MAX_TAKEN_PORTS) {
                    throw new UncheckedIOException("found no free port at " + ADDRESS, e);
                }
            }
        }
    }
}
