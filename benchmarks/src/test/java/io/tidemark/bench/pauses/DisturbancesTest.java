package io.tidemark.bench.pauses;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.bench.logs.Batches;
import io.tidemark.core.config.CleanupPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is measured beside the appends really happens, in either system. */
final class DisturbancesTest {
    private static final int BATCH_BYTES = 4 << 10;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final long BYTES = 1 << 20;

    private final List<ByteBuffer> batches = batches();

    @TempDir
    private Path directory;

    private static List<ByteBuffer> batches() {
        Batches source = new Batches(BATCH_BYTES);
        return IntStream.range(0, 32).mapToObj(each -> source.keyed(100)).toList();
    }

    private BrokerLogs logsOf(String system) {
        return system.equals("kafka")
                ? new KafkaLogs(directory, SEGMENT_BYTES)
                : new TidemarkLogs(directory, SEGMENT_BYTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tidemark", "kafka"})
    void shouldDeleteAllButTheActiveSegment(String system) throws IOException {
        try (BrokerLogs logs = logsOf(system)) {
            // given
            BrokerLog log = logs.create(CleanupPolicy.DELETE);
            Deletion deletion = new Deletion(new AppendedLog(log, batches), BYTES);

            for (int round = 0; round < 2; round++) {
                deletion.prepare();
                assertThat(log.sizeBytes()).isGreaterThanOrEqualTo(BYTES);

                // when
                deletion.run();

                // then
                assertThat(log.sizeBytes()).isLessThanOrEqualTo(SEGMENT_BYTES);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tidemark", "kafka"})
    void shouldCleanWhatWasAppended(String system) throws IOException {
        try (BrokerLogs logs = logsOf(system)) {
            // given
            BrokerLog log = logs.create(CleanupPolicy.COMPACT);
            Cleaning cleaning = new Cleaning(new AppendedLog(log, batches), BYTES);

            for (int round = 0; round < 2; round++) {
                cleaning.prepare();
                assertThat(log.sizeBytes()).isGreaterThanOrEqualTo(BYTES);

                // when
                cleaning.run();
                cleaning.log().awaitUnlinked();

                // then
                assertThat(log.sizeBytes()).isLessThan(3 * SEGMENT_BYTES);
            }
        }
    }
}
