package io.tidemark.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PayloadsTest {
    @ParameterizedTest
    @CsvSource({"1,2", "64,2", "2000,100004"})
    void shouldReadBackTinyAndLargeRecords(long value, int sizeBytes) {
        assertThat(Payloads.of(value).remaining()).isEqualTo(sizeBytes);
        assertThat(Payloads.valueOf(Payloads.of(value))).isEqualTo(value);
    }

    @Test
    void shouldNoticeEveryFlippedBit() {
        for (int bit = 0; bit < 8 * Payloads.of(12_345).remaining(); bit++) {
            ByteBuffer bytes = Payloads.of(12_345);
            bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ (1 << (bit % 8))));

            assertThat(Payloads.valueOf(bytes)).as("bit %d", bit).isEqualTo(Payloads.ALTERED);
        }
    }
}
