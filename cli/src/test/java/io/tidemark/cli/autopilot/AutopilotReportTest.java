package io.tidemark.cli.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.tidemark.cli.support.Output;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Mode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class AutopilotReportTest {
    private static final AutopilotStatus TROUBLED = Statuses.troubled("x");

    private static String printed(Output.Format format, Consumer<Output> report) {
        StringWriter text = new StringWriter();
        report.accept(new Output(format, Output.Headers.SHOWN, new PrintWriter(text), new PrintWriter(text)));
        return text.toString();
    }

    private static String status(AutopilotStatus status, Output.Format format) {
        return printed(format, out -> AutopilotReport.print(status, out));
    }

    @Test
    void shouldShowEachReasonAndRemedyOnce() {
        assertThat(status(TROUBLED, Output.Format.table)).isEqualTo("""
                mode repair: it demotes silent and slow brokers, and repairs
                read at 1970-01-01T00:01:00Z

                DUTY     STATE    MOVES  REASON
                rebuild  stuck        0  gone x
                fill     advised   1200  empty
                load     held         1  hot

                broker 2 is slow and demoted: late x
                broker 3 is silent, but not demoted: mute
                racks and tuning wait: down x
                  next: start x
                rebuild:
                  t/0 x
                  next: add x
                """);
    }

    @Test
    void shouldKeepTheKeysOfItsJson() {
        assertThat(JsonParser.parseString(status(TROUBLED, Output.Format.json))).isEqualTo(JsonParser.parseString("""
                {mode: repair, readAtMs: 60000,
                 duties: [{duty: rebuild, state: stuck, moves: 0, reason: 'gone x', remedy: 'add x', obstacles: ['t/0 x']},
                          {duty: fill, state: advised, moves: 1200, reason: empty, remedy: '', obstacles: []},
                          {duty: load, state: held, moves: 1, reason: hot, remedy: 'start x', obstacles: []}],
                 holds: [{kind: broker-down, everything: false, reason: 'down x', remedy: 'start x'}],
                 verdicts: [{broker: 2, kind: slow, demoted: true, reason: 'late x'},
                            {broker: 3, kind: silent, demoted: false, reason: mute}]}
                """));
        assertThat(printed(Output.Format.jsonl, out -> out.list(AutopilotReport.HISTORY, TROUBLED.history())))
                .isEqualTo("""
                {"atMs":9000,"endedAtMs":null,"action":"slow","subject":"2","reason":"late","outcome":"demoted"}
                {"atMs":1000,"endedAtMs":5000,"action":"disk","subject":"a&1","reason":"full x","outcome":"done"}
                """);
    }

    @Test
    void shouldNotCallAClusterFineThatNobodyHasRead() {
        AutopilotStatus unread = Statuses.calm(Mode.ON, 0);
        AutopilotStatus off = Statuses.calm(Mode.OFF, 1);

        assertThat(status(unread, Output.Format.table)).contains("has not read").doesNotContain("fine");
        assertThat(status(unread, Output.Format.json)).contains("\"readAtMs\":null,\"duties\":[]");
        assertThat(status(off, Output.Format.table)).startsWith("mode off").hasLineCount(1);
        assertThatThrownBy(() -> AutopilotPlan.requireAdvice(unread)).hasMessageContaining("has not read");
        assertThatThrownBy(() -> AutopilotPlan.requireAdvice(off)).hasMessageContaining("is off");
    }

    @Test
    void shouldSayWhyThereIsNoReading() {
        assertThat(status(Statuses.unableToRead(), Output.Format.table))
                .contains("small heap", "raise it")
                .doesNotContain("1970");
        assertThat(AutopilotReport.exitCode(Statuses.unableToRead())).isEqualTo(2);
    }

    @Test
    void shouldFailTheCheckOnlyForAStuckDuty() {
        assertThat(AutopilotReport.exitCode(TROUBLED)).isEqualTo(2);
        assertThat(AutopilotReport.exitCode(Statuses.calm(Mode.ON, 1))).isZero();
    }

    @Test
    void shouldWarnOfHoldsAndObstaclesBesideAPlan() {
        assertThat(AutopilotPlan.warnings(TROUBLED))
                .containsExactly(
                        "warning: the autopilot would wait: down x",
                        "warning: rebuild cannot move all that it should; see tidemark autopilot status");
    }
}
