package io.tidemark.client.typed;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.model.ErrorCode;

/** A deserializer failed on a record; its exception is the cause. {@link TypedConsumer#skip} continues after the record. */
public final class DeserializationException extends TidemarkException {
    private static final long serialVersionUID = 1L;

    private final transient ConsumerRecord record;

    /** The message leaves out that of the cause, which may quote the record. */
    DeserializationException(ConsumerRecord record, String part, Exception cause) {
        super(
                ErrorCode.INVALID_RECORD,
                "cannot deserialize the " + part + " at offset " + record.offset() + " of " + record.partition() + " ("
                        + cause.getClass().getSimpleName()
                        + "); to continue after it, use TypedConsumer.skip or onUnreadable");
        this.record = record;
        initCause(cause);
    }

    /** The record as it is stored. */
    public ConsumerRecord record() {
        return record;
    }
}
