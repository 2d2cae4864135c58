package io.tidemark.server.kafka.quotas;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AlterClientQuotasMessages.Entity;
import io.tidemark.kafka.wire.messages.AlterClientQuotasMessages.Entry;
import io.tidemark.kafka.wire.messages.AlterClientQuotasMessages.Op;
import io.tidemark.kafka.wire.messages.AlterClientQuotasMessages.Request;
import io.tidemark.kafka.wire.messages.AlterClientQuotasMessages.Response;
import io.tidemark.kafka.wire.messages.AlterClientQuotasMessages.Result;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.QuotaApi;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.common.AdminErrors;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** AlterClientQuotas. The changes of one entity succeed or fail together, and an invalid entity does not affect the others. */
final class AlterQuotasHandler implements Route.Handler<Request, Response> {
    private final QuotaApi api;

    AlterQuotasHandler(QuotaApi api) {
        this.api = api;
    }

    @Override
    public void handle(Request request, Exchange<Response> exchange) {
        try {
            api.authorizeAlter(exchange.caller());
            alter(request, exchange);
        } catch (NotAuthorizedException e) {
            exchange.respond(
                    new Response(results(request.entries(), ErrorCode.AUTHORIZATION_FAILED, e.getMessage())),
                    ErrorCode.AUTHORIZATION_FAILED);
        }
    }

    private void alter(Request request, Exchange<Response> exchange) throws NotAuthorizedException {
        Map<Set<Entity>, List<Entry>> byEntity = new LinkedHashMap<>();
        for (Entry entry : request.entries()) {
            byEntity.computeIfAbsent(new HashSet<>(entry.entity()), first -> new ArrayList<>())
                    .add(entry);
        }
        List<Result> results = new ArrayList<>();
        List<Entry> valid = new ArrayList<>();
        List<QuotaChange> changes = new ArrayList<>();
        for (List<Entry> same : byEntity.values()) {
            Entry entry = same.getFirst();
            try {
                require(same.size() == 1, "the request names this entity twice");
                changes.add(change(entry));
                valid.add(entry);
            } catch (IllegalArgumentException e) {
                results.add(new Result(KafkaError.INVALID_REQUEST, e.getMessage(), entry.entity()));
            }
        }
        ErrorCode invalid = results.isEmpty() ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
        if (changes.isEmpty()) {
            exchange.respond(new Response(results), invalid);
            return;
        }
        api.alter(exchange.caller(), changes, request.validateOnly(), outcome -> {
            boolean done = outcome.error() == ErrorCode.NONE;
            results.addAll(results(valid, outcome.error(), done ? null : outcome.message()));
            exchange.respond(new Response(results), done ? invalid : outcome.error());
        });
    }

    private static List<Result> results(List<Entry> entries, ErrorCode error, @Nullable String message) {
        return entries.stream()
                .map(entry -> new Result(AdminErrors.ofCluster(error), message, entry.entity()))
                .toList();
    }

    private static QuotaChange change(Entry entry) {
        QuotaEntity entity = entity(entry.entity());
        Map<QuotaKey, Double> set = new EnumMap<>(QuotaKey.class);
        Set<QuotaKey> remove = EnumSet.noneOf(QuotaKey.class);
        Set<String> keys = new HashSet<>();
        for (Op op : entry.ops()) {
            require(keys.add(op.key()), "the request changes a quota of this entity twice");
            if (op.remove()) {
                // As in Kafka, removing an unknown key does nothing.
                QuotaKey.find(op.key()).ifPresent(remove::add);
            } else {
                set.put(QuotaKey.parse(op.key()), op.value());
            }
        }
        return new QuotaChange(entity, set, remove);
    }

    private static QuotaEntity entity(List<Entity> given) {
        Map<EntityType, Part> parts = new EnumMap<>(EntityType.class);
        for (Entity each : given) {
            EntityType type = EntityType.find(each.entityType())
                    .orElseThrow(() -> new IllegalArgumentException(EntityType.unknown(each.entityType())));
            String name = each.entityName();
            require(
                    parts.put(type, name == null ? Part.DEFAULT : Part.named(name)) == null,
                    "the entity has the type " + type.wireName() + " twice");
        }
        return new QuotaEntity(
                parts.getOrDefault(EntityType.USER, Part.ABSENT),
                parts.getOrDefault(EntityType.CLIENT_ID, Part.ABSENT),
                parts.getOrDefault(EntityType.IP, Part.ABSENT));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
