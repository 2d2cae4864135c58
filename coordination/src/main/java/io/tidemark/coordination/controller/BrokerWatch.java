package io.tidemark.coordination.controller;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.ZkWatch;
import io.tidemark.model.BrokerRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the children of a path that has one node per broker id, first and after each change of their set.
 * The watch is set by the read that it follows, so no change is missed: a node that was deleted and created between two
 * reads is told by its creation id (KAFKA-7235). Runs on the session's loop.
 */
final class BrokerWatch<T> {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerWatch.class);

    private final ZkSession session;
    private final String parent;
    private final BiFunction<Integer, ZkNode, Optional<T>> decoder;
    private final Executor afterChange;
    private final Consumer<SortedMap<Integer, T>> onChange;
    private boolean closed;
    private boolean failed;
    private boolean reading;
    private boolean changedMeanwhile;

    /**
     * @param decoder gives nothing for a node that is to be left out
     * @param afterChange runs the read that follows a change, at once or later
     */
    BrokerWatch(
            ZkSession session,
            String parent,
            BiFunction<Integer, ZkNode, Optional<T>> decoder,
            Executor afterChange,
            Consumer<SortedMap<Integer, T>> onChange) {
        this.session = session;
        this.parent = parent;
        this.decoder = decoder;
        this.afterChange = afterChange;
        this.onChange = onChange;
    }

    /** A watch of the registered brokers. */
    static BrokerWatch<BrokerRegistration> ofRegistrations(
            ZkSession session, Executor afterChange, Consumer<SortedMap<Integer, BrokerRegistration>> onChange) {
        return new BrokerWatch<>(session, ZkPaths.BROKER_IDS, BrokerWatch::registration, afterChange, onChange);
    }

    /** Whether the children could not be listed, which ends the watch. */
    boolean hasFailed() {
        return failed;
    }

    /** Begins with a read. */
    void start() {
        read();
    }

    /** Tells nothing any more. */
    void close() {
        closed = true;
    }

    private void changed() {
        if (reading) {
            changedMeanwhile = true;
        } else {
            read();
        }
    }

    private void read() {
        if (closed) {
            return;
        }
        reading = true;
        changedMeanwhile = false;
        session.children(parent, path -> afterChange.execute(this::changed), answer -> {
            List<String> names = answer.value();
            if (answer.isOk() && names != null) {
                readEach(names);
            } else {
                // The owner starts a new watch when the connection is back.
                LOG.warn("cannot list {}: {}", parent, answer.kind());
                failed = true;
            }
        });
    }

    private void readEach(List<String> names) {
        List<Integer> ids = new ArrayList<>();
        for (String name : names) {
            OptionalInt id = ZkPaths.number(name);
            if (id.isPresent()) {
                ids.add(id.getAsInt());
            } else {
                LOG.warn("not a broker id: {}/{}", parent, name);
            }
        }
        SortedMap<Integer, T> values = new TreeMap<>();
        if (ids.isEmpty()) {
            done(values);
            return;
        }
        int last = ids.getLast();
        for (int id : ids) {
            session.get(parent + "/" + id, ZkWatch.NONE, answer -> {
                take(id, answer, values);
                if (id == last) {
                    done(values);
                }
            });
        }
    }

    private void take(int id, ZkResult<ZkNode> answer, SortedMap<Integer, T> values) {
        ZkNode node = answer.value();
        if (answer.isOk() && node != null) {
            decoder.apply(id, node).ifPresent(value -> values.put(id, value));
        }
    }

    private static Optional<BrokerRegistration> registration(int id, ZkNode node) {
        Decoded<BrokerRegistration> registration = ZkCodec.decodeBroker(id, node);
        if (!registration.isOk()) {
            LOG.error("broker {} is treated as not registered: {}", id, registration.problem());
        }
        return Optional.ofNullable(registration.value());
    }

    private void done(SortedMap<Integer, T> values) {
        reading = false;
        if (closed) {
            return;
        }
        if (changedMeanwhile) {
            read();
        } else {
            onChange.accept(values);
        }
    }
}
