package io.tidemark.server.api;

import io.tidemark.core.buffer.ReadBudget;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.ReadRefusedException;
import io.tidemark.model.ErrorCode;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps fetch responses within the memory for unsent responses. They get smaller as it fills. When it is full, or others wait for it, a
 * fetch with records drops them, waits in the {@link ResponseQueue} and reads again. If its time ends first, its partitions with records
 * are THROTTLED.
 *
 * <p>That is decided after the read, because a fetch may have waited for records for minutes; for a batch beyond the fetch's limit, before
 * it is read. The decision and the charge are one step, so at most one response exceeds the limit, however many threads read.
 */
final class LimitedFetches implements FetchPort {
    /** The default wait of Kafka's clients. A fetch that gave up sooner than the others would never reach the head of a long queue. */
    static final int MIN_WAIT_MS = 500;

    /** A response takes at most this part of what is free. */
    private static final int PARTS = 4;

    private final FetchPort port;
    private final Limit responseBytes;
    private final ResponseQueue queue;
    private final Clock clock;

    LimitedFetches(FetchPort port, Limit responseBytes, ResponseQueue queue, Clock clock) {
        this.port = port;
        this.responseBytes = responseBytes;
        this.queue = queue;
        this.clock = clock;
    }

    @Override
    public Cancellable fetch(ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> answer) {
        Fetch fetch = new Fetch(request, answer);
        Cancellable firstRead = fetch.read(request.maxWaitMs(), 0);
        return () -> {
            firstRead.cancel();
            fetch.cancel();
        };
    }

    private static ConsumerFetch.Result throttled(ConsumerFetch.Result result, String message) {
        return new ConsumerFetch.Result(
                result.partition(), ErrorCode.THROTTLED, message, -1, -1, ByteBuffer.allocate(0), null, -1, -1);
    }

    /** One request. Its reads follow each other; only a cancellation is concurrent. */
    private final class Fetch {
        private final ConsumerFetch.Request request;
        private final Consumer<List<ConsumerFetch.Result>> answer;
        private final long deadlineNs;

        /** 0 until it has had to wait. */
        private volatile long ticket;

        private volatile boolean cancelled;

        Fetch(ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> answer) {
            this.request = request;
            this.answer = answer;
            this.deadlineNs =
                    clock.monotonicNs() + TimeUnit.MILLISECONDS.toNanos(Math.max(MIN_WAIT_MS, request.maxWaitMs()));
        }

        /** Each read has a lease of its own: the handler may still be releasing that of the last one on another thread. */
        Cancellable read(int maxWaitMs, long reservedBytes) {
            long allowedBytes = Math.max(1, (responseBytes.max() - responseBytes.used()) / PARTS);
            Charge charge = new Charge(reservedBytes);
            ReadLease lease = request.lease().sibling();
            lease.limitBy(charge);
            return port.fetch(
                    new ConsumerFetch.Request(
                            maxWaitMs,
                            request.minBytes(),
                            (int) Math.min(request.maxBytes(), Math.max(allowedBytes, reservedBytes)),
                            request.entries(),
                            request.reader(),
                            lease,
                            request.isolation()),
                    results -> onResults(results, lease, charge));
        }

        void cancel() {
            cancelled = true;
            if (ticket != 0) {
                queue.leave(ticket);
            }
        }

        private void onResults(List<ConsumerFetch.Result> results, ReadLease lease, Charge charge) {
            long sizeBytes = FetchApi.sizeOf(results);
            try {
                if (cancelled) {
                    return;
                }
                if (sizeBytes == 0 ? charge.refusedBytes == 0 : charge.tryRaiseTo(sizeBytes)) {
                    respond(results, lease, charge);
                } else {
                    await(results, charge.refusedBytes);
                }
            } finally {
                // After it has joined the queue, so that what it had reserved does not go to a later fetch.
                charge.release();
            }
        }

        /** The transport takes the charge over with {@link ReadLease#takeCharge}. */
        private void respond(List<ConsumerFetch.Result> results, ReadLease lease, Charge charge) {
            if (charge.refusedBytes > 0) {
                // Room came in the middle of the read, too late for an earlier partition.
                responseBytes.hit();
            }
            request.lease().takeFrom(lease);
            request.lease().limitBy(charge);
            try {
                answer.accept(results);
            } finally {
                request.lease().release();
            }
        }

        private void await(List<ConsumerFetch.Result> results, long neededBytes) {
            String message = responseBytes.refusal();
            List<ConsumerFetch.Result> withoutRecords = results.stream()
                    .map(result -> result.sizeBytes() > 0 ? throttled(result, message) : result)
                    .toList();
            if (ticket == 0) {
                ticket = queue.nextTicket();
            }
            queue.join(new ResponseQueue.Waiter(
                    ticket, neededBytes, deadlineNs, () -> readAgain(neededBytes), () -> giveUp(withoutRecords)));
            if (cancelled) {
                queue.leave(ticket);
            }
        }

        /** This read is never cancelled, because its result must come to release the reservation. */
        private void readAgain(long reservedBytes) {
            if (cancelled) {
                responseBytes.add(-reservedBytes);
            } else {
                read(0, reservedBytes);
            }
        }

        private void giveUp(List<ConsumerFetch.Result> withoutRecords) {
            if (!cancelled) {
                responseBytes.hit();
                answer.accept(withoutRecords);
            }
        }
    }

    /** What one read holds of the limit. Used by the thread that reads. */
    private final class Charge implements ReadBudget {
        private final boolean hasWaited;
        private long bytes;
        private boolean admitted;

        /** The largest size that was refused. */
        private long refusedBytes;

        Charge(long reservedBytes) {
            this.hasWaited = reservedBytes > 0;
            this.bytes = reservedBytes;
        }

        /** Once admitted, a read is not refused, or its own charge could refuse it for good. */
        boolean tryRaiseTo(long sizeBytes) {
            long growth = Math.max(0, sizeBytes - bytes);
            if (admitted || growth == 0) {
                responseBytes.add(growth);
            } else if (!(hasWaited || queue.size() == 0) || !responseBytes.addUnlessFull(growth)) {
                refusedBytes = Math.max(refusedBytes, sizeBytes);
                return false;
            }
            admitted = true;
            bytes += growth;
            return true;
        }

        @Override
        public void charge(int sizeBytes) {
            if (!tryRaiseTo(sizeBytes)) {
                throw new ReadRefusedException(responseBytes.refusal());
            }
        }

        @Override
        public long handOver() {
            long charged = bytes;
            bytes = 0;
            admitted = false;
            return charged;
        }

        @Override
        public void release() {
            if (bytes > 0) {
                responseBytes.add(-handOver());
            }
        }
    }
}
