package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.Output;
import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class ProduceTallyTest {
    @Test
    void shouldAccountForEveryLine() {
        ProduceTally tally = new ProduceTally();
        tally.skipped();
        for (int i = 0; i < 4; i++) {
            tally.sent();
        }
        tally.completed(2, 1, null);
        tally.completed(5, 1, new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.Outcome.UNKNOWN, "late"));
        tally.completed(3, 1, new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.Outcome.FAILED, "closed"));
        tally.completed(4, 1, new TidemarkException(ErrorCode.INVALID_RECORD, "no key"));
        tally.stop("interrupted");
        tally.stop(new TidemarkException(ErrorCode.INVALID_REQUEST, "the producer is closed"));
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);

        tally.report(new Output(Output.Format.table, Output.Headers.SHOWN, writer, writer), "t", 12, false);

        assertThat(tally.isSuccess()).isFalse();
        assertThat(text.toString())
                .contains(
                        "sent 4, acknowledged 1, rejected 2, in doubt 1, never sent at least 7\n",
                        "stopped at line 6: interrupted\n",
                        "3 records failed, the first in line 3, the last with INVALID_RECORD");
    }
}
