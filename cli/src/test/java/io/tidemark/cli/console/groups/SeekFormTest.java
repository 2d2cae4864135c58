package io.tidemark.cli.console.groups;

import static io.tidemark.cli.console.groups.TestGroups.group;
import static io.tidemark.cli.console.groups.TestGroups.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SeekFormTest {
    @ParameterizedTest
    @CsvSource({
        "earliest,'',earliest",
        "latest,'',latest",
        "time,2026-03-01+10:00,2026-03-01T10:00",
        "time,2026-03-01+10:00:00.000+UTC,2026-03-01T10:00:00.000",
        "time,2026-03-01+10:00+-05:00,2026-03-01T10:00-05:00",
        "time,-5m,-5m",
        "offset,+42+,42",
        "shift,10,+10",
        "shift,-10,-10"
    })
    void shouldAskForTheChosenTarget(String to, String value, String expected) {
        assertThat(change("id=g&topic=&to=" + to + "&value=" + value).command().options())
                .containsExactly("--to=" + expected);
    }

    @ParameterizedTest
    @CsvSource({"earliest,5", "time,-5", "time,2026", "time,latest", "offset,-5", "offset,''", "shift,-5m"})
    void shouldRefuseAValueThatTheCommandWouldReadAsAnotherTarget(String to, String value) {
        Request sent = request(SeekForm.PATH, "id=g&to=" + to + "&value=" + value);

        assertThat(SeekForm.correction(sent)).contains(new Link("group", sent.parameters()));
        assertThat(SeekForm.of(sent, group("g")).mistake()).endsWith("not \"" + value + "\"");
    }

    @Test
    void shouldPassTheIdUnchangedAndLeadBackToWhatWasTyped() {
        Change change = change("id=+--yes%0A&to=offset&value=7&topic=orders%2F3");

        assertThat(change.command().arguments()).containsExactly(" --yes\n");
        assertThat(change.command().options()).containsExactly("--topic=orders/3", "--to=7");
        assertThat(change.back()).hasToString("./group?id=+--yes%0A&to=offset&value=7&topic=orders%2F3");
    }

    private static Change change(String form) {
        Request sent = request(SeekForm.PATH, form);
        assertThat(SeekForm.correction(sent)).isEmpty();
        return SeekForm.change(sent);
    }
}
