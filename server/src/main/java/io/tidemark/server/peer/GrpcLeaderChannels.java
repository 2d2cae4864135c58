package io.tidemark.server.peer;

import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.model.Endpoint;
import io.tidemark.replication.LeaderChannel;
import io.tidemark.replication.LeaderChannels;
import io.tidemark.runtime.EventLoops;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives each fetcher one thread for its connection and its appends, so an exchange changes no thread, and a slow disk delays no other
 * connection. Thread-safe.
 */
public final class GrpcLeaderChannels implements LeaderChannels, AutoCloseable {
    private final PeerConnections connections;
    private final PeerSettings settings;
    private final TaskFailureHandler failures;
    private final LoopMetrics metrics;
    private final Map<FetcherLoop, LeaderConnection> fetchers = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public GrpcLeaderChannels(
            PeerConnections connections, PeerSettings settings, TaskFailureHandler failures, LoopMetrics metrics) {
        this.connections = connections;
        this.settings = settings;
        this.failures = failures;
        this.metrics = metrics;
    }

    @Override
    public EventLoops.Loop openLoop(String name, EventLoops ordinary) {
        FetcherLoop loop = new FetcherLoop(name, failures, ended -> {
            metrics.closed(name);
            LeaderConnection connection = fetchers.remove(ended);
            if (connection != null) {
                connection.disconnect();
            }
        });
        metrics.opened(name, loop::queuedTasks);
        fetchers.put(loop, new LeaderConnection(connections, loop));
        if (closed) {
            loop.close();
        }
        return loop;
    }

    @Override
    public LeaderChannel open(int leaderId, Endpoint peer) {
        LeaderConnection connection = fetchers.values().stream()
                .filter(each -> each.loop().inLoop())
                .findAny()
                .orElseThrow(() -> new IllegalStateException("a channel must be opened on a fetcher's loop"));
        return new GrpcLeaderChannel(
                leaderId, peer, connection, settings.timeouts().fetchMargin());
    }

    /** Closes the loops that are still open, and their connections. */
    @Override
    public void close() {
        closed = true;
        fetchers.keySet().forEach(FetcherLoop::close);
    }
}
