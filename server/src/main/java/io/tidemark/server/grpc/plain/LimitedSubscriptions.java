package io.tidemark.server.grpc.plain;

import io.tidemark.model.ErrorCode;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.Limit;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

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
        Counted counted = new Counted(weigher, listener);
        return counted.of(port.open(selection, counted::weigh, counted));
    }

    /** Counts the readings of group members against the same limit. */
    public GroupPort limit(GroupPort groups) {
        return (selection, weigher, records, events) -> {
            Counted counted = new Counted(weigher, records);
            return groups.join(selection, counted::weigh, counted, events)
                    .map(joining -> new GroupPort.Joining(counted.of(joining.reading()), joining.member()));
        };
    }

    /** All are counted, because a response of a second leader reaches a subscriber without any event here. */
    private void enforce() {
        open.forEach(Counted::recount);
        while (limit.used() > limit.max()) {
            Counted largest = Collections.max(open, Comparator.comparingLong(each -> each.countedBytes));
            largest.close();
            largest.listener.onFailure(Plain.Failure.read(ErrorCode.THROTTLED, limit.hit()));
        }
    }

    private final class Counted implements Reading, Listener {
        private final Listener listener;
        private final ToLongFunction<LogRecord> weigher;
        private @Nullable Reading reading;
        private long lastWeighedBytes;
        private long countedBytes;

        Counted(ToLongFunction<LogRecord> weigher, Listener listener) {
            this.weigher = weigher;
            this.listener = listener;
        }

        /** Begins to count the reading, which has this as its weigher and its listener. */
        Counted of(Reading opened) {
            reading = opened;
            open.add(this);
            return this;
        }

        private Reading reading() {
            return Objects.requireNonNull(reading);
        }

        long weigh(LogRecord record) {
            lastWeighedBytes = weigher.applyAsLong(record);
            return lastWeighedBytes;
        }

        /** The record that was weighed last waits in decompressed form, which may be far larger than its batch. */
        void recount() {
            long batchBytes = reading().heldBytes();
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
            reading().start();
        }

        @Override
        public void demand(long bytes) {
            reading().demand(bytes);
        }

        @Override
        public void close() {
            open.remove(this);
            count(0);
            reading().close();
        }

        @Override
        public void onRecords(Plain.Slice slice) {
            listener.onRecords(slice);
            enforce();
        }

        @Override
        public void onSkipped(Plain.Slice slice) {
            listener.onSkipped(slice);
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
