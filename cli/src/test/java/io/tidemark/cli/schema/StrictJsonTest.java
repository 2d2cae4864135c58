package io.tidemark.cli.schema;

import static io.tidemark.cli.schema.Samples.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StrictJsonTest {
    @Test
    void shouldKeepNumbersAsWritten() throws SchemaException {
        String numbers = "[9007199254740993,1.10,-0.0,0.00000001,1e3,184467440737095516160]";
        assertThat(json(numbers)).hasToString(numbers);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':[{'b':1,'b':1}]} | field a[0].b: occurs twice
            {'a':1} {}            | more text follows the value
            ``                    | the text is empty
            {'a':'\\ud800'}       | field a: the text has half of a surrogate pair
            [1e401]               | field [0]: the number has more than 400 digits
            [NaN]                 | Non-standard token 'NaN'
            [1                    | expected close marker for Array
            01                    | Leading zeroes not allowed
            """)
    void shouldRefuse(String text, String message) {
        assertThatThrownBy(() -> json(text)).hasMessageStartingWith("column ").hasMessageEndingWith(message);
    }
}
