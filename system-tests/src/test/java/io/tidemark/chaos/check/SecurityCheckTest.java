package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.Attempt;
import io.tidemark.chaos.model.Connections;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.RunInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecurityCheckTest {
    @TempDir
    Path directory;

    private ScriptedRun run;

    @BeforeEach
    void begin() throws IOException {
        run = new ScriptedRun(directory, ScriptedRun.SHORT);
        RunInfo plain = run.recording.info();
        RunFolder.write(
                directory.resolve("run.json"),
                new RunInfo(
                        "random",
                        1,
                        plain.durationMs(),
                        Map.of(RunInfo.SECURE, "on"),
                        plain.workload(),
                        plain.promises()));
        RunFolder.write(run.folder.connections(), Connections.beginningWith(22));
        run.send();
    }

    @Test
    void shouldPassWhenEveryKindOfCallWasRefusedUnderAFault() throws IOException {
        attemptAll(Attempt.Result.REFUSED);
        run.fault("kill", ScriptedRun.TWO, FaultSpan.Harm.NONE);
        audit("stranger", "denied");
        audit("", "unauthenticated");
        audit("operator", "failed");

        RunVerdict verdict = run.finish();

        assertThat(verdict.exitCode()).as("%s", verdict.summary()).isZero();
        assertThat(verdict.security()).containsEntry("calls refused", 7L);
    }

    @Test
    void shouldNotCountRefusalsInPeaceOrFailuresUnderFaults() {
        attemptAll(Attempt.Result.REFUSED);
        run.pass(1);
        attemptAll(Attempt.Result.FAILED);
        run.fault("kill", ScriptedRun.TWO, FaultSpan.Harm.NONE);

        assertThat(run.finish().shortfalls()).hasSize(7).contains("writes refused under faults: 0, needed: 1");
    }

    @Test
    void shouldFailOnAnAdmissionEvenUnderAFault() {
        attemptAll(Attempt.Result.of(List.of("denied", "none"), "none", "denied"));
        run.fault("kill", ScriptedRun.ONE, FaultSpan.Harm.NONE);

        assertThat(run.finish().illegalKinds()).containsExactly("outsider-admitted");
    }

    @Test
    void shouldFailOnAStoredRecordOfAnOutsider() throws IOException {
        Path log = Files.createDirectories(run.folder.data(ScriptedRun.TWO).resolve(Attempt.TOPIC + "-1"));
        Files.writeString(log.resolve("00000000000000000000.log"), "header" + Attempt.FORBIDDEN_VALUE);

        assertThat(run.finish().illegalKinds()).containsExactly("outsider-stored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"denied", "unauthenticated"})
    void shouldFailWhenAUserWithRightsIsRefused(String outcome) throws IOException {
        audit("member", outcome);

        assertThat(run.finish().illegalKinds()).containsExactly("wrongly-refused");
    }

    @Test
    void shouldFailOnOneConnectionInPlaintext() {
        RunFolder.write(run.folder.connections(), new Connections(100, 0).plus(Connections.beginningWith('P')));

        assertThat(run.finish().illegalKinds()).containsExactly("plaintext");
    }

    private void attemptAll(Attempt.Result result) {
        for (Attempt.Call call : Attempt.Call.values()) {
            run.recording.attempted(
                    new Attempt(run.recording.nowNanos(), ScriptedRun.ONE, Account.STRANGER, call, result));
        }
    }

    private void audit(String principal, String outcome) throws IOException {
        Files.writeString(
                run.folder.logs().resolve("audit-1-refusals.jsonl"),
                "{\"principal\":\"" + principal + "\",\"action\":\"READ\",\"outcome\":\"" + outcome + "\"}\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
