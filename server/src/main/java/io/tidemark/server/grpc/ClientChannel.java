package io.tidemark.server.grpc;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection of the gRPC listener for clients, as its calls see it. Thread-safe. */
final class ClientChannel {
    static final Attributes.Key<ClientChannel> KEY = Attributes.Key.create("tidemark-channel");

    private static final Logger LOG = LoggerFactory.getLogger(ClientChannel.class);

    private final Channel channel;
    private final SendProgress sent;
    private int openCalls;
    private final ChannelThrottles throttles = new ChannelThrottles();

    ClientChannel(Channel channel) {
        this.channel = channel;
        this.sent = channel.pipeline().get(SendProgress.class);
    }

    /** Null if the connection closed during its handshake. */
    static @Nullable ClientChannel of(Attributes call) {
        return call.get(KEY);
    }

    /** Of all its calls. */
    long writtenBytes() {
        return sent.writtenBytes();
    }

    boolean isDelivering() {
        return sent.isDelivering();
    }

    synchronized int openCalls() {
        return openCalls;
    }

    synchronized void addCalls(int change) {
        openCalls += change;
        Admission.of(channel).setBusy(openCalls > 0);
    }

    ChannelThrottles throttles() {
        return throttles;
    }

    /** Runs the task on the connection's event loop. */
    void onLoop(Runnable task) {
        later(Duration.ZERO, task);
    }

    /** The same after a delay. */
    void later(Duration delay, Runnable task) {
        try {
            var _ = channel.eventLoop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("dropped a task of a connection whose listener has stopped", e);
        }
    }

    void disconnect() {
        Admission.disconnect(channel);
    }
}
