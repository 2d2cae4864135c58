package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.messages.ApiVersionsMessages.FinalizedFeature;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.Response;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.SupportedFeature;
import io.tidemark.model.StorageFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FeaturesTest {
    private static final FinalizedFeature GROUPS = new FinalizedFeature("group.version", 1, 1);

    /** KAFKA-17011, KAFKA-17492. */
    @Test
    void shouldShowNoSupportedLevelOfZeroToAnOldClient() {
        Response old = Features.response(List.of(), 3, StorageFormat.TRANSACTIONS);

        assertThat(old.supportedFeatures()).containsExactly(new SupportedFeature("transaction.version", 2, 2));
        assertThat(old.finalizedFeatures()).contains(GROUPS);
        assertThat(Features.response(List.of(), 4, StorageFormat.TRANSACTIONS).supportedFeatures())
                .contains(new SupportedFeature("group.version", 0, 1));
    }

    @Test
    void shouldOrderItsEpochsAroundThatOfThePreviousRelease() {
        Response before = Features.response(List.of(), 4, StorageFormat.FIRST);

        assertThat(before.finalizedFeatures()).containsExactly(GROUPS);
        assertThat(before.finalizedFeaturesEpoch()).isZero();
        assertThat(Features.response(List.of(), 4, StorageFormat.TRANSACTIONS).finalizedFeaturesEpoch())
                .isGreaterThan(1);
    }

    @Test
    void shouldReportQueuesInALaterEpochOnceTheFormatHasThem() {
        Response before = Features.response(List.of(), 4, StorageFormat.QUEUES - 1);
        Response after = Features.response(List.of(), 4, StorageFormat.QUEUES);

        assertThat(before.finalizedFeatures()).noneMatch(each -> each.name().equals("share.version"));
        assertThat(after.finalizedFeatures())
                .containsAll(before.finalizedFeatures())
                .contains(new FinalizedFeature("share.version", 2, 2));
        assertThat(after.finalizedFeaturesEpoch()).isGreaterThan(before.finalizedFeaturesEpoch());
    }
}
