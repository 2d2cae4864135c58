package io.tidemark.server.boot;

import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.grpc.plain.Plain;
import io.tidemark.server.grpc.plain.PublishPort;
import io.tidemark.server.share.DeadLetter;
import io.tidemark.server.share.DeadLetterWriter;
import java.util.function.BiConsumer;

/** Writes dead letters with the producer of the plain API. */
record PublishedDeadLetters(PublishPort publishes) implements DeadLetterWriter {
    @Override
    public void write(TopicPartition target, DeadLetter letter, BiConsumer<ErrorCode, String> callback) {
        Plain.Publication publication = new Plain.Publication(
                target.topic(), target.partition(), letter.key(), letter.value(), letter.headers(), null, Acks.ALL);
        publishes.publish(publication, outcome -> {
            if (outcome instanceof Plain.Outcome.Refused refused) {
                callback.accept(refused.failure().error(), refused.failure().message());
            } else {
                callback.accept(ErrorCode.NONE, "");
            }
        });
    }
}
