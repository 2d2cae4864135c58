package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.ClusterSettings;
import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Commits decisions to ZooKeeper. Every write is in a multi that first checks the {@link Mandate}, so a deposed
 * controller changes nothing (KAFKA-6082). Runs on the session's loop; the multis of successive calls are pipelined.
 *
 * <p>Each multi also checks the node that was written just before it, so that a refused or lost multi fails the later
 * ones too. ZooKeeper's ordering alone does not ensure that: a request made just after a connection broke is sent on
 * the next connection.
 */
final class StateStore {
    /** Bounds of one multi, well below ZooKeeper's 1 MiB request limit. */
    private static final int MAX_OPERATIONS = 500;

    private static final int MAX_TEXT_CHARS = 400_000;

    private final ZkSession session;
    private final Mandate mandate;
    private final SortedMap<String, String> carried;
    private final WriteEncoder encoder;
    private final SafetyRules rules;
    private final int chrootBytes;

    /**
     * A check that passes only if the latest write was applied; null before the first write, and once its node is
     * deleted.
     */
    private @Nullable ZkOp predecessor;

    /**
     * @param carried by path, the fields that newer versions stored in the loaded nodes; a rewrite keeps them
     */
    StateStore(ZkSession session, Mandate mandate, SortedMap<String, String> carried, ClusterSettings settings) {
        this.rules = settings.rules();
        this.chrootBytes = settings.chrootBytes();
        this.session = session;
        this.mandate = mandate;
        this.carried = new TreeMap<>(carried);
        this.encoder = new WriteEncoder(path -> this.carried.getOrDefault(path, ""));
    }

    enum Outcome {
        COMMITTED,
        /**
         * Refused, or of unknown outcome after a lost response. The term ends, and the state is read from ZooKeeper
         * again.
         */
        OVER
    }

    /** Sends the writes in order; {@code outcome} is called once, after all responses. */
    void commit(List<StateWrite> writes, Consumer<Outcome> outcome) {
        commitParts(atomicParts(writes), outcome);
    }

    /** The same for operations; those of one part share a multi. */
    void commitParts(List<List<ZkOp>> parts, Consumer<Outcome> outcome) {
        List<List<ZkOp>> multis = new ArrayList<>();
        List<ZkOp> current = new ArrayList<>();
        int chars = 0;
        for (List<ZkOp> operations : parts) {
            int more = chars(operations);
            boolean full = current.size() + operations.size() > MAX_OPERATIONS || chars + more > MAX_TEXT_CHARS;
            if (full && !current.isEmpty()) {
                multis.add(current);
                current = new ArrayList<>();
                chars = 0;
            }
            current.addAll(operations);
            chars += more;
        }
        if (!current.isEmpty()) {
            multis.add(current);
        }
        Tally tally = new Tally(multis.size(), outcome);
        multis.forEach(operations -> session.multi(guarded(operations), answer -> tally.count(answer.isOk())));
    }

    private List<List<ZkOp>> atomicParts(List<StateWrite> writes) {
        List<List<ZkOp>> parts = new ArrayList<>();
        for (StateWrite write : writes) {
            if (write instanceof StateWrite.RemoveTopic remove) {
                parts.addAll(TopicRemoval.steps(remove.topic(), encoder, chrootBytes));
            } else if (write instanceof StateWrite.StagePartitions staged) {
                parts.addAll(encoder.steps(staged));
            } else {
                parts.add(encoder.encode(write));
            }
        }
        return parts;
    }

    private List<ZkOp> guarded(List<ZkOp> operations) {
        List<ZkOp> guarded = new ArrayList<>(operations.size() + 1);
        if (predecessor != null) {
            guarded.add(predecessor);
        }
        guarded.addAll(operations);
        operations.forEach(this::remember);
        return rules.keeps(SafetyRule.WRITE_CHECKS_EPOCH) ? mandate.fenced(guarded) : guarded;
    }

    private void remember(ZkOp operation) {
        if (operation instanceof ZkOp.Delete) {
            // A later node at this path must not inherit the carried fields.
            carried.remove(operation.path());
        }
        if (operation instanceof ZkOp.Create) {
            predecessor = new ZkOp.Check(operation.path(), 0);
        } else if (operation instanceof ZkOp.SetData set && set.version() != ZkSession.ANY_VERSION) {
            predecessor = new ZkOp.Check(set.path(), set.version() + 1);
        } else if (predecessor != null && predecessor.path().equals(operation.path())) {
            predecessor = null;
        }
    }

    private int chars(List<ZkOp> operations) {
        int chars = 0;
        for (ZkOp operation : operations) {
            chars += chrootBytes + operation.path().length();
            if (operation instanceof ZkOp.Create create) {
                chars += create.data().length();
            } else if (operation instanceof ZkOp.SetData set) {
                chars += set.data().length();
            }
        }
        return chars;
    }

    /** Reports the outcome once, after the last response. */
    private static final class Tally {
        private final Consumer<Outcome> outcome;
        private int open;
        private boolean failed;

        Tally(int multis, Consumer<Outcome> outcome) {
            this.open = multis;
            this.outcome = outcome;
            if (multis == 0) {
                outcome.accept(Outcome.COMMITTED);
            }
        }

        void count(boolean committed) {
            open--;
            failed |= !committed;
            if (open == 0) {
                outcome.accept(failed ? Outcome.OVER : Outcome.COMMITTED);
            }
        }
    }
}
