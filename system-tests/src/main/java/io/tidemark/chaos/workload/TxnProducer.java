package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.TxnEvent;
import io.tidemark.chaos.model.TxnEvent.TxnType;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.cli.support.Pause;
import io.tidemark.model.Endpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteBufferSerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** The successive producers of one transactional id. They run one transaction after another and record each outcome. */
public final class TxnProducer implements Runnable {
    private static final long VALUES_PER_ID = 1_000_000_000;
    private static final int MAX_BURST = 4;
    private static final int FETCH_ONE_IN = 5;
    private static final int FIRST_FENCE_EVERY = 10;

    /** A transaction pauses for up to the time of so many records of the ordinary workload. */
    private static final int MAX_PAUSE_RECORDS = 150;

    private final Recording recording;
    private final List<Endpoint> bootstrap;
    private final Login login;
    private final TxnPlan.Client client;
    private final BooleanSupplier stop;
    private final Random random;
    private final List<TopicPartition> partitions;
    private final Map<Integer, Long> lastCommitted = new HashMap<>();
    private @Nullable Producer<String, ByteBuffer> current;
    private Consumer<ByteBuffer, ByteBuffer> group;
    private long nextValue;
    private int drawn;
    private boolean wasFenced;

    private enum Ending {
        COMMIT,
        ABORT,
        /** The producer is closed with its transaction open. */
        CRASH,
        /** A successor starts; then the producer writes on and tries to commit. */
        FENCE,
        /** A successor starts during the commit. */
        RACE,
        /** The commit comes after the transaction's timeout. */
        STALL
    }

    private static final class Transaction {
        final Ending ending;
        final List<Delivery> records = new ArrayList<>();
        long offset = GroupEvent.NONE;
        long endingNanos;
        TxnType outcome = TxnType.ABORTED;
        String error = "";

        Transaction(Ending ending) {
            this.ending = ending;
        }
    }

    /** Called by reflection, because the class may be linked to another Kafka client. */
    public TxnProducer(Recording recording, List<Endpoint> bootstrap, TxnPlan.Client client, BooleanSupplier stop) {
        this.recording = recording;
        this.bootstrap = bootstrap;
        this.login = recording.login(Account.TXN_PRODUCER);
        this.client = client;
        this.stop = stop;
        this.random = new Random(recording.info().seed() + client.name().hashCode());
        this.partitions = TxnReader.partitions(recording);
        this.nextValue = (TxnPlan.PRODUCERS.indexOf(client) + 1) * VALUES_PER_ID;
        this.group = TxnReader.open(login.kafka(KafkaSettings.offsetReader(bootstrap, client.name())));
    }

    @Override
    public void run() {
        try {
            while (!stop.getAsBoolean()) {
                transact(drawEnding());
                if (current != null && random.nextInt(FETCH_ONE_IN) == 0) {
                    fetchOffsets();
                }
            }
            expect(() -> transact(Ending.COMMIT), "cannot commit");
            // This one has no successor, so only its timeout can end it.
            transact(Ending.CRASH);
            expect(this::fetchOffsets, "its group's offsets do not become stable");
        } finally {
            replaceBy(null);
            group.close(Duration.ZERO);
        }
    }

    private Ending drawEnding() {
        // A run needs a fenced producer. With few transactions, chance may give none, or one that a fault spoils.
        if (++drawn % FIRST_FENCE_EVERY == 0 && !wasFenced) {
            return Ending.FENCE;
        }
        int perMille = random.nextInt(1_000);
        if (perMille == 0) {
            return Ending.STALL;
        }
        if (perMille <= 60) {
            return List.of(Ending.CRASH, Ending.FENCE, Ending.RACE).get(perMille % 3);
        }
        return perMille <= 260 ? Ending.ABORT : Ending.COMMIT;
    }

    /** Returns whether it is known to have committed. */
    private boolean transact(Ending ending) {
        if (current == null) {
            replaceBy(initialized(open()));
        }
        Producer<String, ByteBuffer> producer = current;
        if (producer == null) {
            return false;
        }
        Transaction txn = new Transaction(ending);
        long beganNanos = recording.nowNanos();
        try {
            write(producer, txn);
            end(producer, txn);
        } catch (KafkaException | IllegalStateException e) {
            txn.error = ": " + TxnWorkload.describe(e);
            abortOrClose(producer, txn);
        } finally {
            recording.transactional(new TxnEvent(
                    Math.max(beganNanos, txn.endingNanos),
                    client.name(),
                    txn.outcome,
                    txn.offset,
                    txn.records,
                    ending + txn.error));
        }
        // In version 1 a request that timed out can still end or join the next transaction of its epoch (KAFKA-17754).
        if (!client.newest() && recording.nowNanos() - beganNanos >= ProducerClient.REQUEST_TIMEOUT.toNanos()) {
            replaceBy(null);
        }
        return txn.outcome == TxnType.COMMITTED;
    }

    private void write(Producer<String, ByteBuffer> producer, Transaction txn) {
        producer.beginTransaction();
        send(producer, txn);
        if (random.nextBoolean()) {
            txn.offset = nextValue;
            OffsetAndMetadata offset = new OffsetAndMetadata(txn.offset);
            producer.sendOffsetsToTransaction(
                    Map.of(partitions.get(0), offset, partitions.get(1), offset), group.groupMetadata());
        }
        Pause.rest(Workload.pace(recording.info()).multipliedBy(random.nextInt(MAX_PAUSE_RECORDS)));
        send(producer, txn);
    }

    /** Committed records have unique keys. One that must not commit takes such a key, which compaction must ignore. */
    private void send(Producer<String, ByteBuffer> producer, Transaction txn) {
        boolean mayCommit = !Set.of(Ending.ABORT, Ending.CRASH, Ending.FENCE).contains(txn.ending);
        for (int left = random.nextInt(MAX_BURST); left >= 0; left--) {
            int key = random.nextInt(partitions.size());
            long value = nextValue++;
            txn.records.add(new Delivery(key, GroupEvent.NONE, value));
            String recordKey = Long.toString(mayCommit ? value : lastCommitted.getOrDefault(key, value));
            TopicPartition to = partitions.get(key);
            // A send that fails makes the commit fail.
            var _ = producer.send(new ProducerRecord<>(to.topic(), to.partition(), recordKey, Payloads.of(value)));
        }
    }

    private void end(Producer<String, ByteBuffer> producer, Transaction txn) {
        switch (txn.ending) {
            case COMMIT -> commit(producer, txn);
            case ABORT -> producer.abortTransaction();
            case CRASH -> replaceBy(null);
            case FENCE -> fence(producer, txn);
            case RACE -> {
                Producer<String, ByteBuffer> successor = open();
                var started =
                        CompletableFuture.supplyAsync(() -> initialized(successor), task -> new Thread(task).start());
                try {
                    commit(producer, txn);
                } finally {
                    replaceBy(started.join());
                }
            }
            case STALL -> {
                Pause.rest(TxnPlan.TIMEOUT.plusSeconds(2));
                commit(producer, txn);
            }
        }
    }

    private void commit(Producer<String, ByteBuffer> producer, Transaction txn) {
        txn.endingNanos = recording.nowNanos();
        txn.outcome = TxnType.UNKNOWN;
        try {
            producer.commitTransaction();
        } catch (TimeoutException unknown) {
            producer.commitTransaction();
        }
        txn.outcome = TxnType.COMMITTED;
        txn.records.forEach(sent -> lastCommitted.put(sent.key(), sent.value()));
    }

    private void fence(Producer<String, ByteBuffer> zombie, Transaction txn) {
        Producer<String, ByteBuffer> successor = initialized(open());
        try {
            if (successor != null) {
                send(zombie, txn);
                zombie.commitTransaction();
                recording.transactional(client.name(), TxnType.ERROR, "committed after its successor had started");
            }
        } catch (KafkaException e) {
            // A timeout does not show that a broker refused the zombie.
            if (!(e instanceof TimeoutException || e.getCause() instanceof TimeoutException)) {
                wasFenced = true;
                recording.transactional(client.name(), TxnType.FENCED, TxnWorkload.describe(e));
            }
        } finally {
            replaceBy(successor);
        }
    }

    /** An error of a commit proves nothing, because it may be that of a retry. An abort that succeeds does. */
    private void abortOrClose(Producer<String, ByteBuffer> producer, Transaction txn) {
        if (producer.equals(current)) {
            try {
                producer.abortTransaction();
                txn.outcome = TxnType.ABORTED;
            } catch (KafkaException | IllegalStateException e) {
                replaceBy(null);
            }
        }
    }

    private Producer<String, ByteBuffer> open() {
        return new KafkaProducer<>(
                login.kafka(KafkaSettings.transactional(bootstrap, client.name())),
                new StringSerializer(),
                new ByteBufferSerializer());
    }

    /** Null if the coordinator is unavailable, or a delayed request of a predecessor got in the way. */
    private @Nullable Producer<String, ByteBuffer> initialized(Producer<String, ByteBuffer> producer) {
        try {
            producer.initTransactions();
            recording.transactional(client.name(), TxnType.STARTED, "");
            return producer;
        } catch (KafkaException e) {
            producer.close(Duration.ZERO);
            Pause.rest(Duration.ofMillis(200));
            return null;
        }
    }

    /** A close without a timeout sends no abort. */
    private void replaceBy(@Nullable Producer<String, ByteBuffer> successor) {
        if (current != null) {
            current.close(Duration.ZERO);
        }
        current = successor;
    }

    private boolean fetchOffsets() {
        try {
            var found = group.committed(Set.copyOf(partitions.subList(0, 2)), ProducerClient.REQUEST_TIMEOUT);
            for (TopicPartition partition : partitions.subList(0, 2)) {
                OffsetAndMetadata committed = found.get(partition);
                long offset = committed == null ? GroupEvent.NONE : committed.offset();
                recording.transactional(new TxnEvent(
                        recording.nowNanos(), client.name(), TxnType.FETCHED, offset, List.of(), partition.toString()));
            }
            return true;
        } catch (RetriableException unavailable) {
            // Kafka's consumer keeps a request that has timed out, and would give its old response to the next call.
            recording.transactional(client.name(), TxnType.FETCH_FAILED, TxnWorkload.describe(unavailable));
            group.close(Duration.ZERO);
            group = TxnReader.open(login.kafka(KafkaSettings.offsetReader(bootstrap, client.name())));
            return false;
        }
    }

    private void expect(BooleanSupplier step, String otherwise) {
        if (!Pause.until(step, Duration.ofMillis(recording.info().promises().recoveryMs()))) {
            recording.transactional(client.name(), TxnType.STUCK, otherwise);
        }
    }
}
