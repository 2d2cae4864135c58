package io.tidemark.cli.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PagerTest {
    private static Pager pager(String page, int total) {
        return Pager.of(Request.of(Request.Method.GET, "items", "q=x&page=" + page), "page", 2, total);
    }

    @ParameterizedTest
    @CsvSource({"'', ab", "2, cd", "3, e", "4, e", "9223372036854775807, e", "0, ab", "-1, ab"})
    void shouldShowTheNearestPageThatExists(String page, String shown) {
        assertThat(String.join("", pager(page, 5).slice(List.of("a", "b", "c", "d", "e"))))
                .isEqualTo(shown);
    }

    @Test
    void shouldLinkToThePagesThatExist() {
        assertThat(pager("2", 5).previous()).hasToString("./items?q=x&page=1");
        assertThat(pager("2", 5).next()).hasToString("./items?q=x&page=3");
        assertThat(Templates.render("pager", pager("1", 4)))
                .contains("1–2 of 4", "Next")
                .doesNotContain("Previous");
        assertThat(Templates.render("pager", pager("2", 4)))
                .contains("3–4 of 4", "Previous")
                .doesNotContain("Next");
    }

    @Test
    void shouldShowNothingForOnePageOrNone() {
        assertThat(Templates.render("pager", pager("1", 2))).isBlank();
        assertThat(pager("7", 0).slice(List.of())).isEmpty();
    }
}
