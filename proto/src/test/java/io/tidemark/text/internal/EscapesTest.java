package io.tidemark.text.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class EscapesTest {
    private static final String ZERO_WIDTH_SPACE = Character.toString(0x200b);

    @Test
    void shouldMaskAllButPrintableAsciiAndCutToTheLength() {
        assertThat(Escapes.masked("a\nä~ b", 100)).isEqualTo("a??~ b");
        assertThat(Escapes.masked("abcdef", 3)).isEqualTo("abc");
    }

    @Test
    void shouldShowCharactersWithoutWidthOnlyWhenAsked() {
        String name = "ä" + ZERO_WIDTH_SPACE;

        assertThat(Escapes.printable(name)).isEqualTo(name);
        assertThat(Escapes.visible(name)).isEqualTo("ä\\u200b");
    }

    @Test
    void shouldQuoteWhatAShellWouldInterpret() {
        assertThat(Escapes.shellWord("shop-1.eu")).isEqualTo("shop-1.eu");
        assertThat(Escapes.shellWord("auth0|abc")).isEqualTo("'auth0|abc'");
        assertThat(Escapes.shellWord("O'Neil $HOME")).isEqualTo("'O'\\''Neil $HOME'");
    }
}
