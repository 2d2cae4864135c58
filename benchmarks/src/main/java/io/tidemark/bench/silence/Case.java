package io.tidemark.bench.silence;

import java.util.Locale;

/**
 * Rounds of one kind. Pure.
 *
 * @param withDefaults whether Kafka's clients also run with their default timeouts, which makes a round last over a minute
 */
record Case(Layout layout, Fault fault, Victim victim, int rounds, boolean withDefaults) {
    static final String FORM = "separate|shared|kafka:drop|stop|hang:leader|controller|zookeeper:ROUNDS[:defaults]";

    /** What runs on each of the three hosts. */
    enum Layout {
        /** A broker; ZooKeeper runs elsewhere. */
        SEPARATE,
        /** A broker and a member of ZooKeeper. */
        SHARED,
        /** A broker of Kafka that is a controller too. */
        KAFKA
    }

    /** What happens to a host: its packets are dropped, its processes get SIGSTOP, or its broker's appends hang. */
    enum Fault {
        DROP,
        STOP,
        HANG
    }

    /** What the host is beside a partition's leader: nothing, the controller, or ZooKeeper's leader. */
    enum Victim {
        LEADER,
        CONTROLLER,
        ZOOKEEPER
    }

    static Case parse(String text) {
        String[] parts = text.toUpperCase(Locale.ROOT).split(":", -1);
        if (!text.matches(
                "(separate|shared|kafka):(drop|stop|hang):(leader|controller|zookeeper):[1-9]\\d{0,3}(:defaults)?")) {
            throw new IllegalArgumentException("a case is " + FORM);
        }
        Case parsed = new Case(
                Layout.valueOf(parts[0]),
                Fault.valueOf(parts[1]),
                Victim.valueOf(parts[2]),
                Integer.parseInt(parts[3]),
                parts.length == 5);
        if (parsed.victim == Victim.ZOOKEEPER && parsed.layout != Layout.SHARED) {
            throw new IllegalArgumentException("only in the layout shared does a broker's host run ZooKeeper");
        }
        return parsed;
    }

    int choose(int controller, int zooKeeperLeader) {
        return switch (victim) {
            case CONTROLLER -> controller;
            case ZOOKEEPER -> zooKeeperLeader;
            case LEADER ->
                Hosts.IDS.stream()
                        .filter(id -> id != controller && id != zooKeeperLeader)
                        .findFirst()
                        .orElseThrow();
        };
    }

    /** Names all roles of the victim, which may have more than were asked for. */
    String title(int controller, int zooKeeperLeader) {
        int host = choose(controller, zooKeeperLeader);
        return (layout + " " + fault).toLowerCase(Locale.ROOT) + " leader" + (host == controller ? "+controller" : "")
                + (host == zooKeeperLeader ? "+zookeeper" : "");
    }
}
