package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SubstringTest {
    @Test
    void shouldFindTextAmongBytesThatAreNotUtf8() {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("f4bfbfbfe2c396c3"));

        assertThat(new DecodedSubstring("ö").isIn(bytes)).isTrue();
        assertThat(new DecodedSubstring("ü").isIn(bytes)).isFalse();
    }

    @Test
    void shouldFindWhatStringFinds() {
        long seed = Long.getLong("tidemark.seed", 45);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < 5_000; i++) {
            String text = Long.toBinaryString(random.nextInt(1 << 20));
            String part = Long.toBinaryString(2 + random.nextInt(200)).substring(1);
            assertThat(new Substring(part).isIn(UTF_8.encode(text).position(1)))
                    .as("%s in %s", part, text)
                    .isEqualTo(text.substring(1).contains(part));
        }
    }
}
