package io.tidemark.cli.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.Output;
import io.tidemark.client.admin.ClusterUsage;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientUsage;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class UsageReportTest {
    private static final ClusterUsage USAGE = new ClusterUsage(
            new TreeMap<>(Map.of(
                    1,
                    new BrokerUsage(
                            List.of(
                                    new ClientUsage("anonymous", "192.0.2.7", "", 1, 0, 1, 0, 0, List.of()),
                                    new ClientUsage("etl", "", "a\nb", 1500, 2e6, 12.5, 3, 40, List.of("fair_share"))),
                            7))),
            new TreeMap<>(Map.of(2, "it is not running")));

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void shouldPrintOneLineForEachClientWhateverItsId() {
        print(Output.Format.table, 20);

        assertThat(out.toString().replaceAll(" +", " ").lines())
                .containsExactly(
                        "USER HOST CLIENT-ID BROKERS IN/s OUT/s REQUESTS/s TIME THROTTLED",
                        "etl - \"a\\u" + "000ab\" 1 1.5 kB 2.0 MB 12.5 3.0% 40% by fair_share",
                        "anonymous 192.0.2.7 - 1 1 B 0 B 1.0 0.0% -");
        assertThat(err.toString()).contains("leaves out 7", "no figures from broker 2: it is not running");
    }

    @Test
    void shouldGiveProgramsRawFiguresAndWhatIsMissing() {
        print(Output.Format.json, 1);

        assertThat(out).hasToString("""
                {"clients":[{"user":"etl","host":"","clientId":"a\\nb","brokers":[1],"bytesInPerSecond":1500.0,\
                "bytesOutPerSecond":2000000.0,"requestsPerSecond":12.5,"requestPercentage":3.0,\
                "throttledPercentage":40.0,"throttledBy":["fair_share"]}],"brokers":[{"id":1,"omittedClients":7}],\
                "missingBrokers":[{"id":2,"reason":"it is not running"}]}
                """);
    }

    private void print(Output.Format format, int maxRows) {
        UsageReport.print(
                new Output(format, Output.Headers.SHOWN, new PrintWriter(out), new PrintWriter(err)),
                USAGE,
                USAGE.summed(ClusterUsage.Order.BYTES),
                maxRows);
    }
}
