package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkStat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Measures a session's requests and the nodes that they carry; hands everything on as it is. Thread-safe. */
public final class MeteredZkSession implements ZkSession {
    private final ZkSession session;
    private final MeterRegistry registry;
    private final Timer requests;
    private final AtomicInteger largestNode = new AtomicInteger();

    public MeteredZkSession(ZkSession session, MeterRegistry registry) {
        this.session = session;
        this.registry = registry;
        this.requests =
                Latencies.histogram(registry, "tidemark.zk.request", "time until ZooKeeper's response is handled");
        Gauge.builder("tidemark.zk.znode.bytes.max", largestNode::get)
                .description("largest node that this process has read or written")
                .register(registry);
    }

    @Override
    public void create(String path, String data, CreateMode mode, Consumer<ZkResult<ZkStat>> answer) {
        measure(data);
        session.create(path, data, mode, timed(answer));
    }

    @Override
    public void delete(String path, int version, Consumer<ZkResult<Void>> answer) {
        session.delete(path, version, timed(answer));
    }

    @Override
    public void set(String path, String data, int version, Consumer<ZkResult<ZkStat>> answer) {
        measure(data);
        session.set(path, data, version, timed(answer));
    }

    @Override
    public void get(String path, ZkWatch watch, Consumer<ZkResult<ZkNode>> answer) {
        session.get(path, watch, timed(read -> {
            measure(read);
            answer.accept(read);
        }));
    }

    @Override
    public void getAll(List<String> paths, BiConsumer<String, ZkResult<ZkNode>> answer) {
        Timer.Sample sent = Timer.start(registry);
        session.getAll(paths, (path, read) -> {
            sent.stop(requests);
            measure(read);
            answer.accept(path, read);
        });
    }

    @Override
    public void exists(String path, ZkWatch watch, Consumer<ZkResult<ZkStat>> answer) {
        session.exists(path, watch, timed(answer));
    }

    @Override
    public void children(String path, ZkWatch watch, Consumer<ZkResult<List<String>>> answer) {
        session.children(path, watch, timed(answer));
    }

    @Override
    public void multi(List<ZkOp> operations, Consumer<ZkResult<List<ZkStat>>> answer) {
        for (ZkOp operation : operations) {
            if (operation instanceof ZkOp.Create create) {
                measure(create.data());
            } else if (operation instanceof ZkOp.SetData set) {
                measure(set.data());
            }
        }
        session.multi(operations, timed(answer));
    }

    @Override
    public void readClock(Consumer<ZkResult<Long>> answer) {
        session.readClock(timed(answer));
    }

    @Override
    public Runnable probeServer() {
        return session.probeServer();
    }

    @Override
    public long sessionId() {
        return session.sessionId();
    }

    @Override
    public void onState(Consumer<ZkSession.State> listener) {
        session.onState(listener);
    }

    @Override
    public void close() {
        session.close();
    }

    private void measure(ZkResult<ZkNode> read) {
        ZkNode node = read.value();
        if (node != null) {
            measure(node.data());
        }
    }

    /** Nodes are JSON and nearly all ASCII, so characters stand for bytes. */
    private void measure(String data) {
        largestNode.accumulateAndGet(data.length(), Math::max);
    }

    private <T> Consumer<T> timed(Consumer<T> answer) {
        Timer.Sample sent = Timer.start(registry);
        return result -> {
            sent.stop(requests);
            answer.accept(result);
        };
    }
}
