package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** AlterClientQuotas: sets and removes the quotas of users, client ids and addresses. */
public final class AlterClientQuotasMessages {
    public static final Api<Request, Response> API =
            new Codec<>(49, "AlterClientQuotas", 0, 1, 1, Request::read, Response::write);

    private AlterClientQuotasMessages() {}

    /** The entries succeed or fail separately. */
    public record Request(List<Entry> entries, boolean validateOnly) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Entry::read), in.bool());
        }
    }

    /** The changes of one entity. */
    public record Entry(List<Entity> entity, List<Op> ops) {
        private static Entry read(WireReader in) {
            return new Entry(in.structs(Entity::read), in.structs(Op::read));
        }
    }

    /** One part of an entity; the name is null for the default. */
    public record Entity(String entityType, @Nullable String entityName) {
        private static Entity read(WireReader in) {
            return new Entity(in.string(), in.nullableString());
        }

        private void write(WireWriter out) {
            out.string(entityType).nullableString(entityName);
        }
    }

    /** The value of a removal is ignored. */
    public record Op(String key, double value, boolean remove) {
        private static Op read(WireReader in) {
            return new Op(in.string(), Double.longBitsToDouble(in.int64()), in.bool());
        }
    }

    /** One result for each entity. */
    public record Response(List<Result> entries) {
        private void write(WireWriter out) {
            out.throttleTime().structs(entries, Result::write);
        }
    }

    /** Clients look a result up by its entity, so that is spelled as in the request. */
    public record Result(KafkaError errorCode, @Nullable String errorMessage, List<Entity> entity) {
        private void write(WireWriter out) {
            out.error(errorCode).nullableString(errorMessage).structs(entity, Entity::write);
        }
    }
}
