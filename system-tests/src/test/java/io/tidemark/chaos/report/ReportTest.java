package io.tidemark.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.ScriptedRun;
import io.tidemark.chaos.model.FaultSpan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportTest {
    @TempDir
    Path directory;

    @Test
    void shouldShowALostRecordWithItsSendAndTheFaultNearby() throws IOException {
        ScriptedRun run = new ScriptedRun(directory, ScriptedRun.SHORT);
        run.send();
        run.fault("kill-leader", ScriptedRun.ONE, FaultSpan.Harm.NONE);
        run.loseLastRecord();

        Report.write(run.folder, run.finish());

        assertThat(run.folder.report())
                .content()
                .contains(
                        "<h1>FAILED: scripted, seed 7</h1>",
                        "the final read lacks an acknowledged record",
                        "chaos-events-0: value 1",
                        "sent with acks=all [1@0]",
                        "near kill-leader [broker-1]");
    }

    @Test
    void shouldRunAndLoadNothingWhateverTheLogsHold() throws IOException {
        ScriptedRun run = new ScriptedRun(directory, ScriptedRun.SHORT);
        run.fault("<script>", ScriptedRun.ONE, FaultSpan.Harm.NONE);
        Files.writeString(run.folder.log(ScriptedRun.ONE), "10:00 ERROR <script>alert(1)</script>\n");

        Report.write(run.folder, run.finish());

        assertThat(run.folder.report())
                .content()
                .contains("&lt;script&gt;alert(1)")
                .doesNotContain("<script", "src=", "url(", "http");
    }

    @Test
    void shouldStayUnderTwoMegabytesForADayOfFaultsAndAnomalies() throws IOException {
        ScriptedRun run = new ScriptedRun(directory, ScriptedRun.SHORT);
        for (int minute = 0; minute < 24 * 60; minute++) {
            run.fault("nemesis-" + minute % 100, ScriptedRun.ONE, FaultSpan.Harm.NONE);
            run.sample(1, 1 + minute % 7 % 2, 0, minute % 9 == 0 ? List.of(1) : List.of(1, 2), minute % 2);
            run.send();
            run.loseLastRecord();
            run.recording.expectationFailed("<".repeat(500));
            run.pass(59_000);
        }

        Report.write(run.folder, run.finish());

        assertThat(Files.size(run.folder.report())).isLessThan(2_000_000);
        assertThat(run.folder.report()).content().contains("1,140 more are in faults.jsonl", "1,440 illegal");
    }
}
