package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A check never sees an old value. */
final class NodeReaderTest {
    @Test
    void shouldDecodeAgainOnlyForAnotherNameOrText() {
        NodeReader<String> reader = new NodeReader<>((name, text) -> name + text);
        String first = reader.read("a", "1");

        assertThat(reader.read("b", "1")).isEqualTo("b1");
        assertThat(reader.read("a", "1")).isSameAs(first);
        assertThat(reader.read("a", "2")).isEqualTo("a2");
    }
}
