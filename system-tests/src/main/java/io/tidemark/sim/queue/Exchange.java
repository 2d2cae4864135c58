package io.tidemark.sim.queue;

import io.tidemark.server.api.SharePort;
import io.tidemark.sim.ProcessThreads;

/** A request that has reached a leader. It takes effect at some moment between its arrival and its response, or never. */
final class Exchange {
    final SharePort.Request request;
    final ProcessThreads server;
    final long arrived;
    final long arrivedMs;

    long responded = Long.MAX_VALUE;
    long respondedMs;

    Exchange(SharePort.Request request, ProcessThreads server, SimQueue queue) {
        this.request = request;
        this.server = server;
        this.arrived = queue.tick();
        this.arrivedMs = queue.nowMs();
    }

    String member() {
        return request.member().id();
    }

    boolean isNative() {
        return request.member().isNative();
    }

    boolean isOpen() {
        return responded == Long.MAX_VALUE;
    }

    @Override
    public String toString() {
        return member() + " at broker " + server.id() + " (" + arrivedMs + " to " + respondedMs + " ms)";
    }
}
