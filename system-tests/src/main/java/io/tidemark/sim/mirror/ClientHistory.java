package io.tidemark.sim.mirror;

import io.tidemark.history.Phase;
import io.tidemark.model.Acks;
import io.tidemark.model.Isolation;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.excuse.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the producers of a mirrored topic were told, in either cluster, and what the mirror's consumers got. */
final class ClientHistory {
    private final List<Write> writes = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private final SortedSet<String> writtenOff = new TreeSet<>();
    private long events;
    private int processes;

    /** One batch, with all attempts at it. */
    static final class Write {
        final int process;
        final int partition;
        final ProducedBatch batch;
        final Acks acks;
        final long invokedAt;
        long completedAt;

        /** -1 unless all replicas have acknowledged it. */
        long baseOffset = -1;

        /** In a transaction it is unknown until a marker is acknowledged. */
        Phase outcome = Phase.INFO;

        private Write(Writer writer, ProducedBatch batch, long invokedAt) {
            this.process = writer.process;
            this.partition = writer.partition;
            this.batch = batch;
            this.acks = writer.acks;
            this.invokedAt = invokedAt;
            this.completedAt = invokedAt + 1;
        }

        boolean isTransactional() {
            return batch.kind() == ProducedBatch.Kind.TRANSACTIONAL;
        }
    }

    /** One poll. Those of one process continue each other. */
    record Read(int process, int partition, Isolation isolation, List<RecordMark> records, long at) {}

    /** A producer, for as long as it keeps its id. It has one batch under way at a time. */
    final class Writer {
        private final int process = newProcess();
        private final int partition;
        private final Acks acks;
        private final List<Write> inTransaction = new ArrayList<>();
        private final SortedSet<ProducedBatch.Kind> triedMarkers = new TreeSet<>();
        private @Nullable Write last;

        private Writer(int partition, Acks acks) {
            this.partition = partition;
            this.acks = acks;
        }

        /** One attempt. */
        void produce(Writable target, ProducedBatch batch, Consumer<Writable.Outcome> callback) {
            Consumer<Writable.Reply> record = batch.isMarker() ? beginMarker(batch.kind()) : begin(batch);
            target.produce(partition, batch, acks, record.andThen(reply -> callback.accept(reply.outcome())));
        }

        private Consumer<Writable.Reply> begin(ProducedBatch batch) {
            Write write = last != null && last.batch.equals(batch) ? last : add(batch);
            return reply -> {
                write.completedAt = tick();
                if (reply.outcome() == Writable.Outcome.ACKNOWLEDGED && acks == Acks.ALL) {
                    write.baseOffset = reply.baseOffset();
                    write.outcome = write.isTransactional() ? Phase.INFO : Phase.OK;
                }
            };
        }

        private Write add(ProducedBatch batch) {
            Write write = new Write(this, batch, tick());
            last = write;
            writes.add(write);
            if (write.isTransactional()) {
                inTransaction.add(write);
            }
            return write;
        }

        private Consumer<Writable.Reply> beginMarker(ProducedBatch.Kind kind) {
            triedMarkers.add(kind);
            return reply -> {
                if (reply.outcome() == Writable.Outcome.ACKNOWLEDGED) {
                    // An abort says nothing if a commit before it may have arrived.
                    Phase told = kind == ProducedBatch.Kind.COMMIT ? Phase.OK : Phase.FAIL;
                    inTransaction.forEach(write -> write.outcome = triedMarkers.size() == 1 ? told : Phase.INFO);
                    inTransaction.clear();
                    triedMarkers.clear();
                }
            };
        }
    }

    /** A consumer of one mirror. */
    final class Reader {
        private final CopiedLog log;
        private final Isolation isolation;

        /** What the current process has got. */
        private final List<RecordMark> got = new ArrayList<>();

        private int process;
        private long next = -1;

        private Reader(CopiedLog log, Isolation isolation) {
            this.log = log;
            this.isolation = isolation;
        }

        /** The application has set the position. */
        void onSeek() {
            next = -1;
        }

        void onPoll(List<RecordMark> records) {
            if (records.isEmpty()) {
                return;
            }
            if (next < 0 || mayHaveLostItsPlace(records.getFirst().offset())) {
                process = newProcess();
                got.clear();
            }
            got.addAll(records);
            reads.add(new Read(process, log.partition().partition(), isolation, List.copyOf(records), tick()));
            next = records.getLast().offset() + 1;
        }

        /**
         * One that has gone back may have passed any number of offsets without records before. One that goes on at the next offset has
         * still missed the records that have replaced those it got.
         */
        private boolean mayHaveLostItsPlace(long offset) {
            boolean isBehindLoss = !log.isSoundPosition(offset < next ? Long.MAX_VALUE : offset);
            return log.excuses(Excuse.POLL_BEHIND_LOSS, isBehindLoss && (offset != next || log.hasReplacedAny(got)));
        }
    }

    Writer newWriter(int partition, Acks acks) {
        return new Writer(partition, acks);
    }

    Reader newReader(CopiedLog log, Isolation isolation) {
        return new Reader(log, isolation);
    }

    /**
     * Throws unless the history of that partition is valid without the records that may be gone. Those stay out of later verdicts.
     *
     * @param finalRead with read_committed, from the log start on
     */
    void judge(MissingRecords missing, List<RecordMark> finalRead, Counts counts) {
        int partition = missing.log().partition().partition();
        // Leaves room for the assignment.
        var _ = tick();
        reads.add(new Read(newProcess(), partition, Isolation.READ_COMMITTED, List.copyOf(finalRead), tick()));
        PartitionHistory history = new PartitionHistory(
                writes.stream().filter(write -> write.partition == partition).toList(),
                reads.stream().filter(read -> read.partition() == partition).toList(),
                missing);
        history.writeOff(writtenOff, counts);
        history.requireValid();
    }

    private int newProcess() {
        return processes++;
    }

    /** The index of an event. The next one is free for the end of its operation. */
    private long tick() {
        events += 2;
        return events;
    }
}
