package io.tidemark.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SerdesTest {
    @Test
    void shouldKeepAllValidText() throws IOException {
        for (String text : List.of("", "caf\u00e9", "\ud83d\ude00", "a real \ufffd")) {
            assertThat(Serdes.string().deserialize(Serdes.string().serialize(text)))
                    .isEqualTo(text);
        }
    }

    @Test
    void shouldRefuseMalformedTextInsteadOfReplacingIt() {
        assertThatIOException().isThrownBy(() -> Serdes.string().deserialize(new byte[] {'c', (byte) 0xe9}));
        assertThatIOException().isThrownBy(() -> Serdes.string().serialize("half \ud83d"));
    }

    @Test
    void shouldWriteProtobufWithoutAPrefix() throws IOException {
        Serde<Timestamp> serde = Serdes.protobuf(Timestamp.parser());
        Timestamp time = Timestamp.newBuilder().setSeconds(7).build();

        assertThat(serde.serialize(time)).containsExactly(8, 7);
        assertThat(serde.deserialize(new byte[] {8, 7})).isEqualTo(time);
        assertThatIOException().isThrownBy(() -> serde.deserialize(new byte[] {8}));
    }
}
