package io.tidemark.cli.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestTest {
    @ParameterizedTest
    @ValueSource(strings = {"..", "a&b=c", "100% + 1", "#?/", "ä\n\t😀", " "})
    void shouldGetBackWhatALinkCarries(String text) {
        URI target = URI.create("http://localhost/token/")
                .resolve(Section.group(text).toString());

        assertThat(target.getPath()).isEqualTo("/token/group");
        assertThat(Request.of(Request.Method.GET, "group", target.getRawQuery()).text("id"))
                .isEqualTo(text);
    }

    @Test
    void shouldNameAParameterThatIsMissingOrNoNumber() {
        Request request = Request.of(Request.Method.GET, "", "page=two&count=+7+&name=");

        assertThat(request.number("count", 0)).isEqualTo(7);
        assertThat(request.number("absent", 5)).isEqualTo(5);
        assertThatThrownBy(() -> request.number("page", 0)).hasMessage("page must be a whole number, not two");
        assertThatThrownBy(() -> request.required("name")).hasMessage("name is required");
    }
}
