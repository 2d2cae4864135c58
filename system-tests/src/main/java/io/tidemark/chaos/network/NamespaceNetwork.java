package io.tidemark.chaos.network;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.Connections;
import io.tidemark.chaos.model.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A network namespace and an address for each host, joined by a bridge in one more namespace. Needs root, {@code ip}, {@code nft}
 * and {@code tc}. The machine's own namespace gets one interface and no rule.
 *
 * <p>Packets are dropped at the receiver, so that the sender gets no error, and slowed at the sender. The clients share their
 * process with the harness, which must reach every host; so their links are proxies.
 */
public final class NamespaceNetwork implements Network {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceNetwork.class);
    private static final long PID = ProcessHandle.current().pid();
    private static final AtomicInteger INSTANCES = new AtomicInteger();
    private static final int SUBNETS = 256;
    private static final int MAX_HOSTS = 250;
    private static final int LOSS_STEPS = 10_000;
    private static final long UNLIMITED_BYTES_PER_SECOND = 4_000_000_000L;

    private static final String BRIDGE = """
            ip netns add $name
            ip -n $name link add hub type bridge
            ip -n $name link set hub up
            ip link add $name type veth peer name harness netns $name
            ip -n $name link set harness master hub up
            ip address add $subnet.254/24 dev $name
            ip link set $name up
            """;
    private static final String HOST = """
            ip netns add $ns
            ip -n $name link add host$n type veth peer name eth0 netns $ns
            ip -n $name link set host$n master hub up
            ip -n $ns address add $subnet.$n/24 dev eth0
            ip -n $ns link set eth0 up
            ip -n $ns link set lo up
            tc -n $ns qdisc add dev eth0 root handle 1: htb
            ip netns exec $ns nft add table ip chaos
            """;

    private final String name = "tmc" + PID + "-" + INSTANCES.incrementAndGet();
    private final String subnet = freeSubnet();
    private final UndoJournal journal;
    private final ProxyNetwork clientLinks;
    private final List<Host> hosts = new ArrayList<>();
    private final Set<List<Host>> shaped = new HashSet<>();
    private final Set<List<Host>> filtered = new HashSet<>();
    private final Deque<Runnable> undo = new ArrayDeque<>();
    private int nextPort = 9000;
    private boolean hasNetem = true;

    /** @param seed of jitter and loss on the clients' links */
    public NamespaceNetwork(UndoJournal journal, long seed) {
        this.journal = journal;
        // The interface would go with its namespace, but not at once.
        undo.push(journal.apply(variables() + BRIDGE, "ip link delete " + name + " || true\n" + deletion(name)));
        clientLinks = new ProxyNetwork(seed);
    }

    @Override
    public synchronized InetSocketAddress listenAddress(Host host) {
        return clientLinks.register(host, new InetSocketAddress(address(host), nextPort++));
    }

    @Override
    public Connections connections() {
        return clientLinks.connections();
    }

    @Override
    public InetSocketAddress route(Host from, InetSocketAddress listener) {
        return from.equals(Host.CLIENTS) ? clientLinks.route(from, listener) : listener;
    }

    @Override
    public synchronized List<String> commandPrefix(Host host) {
        // Not `ip netns exec`: its copy of the mount table would hide a disk that is mounted anew, and keep the old one
        // busy.
        return List.of("nsenter", "--net=/run/netns/" + namespace(host));
    }

    @Override
    public void running(Host host, boolean running) {
        clientLinks.running(host, running);
    }

    @Override
    public synchronized void cut(Host from, Host to) {
        if (isProxied(from, to)) {
            clientLinks.cut(from, to);
        } else {
            drop(from, to, "");
        }
    }

    @Override
    public synchronized void degrade(
            Host from, Host to, Duration delay, Duration jitter, double loss, long bytesPerSecond) {
        if (isProxied(from, to)) {
            clientLinks.degrade(from, to, delay, jitter, loss, bytesPerSecond);
            return;
        }
        shape(from, to, new Degradation(delay, jitter, loss, bytesPerSecond));
        long lost = Math.round(loss * LOSS_STEPS);
        if (lost > 0) {
            drop(from, to, "numgen random mod " + LOSS_STEPS + " <= " + (lost - 1));
        }
    }

    @Override
    public synchronized void heal(Host from, Host to) {
        clientLinks.heal(from, to);
        if (filtered.remove(List.of(from, to))) {
            nft(to, "flush chain " + chain(from));
        }
        unshape(from, to);
    }

    @Override
    public synchronized void close() {
        clientLinks.close();
        undo.forEach(Runnable::run);
    }

    private static boolean isProxied(Host from, Host to) {
        return from.equals(Host.CLIENTS) || to.equals(Host.CLIENTS);
    }

    private void drop(Host from, Host to, String condition) {
        nft(
                to,
                "add chain %1$s { type filter hook input priority 0; }; add rule %1$s ip saddr %2$s %3$s drop"
                        .formatted(chain(from), address(from), condition));
        filtered.add(List.of(from, to));
    }

    private String chain(Host from) {
        return "ip chaos from" + number(from);
    }

    private void nft(Host at, String commands) {
        Shell.run(String.join(" ", commandPrefix(at)) + " nft '" + commands + "'");
    }

    private void shape(Host from, Host to, Degradation degradation) {
        unshape(from, to);
        long rate = degradation.bytesPerSecond() == 0 ? UNLIMITED_BYTES_PER_SECOND : degradation.bytesPerSecond();
        tc(from, to, "class add dev eth0 parent 1: classid 1:$n htb quantum 1514 rate " + rate + "bps");
        tc(from, to, "filter add dev eth0 parent 1: protocol ip prio $n u32 match ip dst $subnet.$n flowid 1:$n");
        shaped.add(List.of(from, to));
        long spreadUs = TimeUnit.MICROSECONDS.convert(degradation.jitter()) / 2;
        long meanUs = TimeUnit.MICROSECONDS.convert(degradation.delay()) + spreadUs;
        if (hasNetem && meanUs > 0) {
            try {
                tc(from, to, "qdisc add dev eth0 parent 1:$n netem delay " + meanUs + "us " + spreadUs + "us");
            } catch (UncheckedIOException e) {
                hasNetem = false;
                LOG.warn("without netem, links between servers get no delay or jitter: {}", e.getMessage());
            }
        }
    }

    private void unshape(Host from, Host to) {
        if (shaped.remove(List.of(from, to))) {
            tc(from, to, "filter delete dev eth0 parent 1: prio $n");
            tc(from, to, "class delete dev eth0 classid 1:$n");
        }
    }

    private void tc(Host from, Host to, String command) {
        Shell.run(variables() + "n=" + number(to) + "; tc -n " + namespace(from) + " " + command);
    }

    private String address(Host host) {
        return subnet + "." + number(host);
    }

    private String namespace(Host host) {
        return name + "-" + number(host);
    }

    /** Makes the host when it is first named. */
    private int number(Host host) {
        if (!hosts.contains(host)) {
            if (hosts.size() == MAX_HOSTS) {
                throw new IllegalArgumentException("a network can have at most " + MAX_HOSTS + " hosts");
            }
            hosts.add(host);
            String own = namespace(host);
            undo.push(journal.apply(variables() + "ns=" + own + " n=" + hosts.size() + "\n" + HOST, deletion(own)));
        }
        return hosts.indexOf(host) + 1;
    }

    private String variables() {
        return "name=" + name + " subnet=" + subnet + "\n";
    }

    private static String deletion(String namespace) {
        return "[ ! -e /run/netns/" + namespace + " ] || ip netns delete " + namespace;
    }

    /** Of the range that is reserved for tests of networks (RFC 2544). */
    private static String freeSubnet() {
        String routes = Shell.run("ip -4 route show table all");
        for (int i = 0; i < SUBNETS; i++) {
            String subnet = "198.19." + (PID + i) % SUBNETS;
            if (!routes.contains(subnet + ".")) {
                return subnet;
            }
        }
        throw new UncheckedIOException(new IOException("all subnets of 198.19.0.0/16 are in use"));
    }
}
