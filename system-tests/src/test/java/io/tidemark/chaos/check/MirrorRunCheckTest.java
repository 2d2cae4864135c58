package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.RunVerdict.Outcome;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.report.Report;
import io.tidemark.history.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folders of both clusters make one verdict. */
final class MirrorRunCheckTest {
    @TempDir
    Path directory;

    private ScriptedRun source;
    private ScriptedRun mirror;

    @BeforeEach
    void copyOneRecordUnderFaults() throws IOException {
        source = new ScriptedRun(directory, ScriptedRun.SHORT, MirrorPlan.SOURCE_SETTINGS);
        mirror = new ScriptedRun(source.folder.mirror().root(), ScriptedRun.SHORT);
        source.send();
        source.fault("kill", ScriptedRun.ONE, FaultSpan.Harm.NONE);
        mirror.copy(1);
        mirror.read(Action.Start.BEGINNING, 0);
        mirror.fault("kill", ScriptedRun.ONE, FaultSpan.Harm.NONE);
        mirror.fault("mirror-pause", ScriptedRun.ONE, FaultSpan.Harm.NONE);
    }

    @Test
    void shouldPassAndReportAMirrorThatHasAll() {
        RunVerdict verdict = finish(2);

        assertThat(verdict.outcome()).as("%s", verdict.summary()).isEqualTo(Outcome.PASSED);
        assertThat(verdict.mirror())
                .containsEntry("records copied", 2L)
                .containsEntry("read before the final heal", 1L);
        Report.write(source.folder, verdict);
        assertThat(source.folder.report()).content().contains("records copied", "Timeline of the mirror");
    }

    @Test
    void shouldFailForAnotherRecordAFailedCommandAndUnequalReplicas() throws IOException {
        mirror.recording.expectationFailed("the link did not catch up");
        mirror.store(ScriptedRun.TWO, "chaos-events", 9, 1, "other");

        assertThat(finish(77).illegalKinds())
                .containsExactly(
                        "mirror-expectation-failed", "mirror-foreign", "mirror-lost", "mirror-replicas-differ");
    }

    @Test
    void shouldNotPassIfTheMirrorWasNotReadToItsEnd() {
        mirror.recording.close();

        assertThat(source.finish().shortfalls())
                .containsExactly("at the mirror, the run ended before its final heal and read");
    }

    /** The source's second record has the value 2. */
    private RunVerdict finish(long secondValue) {
        mirror.recording.healed();
        mirror.copy(secondValue);
        mirror.recording.history().note(MirrorPlan.PROMOTED, List.of());
        mirror.send();
        mirror.read(Action.Start.KEPT, 1, 2);
        mirror.sample(1, 1, 1, ScriptedRun.BOTH, 10);
        mirror.drain();
        return source.finish();
    }
}
