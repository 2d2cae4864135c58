package io.tidemark.cli.reassign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.Tidemark;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A throttle has a unit, and none that can be misread. */
final class ArgumentsTest {
    @ParameterizedTest
    @CsvSource({
        "50MB,50000000",
        "50.0 MB/s,50000000",
        "400Mbit,50000000",
        "1.5KiB,1536",
        "2GB,2000000000",
        "10B,10",
        "none,0"
    })
    void shouldReadAThrottle(String text, long bytesPerSecond) {
        assertThat(Arguments.throttle(text)).isEqualTo(bytesPerSecond);
    }

    @ParameterizedTest
    @ValueSource(strings = {"50", "50M", "50Mb", "-1MB", "0MB", "1bit", "", "1e9B"})
    void shouldRefuseAThrottleThatIsAmbiguousOrZero(String text) {
        assertThatThrownBy(() -> Arguments.throttle(text))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.USAGE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "grow",
                "add-broker",
                "add-broker 4,x",
                "rebalance 4",
                "replace 2",
                "set-rf a=2 a=3",
                "move a=1",
                "move a/0=",
                "leaders --max-bytes 5",
                "leaders --max-moves 0",
                "leaders --topics ("
            })
    void shouldRefuseABadGoalWithoutAskingTheCluster(String words) {
        assertThat(Tidemark.commandLine()
                        .setErr(new PrintWriter(new StringWriter()))
                        .execute(("reassign plan " + words).split(" ")))
                .isEqualTo(ExitCode.USAGE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"22:00", "22-06", "24:00-06:00", "06:00-06:00", "22:00-06:60"})
    void shouldRefuseWhatIsNoWindow(String text) {
        assertThatThrownBy(() -> Arguments.window(text))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(text);
    }
}
