package io.tidemark.server.grpc;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One connection of the gRPC listener for clients, as its calls see it. Thread-safe. */
final class ClientChannel {
    static final Attributes.Key<ClientChannel> KEY = Attributes.Key.create("tidemark-channel");

    private final Channel channel;
    private int openCalls;

    ClientChannel(Channel channel) {
        this.channel = channel;
    }

    /** Null if the connection closed during its handshake. */
    static @Nullable ClientChannel of(Attributes call) {
        return call.get(KEY);
    }

    synchronized int openCalls() {
        return openCalls;
    }

    synchronized void addCalls(int change) {
        openCalls += change;
        Admission.of(channel).setBusy(openCalls > 0);
    }

    /** Runs the task on the connection's loop, unless that has stopped. */
    void later(Duration delay, Runnable task) {
        if (!channel.eventLoop().isShuttingDown()) {
            var unused = channel.eventLoop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    void disconnect() {
        Admission.disconnect(channel);
    }
}
