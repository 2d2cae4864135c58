package io.tidemark.cli.console.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.mirror.LinkFixture;
import io.tidemark.model.MirrorState.Mode;
import org.junit.jupiter.api.Test;

final class MirrorViewTest {
    private final LinkFixture link = new LinkFixture();

    private String text(String query) {
        return Templates.render(
                        "mirrors", MirrorView.of(Request.of(Request.Method.GET, "mirrors", query), link.survey()))
                .replaceAll("<[^>]*>", " ")
                .replaceAll("\\s+", " ");
    }

    @Test
    void shouldSumALinkOverItsMirrorsAlone() {
        link.reported("a", 1, "", 0, 1_000, 3)
                .reported("b", 1, "", 5, 7, 70)
                .partition("done", 1, Mode.PROMOTED, "", 0);

        assertThat(text(""))
                .containsSubsequence(
                        "old from cluster source-id Copying 3 1,002 1 min 10 s 5.0 MB/s",
                        "a old Copying 1 1,000 3 s 0",
                        "done old Promoted 1 – –");
    }

    @Test
    void shouldShowTroubleFirstAndAsText() {
        for (int i = 0; i < 60; i++) {
            link.reported("a" + i, 1, "", 0, 0, 0);
        }
        link.partition("z", 2, Mode.STOPPED, "<b>gone", 4).problem("acl", "<i>", "no counterpart");

        assertThat(text(""))
                .containsSubsequence(
                        "do not respond: 2.",
                        "source-id Stopped 61 –",
                        "&lt;i&gt; acl old no counterpart",
                        "z old Stopped z/0: &lt;b&gt;gone 1 – – 4",
                        "a0 old",
                        "1–50 of 61");
        assertThat(text("page=2")).contains("51–61 of 61").doesNotContain("gone");
    }

    @Test
    void shouldLetTheNameOfALinkBreakBetweenItsWords() {
        link.reported("a", 1, "", 0, 0, 0).problem("acl", "b", "no counterpart");
        MirrorView view = MirrorView.of(Request.of(Request.Method.GET, "mirrors", ""), link.survey());

        assertThat(Templates.render("mirrors", view)).contains(">old<").doesNotContainPattern("(?<!\"name\")>old<");
    }
}
