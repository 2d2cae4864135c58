package io.tidemark.server.kafka.quotas;

import io.tidemark.model.QuotaEntity;
import io.tidemark.text.internal.Escapes;
import java.util.Optional;
import java.util.stream.Stream;

/** The parts of a {@link QuotaEntity}, as Kafka's protocol names them. */
enum EntityType {
    USER("user"),
    CLIENT_ID("client-id"),
    IP("ip");

    private final String wireName;

    EntityType(String wireName) {
        this.wireName = wireName;
    }

    static Optional<EntityType> find(String wireName) {
        return Stream.of(values())
                .filter(type -> type.wireName.equals(wireName))
                .findFirst();
    }

    /** The error message for a name that {@link #find} does not know. */
    static String unknown(String wireName) {
        return "unknown entity type \"" + Escapes.masked(wireName, 60) + "\"; use user, client-id or ip";
    }

    String wireName() {
        return wireName;
    }

    QuotaEntity.Part partOf(QuotaEntity entity) {
        return switch (this) {
            case USER -> entity.user();
            case CLIENT_ID -> entity.clientId();
            case IP -> entity.ip();
        };
    }
}
