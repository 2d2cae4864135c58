package io.tidemark.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.model.PendingSetting;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Broker 1 has a file that is not valid, broker 2 an edited one, broker 3 the one that it started with. */
final class PendingReportTest {
    private static final List<PendingSetting> EDITS = List.of(
            new PendingSetting("a", Optional.empty(), Optional.of("1")),
            new PendingSetting("b", Optional.of("1"), Optional.of("2")),
            new PendingSetting("c", Optional.of("1"), Optional.empty()));

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    // Fails if: the first broker that cannot tell ends the command, or leaves the exit code at 0
    @Test
    void shouldListTheOthersWhenOneBrokerCannotTell() {
        assertThat(print(Output.Format.table, 1, 2, 3)).isEqualTo(ExitCode.FAILED);

        assertThat(out.toString().lines().map(line -> line.strip().replaceAll(" +", " ")))
                .containsExactly(
                        "BROKER KEY CHANGE RUNNING PENDING", "2 a added - 1", "2 b changed 1 2", "2 c removed 1 -");
        assertThat(err.toString()).contains("not valid");
    }

    // Fails if: nothing is said to be pending although a broker could not tell
    @Test
    void shouldSayThatNothingIsPendingOnlyIfAllSaySo() {
        assertThat(print(Output.Format.table, 1, 3)).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).isEmpty();

        assertThat(print(Output.Format.table, 3)).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("no changes are pending a restart");
    }

    // Fails if: programs get the dash of the table for an absent value
    @Test
    void shouldGiveProgramsNullForAnAbsentValue() {
        assertThat(print(Output.Format.jsonl, 2)).isEqualTo(ExitCode.OK);

        assertThat(out.toString())
                .startsWith("{\"broker\":2,\"key\":\"a\",\"change\":\"added\",\"running\":null,\"pending\":\"1\"}");
    }

    private int print(Output.Format format, Integer... brokerIds) {
        Output output = new Output(format, Output.Headers.SHOWN, new PrintWriter(out), new PrintWriter(err));
        return PendingReport.print(List.of(brokerIds), PendingReportTest::pending, output);
    }

    private static List<PendingSetting> pending(int brokerId) {
        if (brokerId == 1) {
            throw new CommandFailure(ExitCode.FAILED, "its file is not valid");
        }
        return brokerId == 2 ? EDITS : List.of();
    }
}
