package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.ApiVersion;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.FinalizedFeature;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.Response;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.SupportedFeature;
import io.tidemark.model.StorageFormat;
import java.util.List;

/** The features that ApiVersions reports (KIP-584). The cluster uses the highest level of each. */
final class Features {
    /** Level 1 is the consumer protocol of KIP-848. */
    private static final SupportedFeature GROUPS = new SupportedFeature("group.version", 0, 1);

    /** From level 2, Java's producer uses the second version of KIP-890. */
    private static final SupportedFeature TRANSACTIONS = new SupportedFeature("transaction.version", 2, 2);

    /** Level 1 is the queues of KIP-932, and level 2 adds their dead-letter topics. */
    private static final SupportedFeature QUEUES = new SupportedFeature("share.version", 0, 2);

    /** Older clients fail on a supported level of 0, so such a feature is only listed as finalized (KAFKA-17492). */
    private static final int FIRST_VERSION_WITH_LEVEL_0 = 4;

    // Clients keep the features of the greatest epoch. Brokers of the previous release report transactions alone, in
    // epoch 1.
    private static final long EPOCH_WITHOUT_TRANSACTIONS = 0;
    private static final long EPOCH_WITH_TRANSACTIONS = 2;
    private static final long EPOCH_WITH_QUEUES = 3;

    private Features() {}

    /**
     * @param version of the request
     * @param format the cluster's storage format
     */
    static Response response(List<ApiVersion> apis, int version, int format) {
        if (format >= StorageFormat.QUEUES) {
            return response(apis, version, EPOCH_WITH_QUEUES, List.of(GROUPS, QUEUES, TRANSACTIONS));
        }
        return format >= StorageFormat.TRANSACTIONS
                ? response(apis, version, EPOCH_WITH_TRANSACTIONS, List.of(GROUPS, TRANSACTIONS))
                : response(apis, version, EPOCH_WITHOUT_TRANSACTIONS, List.of(GROUPS));
    }

    private static Response response(List<ApiVersion> apis, int version, long epoch, List<SupportedFeature> features) {
        return new Response(
                KafkaError.NONE,
                apis,
                features.stream()
                        .filter(each -> each.minVersion() > 0 || version >= FIRST_VERSION_WITH_LEVEL_0)
                        .toList(),
                epoch,
                features.stream()
                        .map(each -> new FinalizedFeature(each.name(), each.maxVersion(), each.maxVersion()))
                        .toList());
    }
}
