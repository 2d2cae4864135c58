package io.tidemark.mapping;

import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import io.tidemark.wire.v1.AlterQuotasRequest;
import io.tidemark.wire.v1.DescribeUsageResponse;
import io.tidemark.wire.v1.QuotaEntry;
import io.tidemark.wire.v1.QuotaSubject;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The messages of {@code quotas.proto}. What reads one throws {@link IllegalArgumentException} if it is malformed. */
public final class QuotaMapper {
    private QuotaMapper() {}

    /** The entries of a response. */
    public static List<QuotaEntry> toWire(List<ClientQuota> quotas) {
        return quotas.stream()
                .map(quota -> QuotaEntry.newBuilder()
                        .setEntity(subject(quota.entity()))
                        .putAllValues(QuotaKey.byName(quota.values()))
                        .build())
                .toList();
    }

    /** Without the keys of a later release. */
    public static List<ClientQuota> quotas(List<QuotaEntry> entries) {
        return entries.stream().map(QuotaMapper::quota).toList();
    }

    private static ClientQuota quota(QuotaEntry entry) {
        Map<QuotaKey, Double> values = new EnumMap<>(QuotaKey.class);
        entry.getValuesMap().forEach((name, value) -> QuotaKey.find(name).ifPresent(key -> values.put(key, value)));
        return new ClientQuota(entity(entry.getEntity()), values);
    }

    /** The request for these changes. */
    public static AlterQuotasRequest request(List<QuotaChange> changes, boolean validateOnly) {
        AlterQuotasRequest.Builder request = AlterQuotasRequest.newBuilder().setValidateOnly(validateOnly);
        for (QuotaChange change : changes) {
            request.addChanges(AlterQuotasRequest.Change.newBuilder()
                    .setEntity(subject(change.entity()))
                    .putAllSet(QuotaKey.byName(change.set()))
                    .addAllRemove(change.remove().stream().map(QuotaKey::key).toList()));
        }
        return request.build();
    }

    /** An unknown key is an error. */
    public static List<QuotaChange> changes(AlterQuotasRequest request) {
        return request.getChangesList().stream().map(QuotaMapper::change).toList();
    }

    private static QuotaChange change(AlterQuotasRequest.Change change) {
        Map<QuotaKey, Double> set = new EnumMap<>(QuotaKey.class);
        change.getSetMap().forEach((name, value) -> set.put(QuotaKey.parse(name), value));
        return new QuotaChange(
                entity(change.getEntity()),
                set,
                change.getRemoveList().stream().map(QuotaKey::parse).collect(Collectors.toSet()));
    }

    /** The response with this usage. */
    public static DescribeUsageResponse response(BrokerUsage usage) {
        DescribeUsageResponse.Builder response =
                DescribeUsageResponse.newBuilder().setOmitted(usage.omitted());
        for (ClientUsage client : usage.clients()) {
            response.addClients(DescribeUsageResponse.Client.newBuilder()
                    .setUser(client.user())
                    .setHost(client.host())
                    .setClientId(client.clientId())
                    .setBytesInPerSecond(client.bytesInPerSecond())
                    .setBytesOutPerSecond(client.bytesOutPerSecond())
                    .setRequestsPerSecond(client.requestsPerSecond())
                    .setRequestPercentage(client.requestPercentage())
                    .setThrottledPercentage(client.throttledPercentage())
                    .addAllThrottledBy(client.throttledBy()));
        }
        return response.build();
    }

    /** The usage in this response. */
    public static BrokerUsage usage(DescribeUsageResponse response) {
        return new BrokerUsage(
                response.getClientsList().stream()
                        .map(client -> new ClientUsage(
                                client.getUser(),
                                client.getHost(),
                                client.getClientId(),
                                client.getBytesInPerSecond(),
                                client.getBytesOutPerSecond(),
                                client.getRequestsPerSecond(),
                                client.getRequestPercentage(),
                                client.getThrottledPercentage(),
                                client.getThrottledByList()))
                        .toList(),
                response.getOmitted());
    }

    private static QuotaSubject subject(QuotaEntity entity) {
        QuotaSubject.Builder subject = QuotaSubject.newBuilder();
        if (entity.user().isPresent()) {
            subject.setUser(present(entity.user()));
        }
        if (entity.clientId().isPresent()) {
            subject.setClientId(present(entity.clientId()));
        }
        if (entity.ip().isPresent()) {
            subject.setIp(present(entity.ip()));
        }
        return subject.build();
    }

    private static QuotaSubject.Part.Builder present(Part part) {
        QuotaSubject.Part.Builder wire = QuotaSubject.Part.newBuilder();
        return part.kind() == Part.Kind.DEFAULT ? wire.setIsDefault(true) : wire.setName(part.name());
    }

    private static QuotaEntity entity(QuotaSubject subject) {
        return new QuotaEntity(
                subject.hasUser() ? part(subject.getUser()) : Part.ABSENT,
                subject.hasClientId() ? part(subject.getClientId()) : Part.ABSENT,
                subject.hasIp() ? part(subject.getIp()) : Part.ABSENT);
    }

    private static Part part(QuotaSubject.Part wire) {
        return wire.getIsDefault() ? Part.DEFAULT : Part.named(wire.getName());
    }
}
