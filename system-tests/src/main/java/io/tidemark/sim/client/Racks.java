package io.tidemark.sim.client;

import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.sim.SimHost;

/**
 * Where the brokers and consumers of a run are.
 *
 * @param count of racks; 0 if nobody names one
 * @param observer hears what brokers give to consumers with a rack
 */
public record Racks(int count, Observer observer) {
    public static final Racks NONE = new Racks(0, (broker, entry, result) -> {});

    /** Hears a result at the moment in which a broker gives it. */
    @FunctionalInterface
    public interface Observer {
        void giving(SimHost broker, ConsumerFetch.Entry entry, ConsumerFetch.Result result);
    }

    /** The rack of the broker or client with that id; empty without racks. */
    public String of(int id) {
        return count == 0 ? "" : "r" + id % count;
    }
}
