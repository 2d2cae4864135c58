package io.tidemark.cli.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.samskivert.mustache.MustacheException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class TemplatesTest {
    private static final Path RESOURCES = Path.of("src/main/resources" + Assets.OWN);

    private static String message(Object text) {
        return Templates.render("message", Map.of("title", "", "text", text));
    }

    @Test
    void shouldEscapeMarkupAndQuotes() {
        assertThat(message("<b a='1' c=\"2\">&{{title}}"))
                .contains("&lt;b a&#x3D;&#39;1&#39; c&#x3D;&quot;2&quot;&gt;&amp;{{title}}");
    }

    @Test
    void shouldWriteOutInvisibleCharactersExceptInAField() {
        String text = "a" + (char) 0x202e + (char) 0x200b + (char) 0x1b + "<";

        assertThat(message(text)).contains("a\\u202e\\u200b\\u001b&lt;");
        assertThat(message(new FieldValue(text))).contains(text.replace("<", "&lt;"));
    }

    @Test
    void shouldFailOnANameThatTheModelLacks() {
        assertThatThrownBy(() -> Templates.render("message", new FieldValue("")))
                .isInstanceOf(MustacheException.class)
                .hasMessageContaining("title");
    }

    @Test
    void shouldSkipTheSectionOfAnEmptyText() {
        Function<Object, String> failure =
                next -> Templates.render("failure", Map.of("title", "", "message", "", "next", next));

        assertThat(failure.apply("")).doesNotContain("Next");
        assertThat(failure.apply(new FieldValue(""))).doesNotContain("Next");
        assertThat(failure.apply("retry")).contains("Next: retry");
    }

    @Test
    void shouldNotWriteOutTheModelOfASection() {
        Object large = new Object() {
            @Override
            public String toString() {
                throw new AssertionError("this may be a whole cluster's metadata");
            }
        };

        assertThat(Templates.render("pager", Map.of("isNeeded", large, "range", "1–50", "previous", "", "next", "")))
                .contains("1–50");
    }

    static List<Path> templates() throws IOException {
        return files("templates");
    }

    static List<Path> assets() throws IOException {
        return files("assets");
    }

    private static List<Path> files(String directory) throws IOException {
        try (Stream<Path> files = Files.list(RESOURCES.resolve(directory))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("templates")
    void shouldHaveNothingUnescapedInlineOrFromAnotherHost(Path template) throws IOException {
        assertThat(Files.readString(template))
                .doesNotContainPattern("\\{\\{\\s*[{&=]")
                .doesNotContainPattern("\\s[\\w-]+=\\{\\{")
                .doesNotContainPattern("(?i)<script(?! src=\"console\\.js\" defer></script>)|<style|javascript:")
                .doesNotContainPattern("(?i)[\\s}](style|on[a-z]+)\\s*=")
                .doesNotContainPattern("(?i)https?:|[\"']//");
    }

    @ParameterizedTest
    @MethodSource("assets")
    void shouldServeEachAssetAndLoadNothingFromAnotherHost(Path asset) throws IOException {
        Routes routes = new Routes();
        Assets.addTo(routes);
        String name = asset.getFileName().toString();
        String path = name.endsWith(".svg") ? name : "console" + name.substring(name.lastIndexOf('.'));
        String source = Files.readString(asset);

        Response response = (Response)
                routes.serve(Request.of(Request.Method.GET, path, "")).orElseThrow();

        assertThat(StandardCharsets.UTF_8.decode(response.body()).toString()).contains(source);
        assertThat(source.replace("xmlns=\"http://www.w3.org/2000/svg\"", ""))
                .doesNotContainPattern("https?:|@import|url\\((?!#)|innerHTML");
    }
}
