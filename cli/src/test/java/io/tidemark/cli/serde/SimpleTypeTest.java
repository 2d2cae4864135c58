package io.tidemark.cli.serde;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.schema.SchemaException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimpleTypeTest {
    @ParameterizedTest
    @CsvSource({
        "int16, -32768, 8000",
        "int32, 2147483647, 7fffffff",
        "int64, 9007199254740993, 0020000000000001",
        "float32, 0.1, 3dcccccd",
        "float32, '\"NaN\"', 7fc00000",
        "float64, -0.0, 8000000000000000",
        "uuid-bytes, '\"00112233-4455-6677-8899-aabbccddeeff\"', 00112233445566778899aabbccddeeff"
    })
    void shouldConvertBothWays(String type, String json, String hex) throws Exception {
        assertThat(Fixtures.encode(json, "--value-format", type)).isEqualTo(hex);
        assertThat(Fixtures.decode(Serdes.none().values(type), hex)).isEqualTo(json);
        assertThat(Fixtures.decode(Serdes.none().values(type), hex + "00")).contains("bytes, not");
    }

    @Test
    void shouldWriteAUuidInLowerCase() throws Exception {
        byte[] bytes = SimpleType.UUID.encode("00112233-4455-6677-8899-AABBCCDDEEFF");

        assertThat(SimpleType.UUID.decode(ByteBuffer.wrap(bytes)).getAsString())
                .isEqualTo("00112233-4455-6677-8899-aabbccddeeff");
    }

    @ParameterizedTest
    @CsvSource({
        "int16, 32768",
        "int32, 1.5",
        "int32, 010",
        "int64, 9223372036854775808",
        "float32, 1e39",
        "float32, 1e-50",
        "float64, 1d",
        "float64, '1,5'",
        "uuid, 1-1-1-1-1"
    })
    void shouldRefuseWhatItWouldChange(String type, String text) {
        assertThatThrownBy(() -> Fixtures.encode(text, "--value-format", type)).isInstanceOf(SchemaException.class);
    }
}
