package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Faults of the network. A link that two faults share is healed with the first of them. */
final class LinkFaults {
    /** One direction. */
    record Link(Host from, Host to) {}

    private LinkFaults() {}

    static Optional<ActiveFault> isolate(Strike strike, Host.Role... from) {
        List<Host> others = others(strike, from);
        return cut(strike, between(strike.hosts(), others), "cut off from " + others);
    }

    static Optional<ActiveFault> isolateFromMirror(Strike strike) {
        return cut(strike, between(strike.hosts(), List.of(Host.MIRROR)), "cut off from the mirror");
    }

    static Optional<ActiveFault> oneWay(Strike strike) {
        List<Host> others = others(strike, Host.Role.BROKER);
        return cut(strike, directed(strike.hosts(), others).toList(), "nothing reaches " + others);
    }

    /** Either side may get ZooKeeper's quorum. */
    static Optional<ActiveFault> halves(Strike strike) {
        List<Host> brokers = shuffled(strike, Host.Role.BROKER);
        List<Host> ensemble = shuffled(strike, Host.Role.ZOOKEEPER);
        List<Host> side = new ArrayList<>(brokers.subList(0, brokers.size() / 2));
        side.addAll(ensemble.subList(0, ensemble.size() / 2 + strike.random().nextInt(2)));
        List<Host> rest = new ArrayList<>(strike.cluster().plan().servers());
        rest.removeAll(side);
        return cut(strike, between(side, rest), side + " cut off from " + rest);
    }

    static Optional<ActiveFault> majorities(Strike strike) {
        List<Link> links = acrossRing(shuffled(strike, Host.Role.BROKER));
        String pairs = links.stream()
                .filter(link -> link.from().id() < link.to().id())
                .map(link -> link.from() + " from " + link.to())
                .collect(Collectors.joining(", "));
        return cut(strike, links, "cut " + pairs);
    }

    /** The links without which each host reaches just a majority, its neighbours. Three hosts make a bridge instead. */
    static List<Link> acrossRing(List<Host> ring) {
        if (ring.size() == 3) {
            return between(ring.subList(0, 1), ring.subList(2, 3));
        }
        int reach = (ring.size() / 2 + 1) / 2;
        return directed(ring, ring)
                .filter(link -> {
                    int distance = Math.abs(ring.indexOf(link.from()) - ring.indexOf(link.to()));
                    return Math.min(distance, ring.size() - distance) > reach;
                })
                .toList();
    }

    static Optional<ActiveFault> slow(Strike strike) {
        return slow(strike, others(strike, Host.Role.values()));
    }

    static Optional<ActiveFault> slowToMirror(Strike strike) {
        return slow(strike, List.of(Host.MIRROR));
    }

    private static Optional<ActiveFault> slow(Strike strike, List<Host> others) {
        Duration delay = Duration.ofMillis(strike.random().nextInt(20, 300));
        long kibPerSecond = strike.random().nextInt(64, 1024);
        return degrade(
                strike,
                others,
                "delay " + delay.toMillis() + " ms, " + kibPerSecond + " KiB/s",
                delay,
                0,
                kibPerSecond * 1024);
    }

    /** ZooKeeper is spared, so the broker keeps its session, and its transfers meet their timeouts. */
    static Optional<ActiveFault> thin(Strike strike) {
        long kibPerSecond = strike.random().nextInt(8, 32);
        return degrade(
                strike,
                others(strike, Host.Role.BROKER, Host.Role.CLIENT),
                kibPerSecond + " KiB/s",
                Duration.ZERO,
                0,
                kibPerSecond * 1024);
    }

    static Optional<ActiveFault> lossy(Strike strike) {
        int percent = strike.random().nextInt(2, 25);
        return degrade(
                strike,
                others(strike, Host.Role.values()),
                percent + " % of packets lost",
                Duration.ZERO,
                percent / 100.0,
                0);
    }

    private static Optional<ActiveFault> degrade(
            Strike strike, List<Host> others, String detail, Duration delay, double loss, long bytesPerSecond) {
        Network network = strike.cluster().testbed().network();
        List<Link> links = between(strike.hosts(), others);
        links.forEach(link -> network.degrade(link.from(), link.to(), delay, delay.dividedBy(2), loss, bytesPerSecond));
        return broken(network, links, detail);
    }

    private static Optional<ActiveFault> cut(Strike strike, List<Link> links, String detail) {
        Network network = strike.cluster().testbed().network();
        links.forEach(link -> network.cut(link.from(), link.to()));
        return broken(network, links, detail);
    }

    private static Optional<ActiveFault> broken(Network network, List<Link> links, String detail) {
        return ActiveFault.of(detail, () -> links.forEach(link -> network.heal(link.from(), link.to())));
    }

    private static List<Host> others(Strike strike, Host.Role... roles) {
        return strike.spared(Stream.of(roles)
                .flatMap(role -> strike.cluster().hosts(role).stream())
                .toList());
    }

    private static List<Host> shuffled(Strike strike, Host.Role role) {
        List<Host> hosts = new ArrayList<>(strike.cluster().hosts(role));
        Collections.shuffle(hosts, strike.random());
        return hosts;
    }

    private static List<Link> between(List<Host> one, List<Host> other) {
        return Stream.concat(directed(one, other), directed(other, one)).toList();
    }

    private static Stream<Link> directed(List<Host> senders, List<Host> receivers) {
        return senders.stream().flatMap(from -> receivers.stream().map(to -> new Link(from, to)));
    }
}
