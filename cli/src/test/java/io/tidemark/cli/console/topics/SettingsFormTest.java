package io.tidemark.cli.console.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsFormTest {
    private static Request post(String fields) {
        return Request.of(Request.Method.POST, SettingsForm.PATH, "name=orders&" + fields);
    }

    private static ConfigEntry entry(String key, Map<Source, String> values) {
        return new ConfigEntry(key, Source.TOPIC, new TreeMap<>(values), "");
    }

    @ParameterizedTest
    @CsvSource({
        "was.a=1&set.a=+2, --config=a=2",
        "was.a=&set.a=2, --config=a=2",
        "was.a=1&set.a=, --unset=a",
        "was.a=1&set.a=1&unset.a=on, --unset=a",
        "was.a=&set.a=&unset.a=on, --unset=a",
        "others=a+%3D+2, --config=a=2"
    })
    void shouldSendOnlyWhatWasEdited(String edit, String option) {
        Request request = post("was.own=5&set.own=5&was.inherited=&set.inherited=&" + edit);

        assertThat(SettingsForm.correction(request)).isEmpty();
        assertThat(SettingsForm.change(request).command())
                .isEqualTo(Invocation.of("topic", "alter").argument("orders").flag(option));
    }

    @Test
    void shouldShowTheFormAgainIfNothingWasEdited() {
        assertThat(SettingsForm.correction(post("was.a=1&set.a=1+")).orElseThrow())
                .hasToString("./topic-settings?name=orders&unchanged=on");
    }

    @Test
    void shouldKeepTheEditsOnTheWayBackAndShowTheRestAsItIsNow() {
        Link back = SettingsForm.change(post("set.a=2&was.b=1&set.b=&was.c=1&set.c=1"))
                .back();
        List<ConfigEntry> entries = List.of(
                entry("a", Map.of(Source.DEFAULT, "7")),
                entry("b", Map.of(Source.TOPIC, "1", Source.CLUSTER, "8", Source.DEFAULT, "7")),
                entry("c", Map.of(Source.TOPIC, "9", Source.DEFAULT, "7")));

        SettingsForm form =
                SettingsForm.of(new Request(Request.Method.GET, back.path(), back.parameters()), Map.of(), entries);

        assertThat(Templates.render("topic-edit", form))
                .containsSubsequence(
                        "Default: <code>8</code>",
                        "default of b\" checked",
                        "name=\"set.c\" value=\"9\"",
                        "name=\"was.a\" value=\"\"",
                        "name=\"set.a\" value=\"2\"")
                .contains("set.remote.log.delete.on.disable")
                .doesNotContain("unset.a");
    }

    @Test
    void shouldOfferTheOwnSettingsAndFreeTextWithoutTheRightToDescribeSettings() {
        assertThat(Templates.render("topic-edit", SettingsForm.of(post(""), Map.of("a", "\"1\n"), List.of())))
                .contains("name=\"was.a\" value=\"&quot;1\"", "<textarea");
    }
}
