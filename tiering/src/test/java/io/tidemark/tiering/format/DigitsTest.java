package io.tidemark.tiering.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored objects keep their names. */
final class DigitsTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 7, -1, 999_999_999_999L, Long.MAX_VALUE, Long.MIN_VALUE})
    void shouldPadAsAFormatDoes(long number) {
        assertThat(Digits.padded(number, 12)).isEqualTo(String.format(Locale.ROOT, "%012d", number));
    }
}
