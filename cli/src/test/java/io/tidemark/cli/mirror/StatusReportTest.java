package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.Output;
import io.tidemark.model.MirrorState.Mode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class StatusReportTest {
    private final LinkFixture link = new LinkFixture();

    private String print(Output.Format format, boolean showsAll) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        StatusReport.print(link.survey(), showsAll, new Output(format, Output.Headers.SHOWN, out, out));
        return text.toString().replaceAll(" +", " ");
    }

    @Test
    void shouldSumATopicAndListItsPartitionsOnRequest() {
        link.reported("orders", 1, "", 10, 1_010, 3).reported("orders", 1, "", 5, 7, 70);

        assertThat(print(Output.Format.table, false))
                .contains(
                        "link old from cluster source-id, throttled to 5.0 MB/s per broker",
                        "orders 2 copying 1,002 1 min 10 s 0")
                .doesNotContain("orders/");
        assertThat(print(Output.Format.table, true)).contains("orders/1 1 copying 5 7 2 1 min 10 s 0");
    }

    @Test
    void shouldListTroubleUnaskedAndEscapeIt() {
        link.reported("orders", 1, "", 0, 0, 0)
                .partition("orders", -1, Mode.STOPPED, "the source was truncated", 0)
                .partition("done", 1, Mode.PROMOTED, "", 0)
                .problem("acl", "User:\u001b[2J", "no counterpart");

        assertThat(print(Output.Format.table, false))
                .contains(
                        "orders 2 stopped (1)",
                        "orders/1 none stopped - - - - 0 the source was truncated",
                        "done 1 promoted - - 0")
                .contains("acl User:\\u001b[2J no counterpart", "mirror-runbooks")
                .doesNotContain("orders/0", "done/0");
    }

    @Test
    void shouldMoveALongSubjectToTheLastColumn() {
        link.problem("group", "g".repeat(500), "too long");

        assertThat(print(Output.Format.table, false))
                .contains("group " + "g".repeat(60) + "... " + "g".repeat(500) + ": too long");
    }

    @Test
    void shouldShowNoLagThatItDoesNotKnow() {
        // Broker 1 still takes itself for the leader of the second partition.
        link.reported("orders", 1, "", 0, 5, 1)
                .reported("orders", 2, "", 0, 0, 1)
                .reported("new", 1, "no connection", 0, -1, 9);

        assertThat(print(Output.Format.json, false))
                .contains(
                        "{\"name\":\"orders\",\"state\":\"unknown\",\"lagOffsets\":null,",
                        "{\"name\":\"new\",\"state\":\"waiting\",\"lagOffsets\":null,\"ageMs\":9000,",
                        "\"silentBrokers\":[2]",
                        "broker 2 did not respond: timed out");
    }

    @Test
    void shouldPutStoppedPartitionsBeforeTheManyThatWait() {
        for (int i = 0; i < 100; i++) {
            link.reported("a", 1, "no connection", 0, Long.MAX_VALUE, 9);
        }
        link.partition("z", 1, Mode.STOPPED, "deleted", 0);

        assertThat(print(Output.Format.table, false))
                .containsSubsequence(
                        "a 100 waiting 9,223,372,036,854,775,807", "z/0", "a/18 ", "and 81 more with trouble")
                .doesNotContain("a/19 ");
    }
}
