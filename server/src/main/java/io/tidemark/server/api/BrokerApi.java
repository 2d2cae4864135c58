package io.tidemark.server.api;

/** Everything that clients can ask of this broker. Built once and shared by all listeners. Thread-safe; never blocks. */
public record BrokerApi(
        ProduceApi produce,
        FetchApi fetch,
        OffsetsApi offsets,
        MetadataApi metadata,
        AdminApi admin,
        SettingsApi settings,
        AclApi acls,
        UserApi users,
        QuotaApi quotas,
        GroupApi groups,
        LagApi lag,
        TransactionApi transactions,
        HealthApi health) {}
