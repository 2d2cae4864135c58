package io.tidemark.server.grpc.plain;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.function.Consumer;

/** Makes this broker a member of a queue, for one caller. Lives on the loop of the {@link SubscribePort}, and never blocks. */
public interface QueuePort {
    /** Empty while the broker is starting or stopping. Nothing happens until the worker is started. */
    Optional<Worker> work(Selection selection, Events events);

    /** @param maxBytes of the records of one delivery, which its last record may exceed */
    record Selection(String group, SortedSet<String> topics, String clientId, int maxBytes, Duration ackTimeout) {}

    /** What a caller can say of a record. */
    enum Outcome {
        ACCEPT,
        RELEASE,
        REJECT
    }

    /** @param count includes this delivery */
    record Delivery(TopicPartition partition, LogRecord record, int count, Receipt receipt) {}

    /** Acknowledges one delivery. It keeps none of the record's bytes. */
    interface Receipt {
        /** Calls {@code done} once, later, within a bounded time; with NONE if the outcome is stored. */
        void acknowledge(Outcome outcome, OptionalInt delayMs, Consumer<ErrorCode> done);
    }

    /** One member of a queue. It buffers no records. */
    interface Worker {
        void start();

        /** Allows one call of {@link Events#onDeliveries}; replaces a demand that is not used up. */
        void demand(int maxRecords);

        /** Releases what is not acknowledged. Calls {@code done} within a bounded time, after the callbacks of all acknowledgements. */
        void leave(Runnable done);
    }

    /** Nothing is reported once the worker leaves. */
    interface Events {
        /** Called first without any, when the topics are found. */
        void onDeliveries(List<Delivery> deliveries);

        void onFailure(Plain.Failure failure);
    }
}
