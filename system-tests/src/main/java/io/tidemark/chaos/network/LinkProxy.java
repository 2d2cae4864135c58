package io.tidemark.chaos.network;

import io.tidemark.runtime.Clock;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port by which one host reaches one listener. A connection has two threads, and ends when either side does. Thread-safe. */
final class LinkProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkProxy.class);
    private static final int MAX_CONNECTIONS = 256;

    private final InetSocketAddress address;
    private final Upstream upstream;
    private final Link forth;
    private final Link back;
    private final Executor threads;
    private final Clock clock;
    private final Semaphore places = new Semaphore(MAX_CONNECTIONS);
    private final Semaphore released = new Semaphore(0);
    private @Nullable ServerSocket port;
    private boolean closed;

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** @param threads interrupting them ends the connections */
    LinkProxy(InetSocketAddress address, Upstream upstream, Link forth, Link back, Executor threads, Clock clock) {
        this.address = address;
        this.upstream = upstream;
        this.forth = forth;
        this.back = back;
        this.threads = threads;
        this.clock = clock;
    }

    InetSocketAddress address() {
        return address;
    }

    /** Refuses connections if the upstream does, unless a cut would swallow the refusal. */
    synchronized void adjustPort() {
        boolean open = !closed && (upstream.isListening() || forth.isCut() || back.isCut());
        try {
            if (open && port == null) {
                ServerSocket opened = ServerSocketChannel.open()
                        .bind(address, MAX_CONNECTIONS)
                        .socket();
                port = opened;
                start(() -> accept(opened), released::release);
            } else if (!open && port != null) {
                port.close();
                port = null;
                // The kernel goes on listening until the accepting thread has woken up.
                released.acquireUninterruptibly();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the proxy cannot use " + address, e);
        }
    }

    private void accept(ServerSocket from) throws IOException {
        while (true) {
            Socket near = from.accept();
            if (places.tryAcquire()) {
                start(() -> serve(near), near);
            } else {
                near.close();
            }
        }
    }

    private void serve(Socket near) throws IOException, InterruptedException {
        try (Socket far = SocketChannel.open().socket()) {
            // A handshake needs both directions.
            forth.awaitUncut();
            back.awaitUncut();
            far.connect(upstream.address());
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            start(() -> new Relay(near, far, forth, clock, upstream::countConnection).run(), far);
            new Relay(far, near, back, clock, any -> {}).run();
            if (!far.isClosed()) {
                // Whoever sees this connection end may dial at once to learn whether the process died.
                upstream.probe();
            }
        } catch (ConnectException refused) {
            upstream.probe();
        } finally {
            places.release();
        }
    }

    private void start(Task task, Closeable afterwards) throws IOException {
        try {
            threads.execute(() -> {
                try (afterwards) {
                    task.run();
                } catch (IOException | InterruptedException e) {
                    LOG.debug("a proxy socket at {} closed", address, e);
                }
            });
        } catch (RejectedExecutionException closing) {
            afterwards.close();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        adjustPort();
    }
}
