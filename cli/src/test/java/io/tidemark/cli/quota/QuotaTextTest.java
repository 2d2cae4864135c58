package io.tidemark.cli.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.QuotaKey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuotaTextTest {
    @ParameterizedTest
    @CsvSource({
        "producer_byte_rate=10MiB, 10485760, producer_byte_rate=10MiB/s",
        "producer_byte_rate=1.048576E7, 10485760, producer_byte_rate=10MiB/s",
        "consumer_byte_rate=1500 kb/s, 1500000, consumer_byte_rate=1500kB/s",
        "consumer_byte_rate=1025, 1025, consumer_byte_rate=1025B/s",
        "request_percentage=200%, 200, request_percentage=200%",
        "controller_mutation_rate=0.5, 0.5, controller_mutation_rate=0.5/s"
    })
    void shouldReadAgainWhatItPrints(String typed, double value, String printed) {
        Map<QuotaKey, Double> values = QuotaText.parse(List.of(typed));

        assertThat(values.values()).containsExactly(value);
        assertThat(QuotaText.of(values)).isEqualTo(printed);
        assertThat(QuotaText.parse(List.of(printed))).isEqualTo(values);
    }

    @ParameterizedTest
    @CsvSource({
        "producer_byte_rate, expected KEY=VALUE",
        "producer_rate=1, use one of producer_byte_rate",
        "producer_byte_rate=10M, 'MB, GB'",
        "producer_byte_rate=1.5MiB, whole number",
        "request_percentage=1MiB, must be a number",
        "request_percentage=1 request_percentage=2, given twice"
    })
    void shouldNameAMistake(String typed, String message) {
        assertThatThrownBy(() -> QuotaText.parse(List.of(typed.split(" ", -1)))).hasMessageContaining(message);
    }
}
