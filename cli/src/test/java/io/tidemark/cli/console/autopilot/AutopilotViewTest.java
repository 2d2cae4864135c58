package io.tidemark.cli.console.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.autopilot.Statuses;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Mode;
import org.junit.jupiter.api.Test;

final class AutopilotViewTest {
    private static String html(AutopilotStatus status, String command) {
        return Templates.render(
                "autopilot", AutopilotView.of(Request.of(Request.Method.GET, "autopilot", ""), status, command));
    }

    @Test
    void shouldShowTroubleAsTextAndLinkOnlyReassignments() {
        String html = html(Statuses.troubled("<b>"), "");

        assertThat(html).doesNotContain("<b>").containsOnlyOnce("<a ").contains("./reassignment?id&#x3D;a%261");
        assertThat(html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ").replace("&lt;b&gt;", "X"))
                .containsSubsequence(
                        "Mode: repair",
                        "Broker 2 is slow and demoted. late X",
                        "Broker 3 is silent, but not demoted. mute",
                        "On hold: racks and tuning. down X Next: start X",
                        "Stuck 0 gone X Next: add X What cannot move t/0 X",
                        "Advised 1,200 empty",
                        "slow 1970-01-01 00:00:09 UTC broker 2 demoted late",
                        "disk 1970-01-01 00:00:01 UTC a&amp;1 done full X");
    }

    @Test
    void shouldOfferTheCommandInPlaceOfTheFormWhenReadOnly() {
        AutopilotStatus status = Statuses.calm(Mode.ADVISE, 1);

        assertThat(html(status, "")).contains("<form", "\"advise\" selected").containsOnlyOnce("selected");
        assertThat(html(status, "tidemark config set"))
                .contains("tidemark config set")
                .doesNotContain("<form");
    }

    @Test
    void shouldSayWhyThereIsNoReading() {
        assertThat(html(Statuses.unableToRead(), ""))
                .contains("small heap", "raise it")
                .doesNotContain("1970");
    }

    @Test
    void shouldNotCallAClusterFineThatNobodyHasRead() {
        assertThat(html(Statuses.calm(Mode.ON, 0), "")).contains("has not read").doesNotContain("Fine");
    }
}
