package io.tidemark.chaos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.RunCheck;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.Attempt;
import io.tidemark.chaos.model.RunFolder;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The checks of a secure run find real brokers that let the wrong user in. */
@Tag("alone")
@Tag("slow")
final class OutsidersIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldFailARunWhoseBrokersTakeAnOutsiderForASuperUser() {
        Invocation run = Invocation.of(
                "run",
                "--secure",
                "--config=acl.super.users=operator,stranger",
                "--nemeses=client-crash",
                "--seed=1",
                "--duration=5s",
                "--zookeepers=1",
                "--out=" + directory);

        assertThat(run.exitCode()).as(run.output()).isEqualTo(1);
        RunFolder folder = new RunFolder(directory);
        assertThat(RunCheck.stored(folder).illegalKinds()).containsExactly("outsider-admitted", "outsider-stored");
        assertThat(folder.attempts())
                .filteredOn(attempt -> attempt.result() == Attempt.Result.ADMITTED)
                .allMatch(attempt -> attempt.account() == Account.STRANGER)
                .extracting(Attempt::call)
                .containsOnly(
                        Attempt.Call.WRITE,
                        Attempt.Call.READ,
                        Attempt.Call.GRANT,
                        Attempt.Call.KAFKA_WRITE,
                        Attempt.Call.KAFKA_READ);
    }
}
