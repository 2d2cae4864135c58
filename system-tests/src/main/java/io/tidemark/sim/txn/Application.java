package io.tidemark.sim.txn;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.plan.TxnClientPlan;
import io.tidemark.sim.txn.TxnProducer.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * One process that runs transactions of a few records, and commits most of them. Now and then it dies, stalls beyond its timeout, aborts
 * without waiting for its sends, or goes on as a zombie beside its successor. With offsets, each record stands for one record of the input,
 * and each transaction begins at the group's stable offset.
 */
final class Application {
    private static final int KEYS = 4;
    private static final int LONGEST_PAUSE_MS = 60;
    private static final int LONGEST_THOUGHT_MS = 20;
    private static final Duration SLOW_SEND = Duration.ofMillis(50);

    private final TxnClient client;
    private final Session session;
    private final TxnProducer producer;
    private final Supervisor supervisor;
    private final SeededRandomness random;

    /** Starts the processes of one transactional id. */
    interface Supervisor {
        /** Starts the next process, unless this one already has a successor. */
        void replace();

        /** Whether no transaction is to begin any more. */
        boolean isStopping();
    }

    Application(TxnClient client, Session session, Supervisor supervisor) {
        this.client = client;
        this.session = session;
        this.supervisor = supervisor;
        this.random = client.random;
        this.producer = session.plan.protocol() == TxnClientPlan.Protocol.NATIVE
                ? new NativeProducer(client, session)
                : new KafkaProducer(client, session);
    }

    void start() {
        client.note(() -> "starts");
        producer.init(orDie(() -> {
            client.ledger.initialized(session);
            next();
        }));
    }

    private Consumer<Outcome> orDie(Runnable then) {
        return outcome -> {
            if (outcome == Outcome.DONE) {
                then.run();
            } else {
                die();
            }
        };
    }

    private void die() {
        client.note(() -> "dies");
        client.life.die();
        supervisor.replace();
    }

    private void next() {
        client.afterAtMost(LONGEST_PAUSE_MS, () -> {
            if (!supervisor.isStopping()) {
                Transaction transaction = client.ledger.begin(session);
                producer.begin(transaction, orDie(() -> consume(transaction)));
            }
        });
    }

    private void consume(Transaction transaction) {
        if (!session.plan.commitsOffsets()) {
            write(transaction);
            return;
        }
        client.fetchOffset(session.id(), true, result -> {
            Long offset = result.value();
            if (offset != null) {
                transaction.inputFrom = offset;
                transaction.inputTo = offset;
                write(transaction);
            } else if (!supervisor.isStopping()) {
                client.afterAtMost(LONGEST_PAUSE_MS, () -> consume(transaction));
            }
        });
    }

    private void write(Transaction transaction) {
        List<Transaction.Write> writes = new ArrayList<>();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            writes.add(transaction.write(random.pick(List.of(TxnTopic.values())), "k" + random.nextInt(KEYS)));
        }
        client.note(() -> "sends "
                + writes.stream()
                        .map(write -> write.value() + " to " + write.topic().text())
                        .toList());
        AtomicBoolean isSent = new AtomicBoolean();
        producer.send(transaction, writes, orAbort(transaction, () -> {
            isSent.set(true);
            client.afterAtMost(LONGEST_THOUGHT_MS, () -> afterWrite(transaction));
        }));
        // Giving up on a slow send lets the abort's marker overtake the batch.
        client.after(SLOW_SEND, () -> {
            if (!isSent.get() && random.oneIn(2)) {
                end(transaction, false);
            }
        });
        if (random.oneIn(12)) {
            client.afterAtMost(random.oneIn(2) ? 2 : LONGEST_THOUGHT_MS, () -> end(transaction, false));
        }
    }

    private Consumer<Outcome> orAbort(Transaction transaction, Runnable then) {
        return outcome -> {
            if (outcome == Outcome.DONE) {
                then.run();
            } else {
                end(transaction, false);
            }
        };
    }

    private void afterWrite(Transaction transaction) {
        if (transaction.isEndRequested) {
            return;
        }
        if (random.oneIn(3)) {
            write(transaction);
        } else if (session.plan.commitsOffsets()) {
            transaction.inputTo = transaction.inputFrom + transaction.writes.size();
            producer.sendOffset(transaction, orAbort(transaction, () -> decide(transaction)));
        } else {
            decide(transaction);
        }
    }

    private void decide(Transaction transaction) {
        if (session.plan.commitsOffsets() && random.oneIn(4)) {
            client.fetchOffset(session.id(), random.oneIn(2), result -> {});
        }
        switch (random.nextInt(40)) {
            case 0 -> die();
            case 1 ->
                client.after(
                        Duration.ofMillis(session.plan.timeoutMs()
                                - LONGEST_THOUGHT_MS
                                + (long) random.nextInt(LONGEST_PAUSE_MS)),
                        () -> end(transaction, true));
            case 2, 3 -> {
                supervisor.replace();
                client.afterAtMost(2 * LONGEST_PAUSE_MS, () -> end(transaction, true));
            }
            default -> end(transaction, !random.oneIn(8));
        }
    }

    private void end(Transaction transaction, boolean commit) {
        if (!transaction.isEndRequested) {
            requestEnd(transaction, commit);
        }
    }

    private void requestEnd(Transaction transaction, boolean commit) {
        client.ledger.ending(transaction, commit);
        producer.end(transaction, commit, outcome -> {
            client.note(() -> (commit ? "commit" : "abort") + " of " + transaction + ": " + outcome);
            client.ledger.ended(transaction, commit, outcome);
            if (commit && mayAbortAfter(outcome)) {
                requestEnd(transaction, false);
            } else {
                next();
            }
        });
    }

    /** In version 1 the abort could end a transaction that a delayed Add has begun, and say nothing about this one. */
    private boolean mayAbortAfter(Outcome commit) {
        return switch (session.plan.protocol()) {
            case V1 -> false;
            case V2 -> commit != Outcome.DONE;
            case NATIVE -> commit == Outcome.FAILED;
        };
    }
}
