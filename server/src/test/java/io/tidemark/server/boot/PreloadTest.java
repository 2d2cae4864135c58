package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.AppendResult;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.record.BatchValidator;
import io.tidemark.replication.produce.ProduceHandler;
import io.tidemark.server.grpc.data.ProduceService;
import io.tidemark.wire.internal.v1.ReplicaFetchResponse;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.PartitionProduce;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PreloadTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                PartitionProduce.Builder.class,
                ProduceService.class,
                ProduceHandler.class,
                BatchValidator.class,
                AppendResult.Appended.class,
                ReplicaFetchResponse.class
            })
    void shouldWantWhatARecordPasses(Class<?> type) {
        assertThat(Preload.wanted(Stream.of(entryOf(type)))).containsExactly(type.getName());
    }

    @Test
    void shouldLeaveTheRestForLater() {
        assertThat(Preload.wanted(Stream.of(
                        entryOf(CreateTopicRequest.class),
                        entryOf(ManualClock.class),
                        "io/tidemark/record/",
                        "io/tidemark/record/package-info.class")))
                .isEmpty();
    }

    private static String entryOf(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }
}
