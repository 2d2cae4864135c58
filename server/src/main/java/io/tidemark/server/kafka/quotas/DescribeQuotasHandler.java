package io.tidemark.server.kafka.quotas;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages.Component;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages.Entity;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages.Entry;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages.Request;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages.Response;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages.Value;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.QuotaApi;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.Route;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** DescribeClientQuotas. */
final class DescribeQuotasHandler implements Route.Handler<Request, Response> {
    private static final int EXACT = 0;
    private static final int DEFAULT = 1;
    private static final int ANY = 2;

    private final QuotaApi api;

    /** @param name of an exact match, as the request spells it */
    private record Match(Predicate<Part> accepts, @Nullable String name) {}

    DescribeQuotasHandler(QuotaApi api) {
        this.api = api;
    }

    @Override
    public void handle(Request request, Exchange<Response> exchange) {
        List<ClientQuota> all;
        try {
            all = api.describe(exchange.caller());
        } catch (NotAuthorizedException e) {
            exchange.respond(
                    new Response(KafkaError.CLUSTER_AUTHORIZATION_FAILED, e.getMessage(), null),
                    ErrorCode.AUTHORIZATION_FAILED);
            return;
        }
        Map<EntityType, Match> filter = new EnumMap<>(EntityType.class);
        Optional<Response> refusal = readFilter(request.components(), filter);
        if (refusal.isPresent()) {
            exchange.respond(refusal.get(), ErrorCode.INVALID_REQUEST);
            return;
        }
        List<Entry> entries = all.stream()
                .filter(quota -> matches(quota.entity(), filter, request.strict()))
                .map(quota -> entry(quota, filter))
                .toList();
        exchange.respond(new Response(KafkaError.NONE, null, entries), ErrorCode.NONE);
    }

    /** Fills {@code filter}, or returns the response to an invalid one. */
    private static Optional<Response> readFilter(List<Component> components, Map<EntityType, Match> filter) {
        for (Component component : components) {
            EntityType type = EntityType.find(component.entityType()).orElse(null);
            if (type == null) {
                // Kafka takes an unknown type for one of a later version.
                KafkaError error =
                        component.entityType().isEmpty() ? KafkaError.INVALID_REQUEST : KafkaError.UNSUPPORTED_VERSION;
                return Optional.of(new Response(error, EntityType.unknown(component.entityType()), null));
            }
            String name = component.match();
            int matchType = component.matchType();
            if (matchType < EXACT || matchType > ANY || (matchType == EXACT) == (name == null)) {
                return invalid("the match type must be 0 with a name, or 1 or 2 without one");
            }
            Predicate<Part> accepts = matchType == DEFAULT ? Part.DEFAULT::equals : Part::isPresent;
            if (filter.put(type, new Match(name == null ? accepts : exactly(type, name)::equals, name)) != null) {
                return invalid("the filter names the entity type " + type.wireName() + " twice");
            }
        }
        return filter.containsKey(EntityType.IP) && filter.size() > 1
                ? invalid("a filter for an IP address cannot also have a user or a client id")
                : Optional.empty();
    }

    private static Optional<Response> invalid(String message) {
        return Optional.of(new Response(KafkaError.INVALID_REQUEST, message, null));
    }

    private static Part exactly(EntityType type, String name) {
        try {
            return type == EntityType.IP ? Part.address(name) : Part.named(name);
        } catch (IllegalArgumentException e) {
            // As in Kafka, text that is no address is a valid filter, and matches nothing.
            return Part.named(name);
        }
    }

    private static boolean matches(QuotaEntity entity, Map<EntityType, Match> filter, boolean strict) {
        for (EntityType type : EntityType.values()) {
            Match match = filter.get(type);
            Part part = type.partOf(entity);
            if (match == null ? strict && part.isPresent() : !match.accepts().test(part)) {
                return false;
            }
        }
        return true;
    }

    /** Tools look the result up by the entity that they asked for, so an address is spelled as in the filter. */
    private static Entry entry(ClientQuota quota, Map<EntityType, Match> filter) {
        List<Entity> parts = new ArrayList<>();
        for (EntityType type : EntityType.values()) {
            Part part = type.partOf(quota.entity());
            Match match = filter.get(type);
            if (part.isPresent()) {
                String name = match != null && match.name() != null ? match.name() : part.name();
                parts.add(new Entity(type.wireName(), part.equals(Part.DEFAULT) ? null : name));
            }
        }
        return new Entry(
                parts,
                quota.values().entrySet().stream()
                        .map(each -> new Value(each.getKey().key(), each.getValue()))
                        .toList());
    }
}
