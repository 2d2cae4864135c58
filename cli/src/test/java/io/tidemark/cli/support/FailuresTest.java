package io.tidemark.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The failures of a consumer that are no {@code TidemarkException} are reported in words too. */
final class FailuresTest {
    @Test
    void shouldNameTheCommandThatContinuesAfterATruncation() {
        assertThat(report(new LogTruncatedException(new TopicPartition("orders", 2), 17)))
                .startsWith("consume: the log of ")
                .contains("  next: ", "tidemark consume orders -p 2 -o 17 ");
    }

    @Test
    void shouldNameTheCheckOfACorruptBatch() {
        assertThat(report(new InvalidBatchException("CRC mismatch")))
                .startsWith("consume: CRC mismatch\n  next: ")
                .contains("check the segment with tidemark log verify", "tidemark error CORRUPT_MESSAGE");
    }

    private static String report(Exception failure) {
        StringWriter err = new StringWriter();
        CommandLine command = new CommandLine(CommandSpec.create().name("consume")).setErr(new PrintWriter(err));

        assertThat(Failures.report(failure, command)).isEqualTo(ExitCode.FAILED);
        return err.toString();
    }
}
