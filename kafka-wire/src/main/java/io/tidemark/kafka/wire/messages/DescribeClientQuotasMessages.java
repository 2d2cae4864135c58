package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeClientQuotas: lists the quotas of users, client ids and addresses. */
public final class DescribeClientQuotasMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    48, "DescribeClientQuotas", 0, 1, 1, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeClientQuotasMessages() {}

    /** A filter; if it is strict, entities with other types than its components' do not match. */
    public record Request(List<Component> components, boolean strict) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Component::read), in.bool());
        }

        private void write(WireWriter out) {
            out.structs(components, Component::write).bool(strict);
        }
    }

    /** The match type is 0 for the exact name, 1 for the default entity and 2 for any name. */
    public record Component(
            String entityType, int matchType, @Nullable String match) {
        private static Component read(WireReader in) {
            return new Component(in.string(), in.int8(), in.nullableString());
        }

        private void write(WireWriter out) {
            out.string(entityType).int8(matchType).nullableString(match);
        }
    }

    /** The entries are null if there is an error. */
    public record Response(
            KafkaError errorCode,
            @Nullable String errorMessage,
            @Nullable List<Entry> entries) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).nullableString(errorMessage).nullableStructs(entries, Entry::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.error(), in.nullableString(), in.nullableStructs(Entry::read));
        }
    }

    /** The quotas of one entity. */
    public record Entry(List<Entity> entity, List<Value> values) {
        private void write(WireWriter out) {
            out.structs(entity, Entity::write).structs(values, Value::write);
        }

        private static Entry read(WireReader in) {
            return new Entry(in.structs(Entity::read), in.structs(Value::read));
        }
    }

    /** One part of an entity; the name is null for the default. */
    public record Entity(String entityType, @Nullable String entityName) {
        private void write(WireWriter out) {
            out.string(entityType).nullableString(entityName);
        }

        private static Entity read(WireReader in) {
            return new Entity(in.string(), in.nullableString());
        }
    }

    /** One quota. */
    public record Value(String key, double value) {
        private void write(WireWriter out) {
            out.string(key).int64(Double.doubleToLongBits(value));
        }

        private static Value read(WireReader in) {
            return new Value(in.string(), Double.longBitsToDouble(in.int64()));
        }
    }
}
