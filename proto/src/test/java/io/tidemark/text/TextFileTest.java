package io.tidemark.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFileTest {
    private static final String TEXT = "a=1\nrack=\u201cZ\u00fcrich\u201d\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadUnicodeWithOrWithoutAMarkAndWithAnyLineEnds(String name) throws IOException {
        Charset charset = Charset.forName(name);
        for (String mark : List.of("", "\ufeff")) {
            for (String end : List.of("\n", "\r\n", "\r")) {
                TextFile file = TextFile.decode((mark + TEXT.replace("\n", end)).getBytes(charset));
                assertThat(file).isEqualTo(new TextFile(TEXT, charset));
                assertThat(file.isGuessed()).isFalse();
            }
        }
    }

    @Test
    void shouldGuessLatin1() throws IOException {
        TextFile file = TextFile.decode(TEXT.getBytes("windows-1252"));
        assertThat(file.text()).isEqualTo(TEXT);
        assertThat(file.isGuessed()).isTrue();
    }

    @Test
    void shouldDropTheMarksOfConcatenatedFiles() throws IOException {
        assertThat(TextFile.decode("\ufeffa\n\ufeffb".getBytes(UTF_8)).text()).isEqualTo("a\nb");
    }

    @Test
    void shouldNameTheLineOfWhatIsAmbiguousOrNotText() {
        assertThatThrownBy(() -> TextFile.decode("\u00c3\u00bc\r\n\r\n\u00fc".getBytes(ISO_8859_1)))
                .hasMessageStartingWith("line 3: a byte is not valid UTF-8");
        assertThatThrownBy(() -> TextFile.decode("text\nmore\0".getBytes(UTF_8)))
                .hasMessageStartingWith("line 2: a NUL byte");
        assertThatThrownBy(() -> TextFile.decode(Arrays.copyOf("ab\ncd".getBytes(UTF_16LE), 9)))
                .hasMessageStartingWith("line 2: a byte is not valid UTF-16LE");
    }

    @Test
    void shouldRefuseMoreThanTheLimit() throws IOException {
        assertThat(TextFile.read(new ByteArrayInputStream(new byte[] {'a', 'b'}), 2)
                        .text())
                .isEqualTo("ab");
        assertThatThrownBy(() -> TextFile.read(new ByteArrayInputStream(new byte[] {'a', 'b'}), 1))
                .hasMessage("it is larger than 1 bytes");
    }
}
