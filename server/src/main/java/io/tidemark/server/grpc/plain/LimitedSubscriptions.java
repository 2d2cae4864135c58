package io.tidemark.server.grpc.plain;

import io.tidemark.model.ErrorCode;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.Limit;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Bounds what the subscribers of the plain API hold together. One that stalls keeps a whole batch of each leader, however little credit
 * it gave. At the limit the subscriber that holds most is ended with RESOURCE_EXHAUSTED, and resumes by offset. Lives on the port's loop.
 */
public final class LimitedSubscriptions implements SubscribePort {
    private final SubscribePort port;
    private final Limit limit;
    private final Set<Counted> open = new LinkedHashSet<>();

    public LimitedSubscriptions(SubscribePort port, Limit limit) {
        this.port = port;
        this.limit = limit;
    }

    @Override
    public EventLoop loop() {
        return port.loop();
    }

    @Override
    public Reading open(Plain.Selection selection, ToLongFunction<LogRecord> weigher, Listener listener) {
        Counted counted = new Counted(selection, weigher, listener);
        open.add(counted);
        return counted;
    }

    /** All are counted, because a response of a second leader reaches a subscriber without any event here. */
    private void enforce() {
        open.forEach(Counted::recount);
        while (limit.used() > limit.max()) {
            Counted largest = Collections.max(open, Comparator.comparingLong(each -> each.countedBytes));
            largest.close();
            largest.listener.onFailure(new Plain.Failure(
                    Plain.Failure.Kind.READ,
                    ErrorCode.THROTTLED,
                    ErrorCode.THROTTLED.outcome(),
                    limit.hit(),
                    Plain.About.topic("")));
        }
    }

    private final class Counted implements Reading, Listener {
        private final Listener listener;
        private final Reading reading;
        private long lastWeighedBytes;
        private long countedBytes;

        Counted(Plain.Selection selection, ToLongFunction<LogRecord> weigher, Listener listener) {
            this.listener = listener;
            this.reading = port.open(selection, record -> weighed(weigher.applyAsLong(record)), this);
        }

        private long weighed(long bytes) {
            lastWeighedBytes = bytes;
            return bytes;
        }

        /** The record that was weighed last waits in decompressed form, which may be far larger than its batch. */
        void recount() {
            long batchBytes = reading.heldBytes();
            count(batchBytes == 0 ? 0 : batchBytes + lastWeighedBytes);
        }

        private void count(long bytes) {
            if (bytes != countedBytes) {
                limit.add(bytes - countedBytes);
                countedBytes = bytes;
            }
        }

        @Override
        public void start() {
            reading.start();
        }

        @Override
        public void demand(long bytes) {
            reading.demand(bytes);
        }

        @Override
        public void close() {
            open.remove(this);
            count(0);
            reading.close();
        }

        @Override
        public void onRecords(Plain.Slice slice) {
            listener.onRecords(slice);
            enforce();
        }

        @Override
        public void onTooHeavy(long weightBytes) {
            listener.onTooHeavy(weightBytes);
            enforce();
        }

        @Override
        public void onEnd() {
            listener.onEnd();
        }

        @Override
        public void onFailure(Plain.Failure failure) {
            listener.onFailure(failure);
        }
    }
}
