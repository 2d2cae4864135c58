package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/** A system to compare: a cluster of three brokers in a directory of its own. */
interface Contender {
    /** As it stands in the report: {@code kafka}, {@code tidemark} or {@code baseline}. */
    String name();

    /** Starts a new cluster; returns when all brokers are live. */
    void start() throws IOException, InterruptedException;

    /** Starts a broker again that was killed; returns when all brokers are live. */
    void restart(int broker) throws IOException, InterruptedException;

    /**
     * Starts the process of a broker that was killed, and waits for nothing. Not to be mixed with {@link #restart}.
     *
     * @param jvmFlags further ones, for this process alone
     */
    void launch(int broker, List<String> jvmFlags) throws IOException;

    /** SIGKILL; returns when the process is gone. */
    void killBroker(int broker);

    /** Deletes all replicas of a broker that was killed. The cluster's metadata stays. */
    void wipe(int broker) throws IOException;

    /** SIGKILL for everything that it started, without asking. */
    void kill();

    /** How long after a broker's death another one of it is handled like a first, which is what is measured. */
    Duration betweenDeaths();

    /** @param grpc whether for Tidemark's own client, which Kafka cannot serve */
    Address address(boolean grpc);

    /** The brokers' {@code log.dirs}. */
    List<Path> logDirectories();

    /** Process ids by broker id. */
    SortedMap<Integer, Long> brokerPids();

    /** Process ids of what the brokers need beside themselves: Tidemark's ZooKeeper. */
    Collection<Long> coordinationPids();

    /** Process ids of the whole cluster. */
    default Collection<Long> pids() {
        Collection<Long> pids = new ArrayList<>(brokerPids().values());
        pids.addAll(coordinationPids());
        return pids;
    }
}
