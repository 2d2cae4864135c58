package io.tidemark.server.share;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.function.BiConsumer;

/** Writes dead letters with {@code acks=all} and the present time, wherever the target's leader is. Never blocks. */
@FunctionalInterface
public interface DeadLetterWriter {
    /** @param callback gets the error or NONE, and a message; exactly once, within a bounded time, on any thread */
    void write(TopicPartition target, DeadLetter letter, BiConsumer<ErrorCode, String> callback);
}
