package io.tidemark.chaos.model;

import java.util.Locale;

/**
 * One machine of a run.
 *
 * @param role what runs on it
 * @param id the id of its broker or ZooKeeper server, from 1; 0 for the clients
 */
public record Host(Role role, int id) {
    /** Where the workload's producers and consumers run: the process of the harness. */
    public static final Host CLIENTS = new Host(Role.CLIENT, 0);

    /** The object store of a run with tiered storage. */
    public static final Host STORE = new Host(Role.STORE, 1);

    /** The brokers of the second cluster in a run with a mirror, as the network of the source sees them. */
    public static final Host MIRROR = new Host(Role.MIRROR, 1);

    /** What runs on a host. */
    public enum Role {
        BROKER,
        ZOOKEEPER,
        CLIENT,
        STORE,
        MIRROR
    }

    /** The name in schedules, file names and reports, such as {@code broker-2}. */
    @Override
    public String toString() {
        return role.name().toLowerCase(Locale.ROOT) + "-" + id;
    }
}
